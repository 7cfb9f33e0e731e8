/** What a page and the worker that checks an exercise tell each other. */
import type { Recording } from '../../../../harness/run/lab.ts';

/** The reader's answer: a file with a detector, or a value for a parameter of the fixed timeout. */
export type Answer = { readonly file: string } | { readonly param: string; readonly value: string };

export interface Question {
  readonly answer: Answer;
  /** For `flatline run --simulate`. Without them, it asks for `flatline detectors check`. */
  readonly trials?: readonly Recording['trial'][];
}

export interface Tick {
  readonly state: 'pass' | 'fail' | 'open';
  readonly text: string;
  readonly more: readonly string[];
}

export interface Feedback {
  readonly isSolved: boolean;
  readonly headline: string;
  /** Of a check that did not pass, as the terminal lists it below the headline. */
  readonly evidence?: readonly (readonly [label: string, text: string])[];
  readonly ticks: readonly Tick[];
  readonly sentences: readonly string[];
}

/** `working` says that the reader's code has not got stuck. */
export type Reply = 'working' | Feedback;

/** For an answer that could not be checked. */
export const mishap = (headline: string, ...sentences: string[]): Feedback => ({
  isSolved: false,
  headline,
  ticks: [],
  sentences,
});
