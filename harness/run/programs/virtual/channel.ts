/**
 * The messages between the pool and a child process. They travel as lines of JSON on a pipe, which the child
 * reads and writes synchronously: an IPC channel would keep its event loop from ever becoming idle.
 */

import type { Ms } from '../../../base/model/cluster.ts';
import type { ErrorDetails } from '../../../base/util/errors.ts';
import type { OpeningStep } from '../connection/opening.ts';

/** The file descriptor of the pipe in the child. Programs may write to the standard ones. */
export const CHANNEL_DESCRIPTOR = 3;

/** Asks the child to run the trial whose plan is in a directory, and to record it there. */
export interface TrialOrder {
  readonly folder: string;
  readonly eventLog?: EventLogOrder | undefined;
  /** Asks for the number of simulated events in the outcome. */
  readonly countsEvents?: true;
}

/** Asks for the whole event log, which is slower to record than its summary. */
export interface EventLogOrder {
  readonly path: string;
  readonly keepsPayloads: boolean;
  /** Leaves out timers, reads and calls, so that a busy timer cannot crowd the messages out. */
  readonly isNetworkOnly?: true;
  /** Finds the line of an unhandled rejection that has no stack. */
  readonly tracesRejections?: true;
}

export type VirtualTrialOutcome =
  | { readonly how: 'complete'; readonly opening?: readonly OpeningStep[]; readonly events?: number }
  /** The scenario cannot apply to the system. */
  | { readonly how: 'skipped'; readonly reason: string }
  | { readonly how: 'failed'; readonly error: ErrorDetails };

export interface MessageToChild {
  readonly order: TrialOrder;
  /** The working directory of flatline, which may have changed since the child started. */
  readonly cwd: string;
  /** The directory with the bundles of the run, which a child can outlive. */
  readonly bundleFolder: string | undefined;
  /** The path of a directory to create for the files that programs change. */
  readonly privateFolder: string;
}

export type MessageFromChild =
  /** The self-test has passed, `startTime` after the process began. */
  | { readonly kind: 'ready'; readonly startTime: Ms }
  /** The child is not stuck, and has simulated the trial up to `reached`. */
  | { readonly kind: 'progress'; readonly reached: Ms }
  | {
      readonly kind: 'ended';
      readonly outcome: VirtualTrialOutcome;
      /** A child is spent if its memory has grown, or if a program has left something behind. */
      readonly isSpent: boolean;
      /** Names what a program has changed in Node.js for good. */
      readonly lastingChange?: string | undefined;
      /** The files that programs loaded in this trial, and in no earlier one of this child. */
      readonly loadedFiles: readonly string[];
    };
