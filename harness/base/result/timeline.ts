/** The timeline of one link, which reports draw: the ground truth and each configuration's opinions. */
import type { Ms, NodeId } from '../model/cluster.ts';

/** The data for the timeline chart of one link during the first trial. Spans are `[from, until]` pairs. */
export interface LinkTimeline {
  readonly link: string;
  readonly from: NodeId;
  readonly to: NodeId;
  readonly end: Ms;
  /** The real state of the sender and the link over time. */
  readonly truth: readonly TruthSpan[];
  /** The real state of the observer over time. */
  readonly observer: readonly TruthSpan[];
  /** The spans of observed time, in which a suspicion would count as a false positive. */
  readonly observedTime: readonly (readonly [Ms, Ms])[];
  readonly faults: readonly { readonly fault: string; readonly from: Ms; readonly until: Ms }[];
  /** For each row, the spans in which the observer suspected the sender. */
  readonly suspected: readonly { readonly label: string; readonly spans: readonly (readonly [Ms, Ms])[] }[];
  /** True if some suspicions are missing from `suspected`, because there were too many to draw. */
  readonly cut: boolean;
}

/** A period in which a node was really up, down, stalled or partitioned (`cut`). */
export interface TruthSpan {
  readonly state: 'up' | 'down' | 'stalled' | 'cut';
  readonly from: Ms;
  readonly until: Ms;
}
