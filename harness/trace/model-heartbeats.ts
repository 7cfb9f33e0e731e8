/**
 * Tells the heartbeats of a model from recorded ones. A real system does not report its heartbeats, so all
 * heartbeats in the trace of its run were simulated for its model.
 */
import type { Trace, TracedScenarioRun, TraceMetadata, Trial } from './trace.ts';
import { isRecordedTrial } from './trial.ts';

/** Returns the labels of the real systems whose models were simulated in a run. */
export function listModelledSystems(run: TracedScenarioRun | undefined): string[] {
  return run?.candidates.flatMap(({ modelOf }) => modelOf ?? []) ?? [];
}

/** Returns the trials that can have heartbeats: in a run with models, only those of the models. */
export function listHeartbeatTrials({ run, trials }: Trace): readonly Trial[] {
  if (listModelledSystems(run).length === 0) return trials;
  return trials.filter((trial) => isRecordedTrial(trial) && trial.plan.pattern?.kind === 'model');
}

/**
 * Returns the trials whose heartbeats have the interval that the trace names. A replay assumes that interval,
 * but a run also has trials with the heartbeats of its models.
 */
export function listTrialsAtTraceInterval({
  about,
  trials,
}: Pick<Trace, 'about' | 'trials'>): readonly Trial[] {
  return trials.filter(
    (trial) =>
      !isRecordedTrial(trial) ||
      (!trial.plan.part && (trial.plan.interval ?? about.interval) === about.interval),
  );
}

/** Whether a run has trials at several heartbeat intervals. */
export function hasTrialsAtOtherIntervals(run: TracedScenarioRun | undefined): boolean {
  return new Set(run?.candidates.map(({ part, interval }) => part ?? interval)).size > 1;
}

/**
 * Corrects the origin and the clock of a trace whose heartbeats belong to models. It is applied on reading,
 * so that it also covers stored traces.
 */
export function withModelOrigin(about: TraceMetadata, run: TracedScenarioRun | undefined): TraceMetadata {
  const systems = listModelledSystems(run);
  if (systems.length === 0) return about;
  return {
    ...about,
    origin: `simulated by flatline for the model of ${systems.join(', ')}: scenario ${about.name}, seed ${about.seed}`,
    clock: 'simulated time; 0 is the start of the warm-up',
  };
}

/** Returns the sentence that says whose heartbeats these are. */
export function formatModelHeartbeatsNotice(systems: readonly string[]): string {
  return `These heartbeats were simulated for the model of ${systems.join(', ')}. The real system’s heartbeats were not recorded.`;
}
