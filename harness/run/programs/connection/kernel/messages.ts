/** The messages between the harness and the process that runs one trial inside a sandbox. */
import type { TrialPlan } from '../../../../base/model/trial-plan.ts';
import type { ErrorDetails } from '../../../../base/util/errors.ts';
import type { TrialWallClock } from '../command/wall-clock-fallback.ts';
import type { ConnectionTrialOutcome } from '../trial.ts';

export interface KernelTrialRequest {
  readonly plan: TrialPlan;
  readonly folder: string;
  readonly keepsPayloads: boolean;
  readonly wallClock: TrialWallClock | undefined;
}

export type MessageToKernelLab = ({ readonly kind: 'run' } & KernelTrialRequest) | { readonly kind: 'stop' };

export type MessageFromKernelLab =
  | { readonly kind: 'ready' | 'loaded' | 'started' }
  | { readonly kind: 'skip'; readonly reason: string }
  | { readonly kind: 'ended'; readonly how: ConnectionTrialOutcome }
  | { readonly kind: 'disturbed'; readonly message: string }
  | { readonly kind: 'failed'; readonly error: ErrorDetails };
