/** IPC messages between the harness and the lab, which is the process that runs a trial inside a sandbox. */
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import type { ErrorDetails } from '../../../base/util/errors.ts';

export type MessageToSandbox =
  | {
      readonly kind: 'run';
      readonly plan: TrialPlan;
      /** The trial's directory, where the sandbox process writes journals and logs. */
      readonly folder: string;
      /** The directories of the nodes' PATH. */
      readonly programs: readonly string[];
    }
  /** Tells the sandbox process to end the trial now and keep what has been recorded. */
  | { readonly kind: 'stop' };

export type MessageFromSandbox =
  | { readonly kind: 'ready' }
  /** The trial has reached time 0. */
  | { readonly kind: 'started' }
  /** A progress message to show the user. */
  | { readonly kind: 'log'; readonly line: string }
  | { readonly kind: 'ended'; readonly how: 'complete' | 'interrupted' }
  | { readonly kind: 'failed'; readonly error: ErrorDetails };
