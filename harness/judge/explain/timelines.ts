/** What `flatline explain` shows for a run of a connection system, or of a cluster in virtual time. */
import type { Failure, SequenceTimeline } from '../../base/result/failure.ts';

export type TimelineExplanation =
  | { readonly kind: 'failures'; readonly failures: readonly Failure[] }
  | ({ readonly kind: 'trial' } & ExplainedTrial);

export interface ExplainedTrial {
  /** The ID of the scenario. */
  readonly scenario: string;
  /** The label of the configuration. */
  readonly row: string;
  /** The trial, counted from 1. */
  readonly trial: number;
  readonly timeline: SequenceTimeline;
}
