/**
 * Types for work, such as scoring, that follows each simulated trial on the thread that ran it. Clusters must
 * not import scoring, so they receive the URL of the module instead.
 */
import type { RecordedTrial } from './trace.ts';

export interface TrialFollowUp {
  /** The URL of a module that exports `followUp`, a function of type `TrialFollowUpFactory`. */
  readonly module: string;
  /**
   * The argument that is passed to the module's `followUp` function. It must be plain data, because it is
   * sent to another thread.
   */
  readonly plan: unknown;
}

/** Accumulates the results of a group of trials, so that they need not be returned one by one. */
export interface TrialGroupAccumulator {
  add(trial: RecordedTrial): void;
  /** The totals so far, as plain data. */
  readonly parts: unknown;
}

/**
 * The type of a module's `followUp` export: takes `TrialFollowUp.plan`, and returns the function to call
 * after each trial.
 */
export type TrialFollowUpFactory<P, R> = (plan: P) => Promise<(trial: RecordedTrial) => R>;
