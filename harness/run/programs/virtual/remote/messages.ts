/** What a run and its workers exchange for trials of programs. */
import type { TrialPlan } from '../../../../base/model/trial-plan.ts';
import type { EventLogOrder, VirtualTrialOutcome } from '../channel.ts';
import type { ProgramSources } from './sources.ts';
import type { TrialFiles } from './trial-files.ts';

/** What all trials of one system file share. */
export interface ProgramJobInput {
  /** Differs between runs, so that a worker compares its files for each run anew. */
  readonly id: string;
  /** A trial that a worker repeats first, to see which code it loads. */
  readonly sample: ProgramJob;
  /** What `sample` loaded on the run's machine. */
  readonly sources: ProgramSources;
}

export interface ProgramJob {
  /** The trial's directory on the run's machine. */
  readonly folder: string;
  readonly plan: TrialPlan;
  readonly eventLog: EventLogOrder | undefined;
}

/** All paths are those of the run's machine. */
export interface ProgramJobResult {
  readonly outcome: VirtualTrialOutcome;
  /** What the trial recorded. */
  readonly files: TrialFiles;
  /** Set if the trial loaded code that the worker has not compared yet. */
  readonly loaded?: { readonly worker: string; readonly sources: ProgramSources };
}
