/** Simulates trials of a heartbeat protocol, for tests and validation. */
import type { Ms } from '../base/model/cluster.ts';
import { resolvePatterns } from '../candidates/loading/patterns.ts';
import { simulateTrial } from '../run/cluster/simulated/simulate.ts';
import { planTrials } from '../run/scenario/plan.ts';
import { type ScenarioInput, scenarioSchema } from '../run/scenario/schema.ts';
import type { RecordedTrial } from '../trace/trace.ts';

interface PatternTrialOptions {
  readonly trials: number;
  readonly seed?: number;
  /** The scenario name, which also seeds the random numbers. Defaults to the protocol spec. */
  readonly name?: string;
}

/**
 * Yields simulated trials one at a time, because the trials of a large cluster use a lot of memory.
 * @param pattern a protocol spec as in a scenario, such as `ring:successors=2`
 */
export async function* streamPatternTrials(
  pattern: string,
  input: ScenarioInput,
  { trials, seed = 42, name = pattern }: PatternTrialOptions,
): AsyncGenerator<RecordedTrial> {
  const scenario = { ...scenarioSchema.parse(input), trials, name, file: name };
  const { patterns, problems } = await resolvePatterns([pattern], '.', {
    size: 0,
    interval: scenario.heartbeat.interval,
  });
  const planned = planTrials(scenario, seed, () => undefined, {}, patterns);
  for (const { message } of [...problems, ...planned.problems]) throw new Error(`${name}: ${message}`);
  for (const index of planned.trials)
    yield await simulateTrial(planned.planOf(index), { stopped: () => false, reached: () => undefined });
}

export async function simulatePatternTrials(
  pattern: string,
  input: ScenarioInput,
  setup: PatternTrialOptions,
): Promise<RecordedTrial[]> {
  const recorded: RecordedTrial[] = [];
  for await (const trial of streamPatternTrials(pattern, input, setup)) recorded.push(trial);
  return recorded;
}

/** The moment at which an observer changed its opinion of a peer. */
export interface PatternOpinionChange {
  readonly at: Ms;
  /** Time since the first fault of the trial began. */
  readonly after: Ms;
  readonly observer: string;
  readonly peer: string;
  readonly state: string;
}

/** Returns all opinion changes in a trial, sorted by time. */
export function listOpinionChanges({ observations, faultRecords }: RecordedTrial): PatternOpinionChange[] {
  const firstFaultAt = faultRecords[0]?.began[0] ?? 0;
  return observations
    .flatMap(({ link, opinions }) =>
      opinions.flat().map(({ state, at }) => ({
        at,
        after: at - firstFaultAt,
        observer: link.to,
        peer: link.from,
        state,
      })),
    )
    .filter(({ at }) => at > 0)
    .sort((a, b) => a.at - b.at);
}

/** Returns the opinion changes in a trial whose new state is `state`. */
export function listChangesToState(state: 'suspect' | 'dead', trial: RecordedTrial): PatternOpinionChange[] {
  return listOpinionChanges(trial).filter((change) => change.state === state);
}
