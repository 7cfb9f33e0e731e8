/** The messages between a page and the worker that checks an exercise. */
import type { SimulatedLabTrial } from '../../../../harness/run/lab.ts';

/** The reader's answer: either a detector file, or a value for a parameter of the fixed timeout. */
export type ExerciseSolution = { readonly file: string } | { readonly param: string; readonly value: string };

export interface ExerciseCheckRequest {
  readonly answer: ExerciseSolution;
  /**
   * The trials to score, as `flatline run --simulate` does. If absent, the worker checks the detector
   * contract, as `flatline detectors check` does.
   */
  readonly trials?: readonly SimulatedLabTrial['trial'][];
}

/** One line in the checklist of the feedback: a threshold or a contract rule, with its verdict. */
export interface ExerciseChecklistItem {
  readonly state: 'pass' | 'fail' | 'open';
  readonly text: string;
  readonly more: readonly string[];
}

export interface ExerciseFeedback {
  readonly isSolved: boolean;
  readonly headline: string;
  /** The evidence for a check that did not pass, as the terminal lists it below the headline. */
  readonly evidence?: readonly (readonly [label: string, text: string])[];
  readonly ticks: readonly ExerciseChecklistItem[];
  readonly sentences: readonly string[];
}

/**
 * A message from the worker. `working` signals progress, so the page knows that the reader's code is not
 * stuck.
 */
export type ExerciseWorkerReply = 'working' | ExerciseFeedback;

/** Builds the feedback for an answer that could not be checked, for example because of a syntax error. */
export const buildErrorFeedback = (headline: string, ...sentences: string[]): ExerciseFeedback => ({
  isSolved: false,
  headline,
  ticks: [],
  sentences,
});
