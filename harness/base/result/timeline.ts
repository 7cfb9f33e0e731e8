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

/** A trial, or a part of it, as reports draw it. Times count from the start of the trial. */
export interface TrialTimeline {
  /** The number of the trial, counted from 1. */
  readonly trial: number;
  readonly warmup: Ms;
  /** The length of the whole trial, of which the timeline has the part from `from` to `until`. */
  readonly length: Ms;
  readonly from: Ms;
  readonly until: Ms;
  /** The labels of the configurations whose suspicions the lanes have. */
  readonly rows: readonly string[];
  readonly lanes: readonly TimelineLane[];
  /** The number of monitored links that have no lane. */
  readonly lanesLeftOut: number;
  /** The faults on the lanes, apart from crashes and pauses, which are states of a lane. */
  readonly faults: readonly TimelineFault[];
  /** The events that explain failed checks. Empty in the timeline of a first trial. */
  readonly moments: readonly CheckMoment[];
}

/** What one observer heard from one peer, and when it suspected that peer. */
export interface TimelineLane {
  readonly peer: NodeId;
  readonly observer: NodeId;
  /** When the peer was not up, or was partitioned from the observer. */
  readonly peerStates: readonly TruthSpan[];
  /** When the observer was not up. */
  readonly observerStates: readonly TruthSpan[];
  /** The arrival times of heartbeats or replies. Empty for a subject that does not report them. */
  readonly arrived: readonly Ms[];
  /** The send times of those that never arrived. */
  readonly lost: readonly Ms[];
  readonly suspicions: readonly TimelineSuspicion[];
}

export type TimelineSuspicion = { readonly row: string; readonly from: Ms; readonly until: Ms } & (
  | { readonly kind: 'detection'; readonly crashedAt: Ms }
  /** `not counted` is a suspicion that scoring allows, as in the warm-up or an excused partition. */
  | { readonly kind: 'false positive' | 'not counted' }
);

export interface TimelineFault {
  /** The name of the fault, such as `loss`. */
  readonly name: string;
  /** The strength, such as `2%`. Empty if it has none, or if it varies. */
  readonly strength: string;
  /** The peers whose lanes it affects. */
  readonly peers: readonly NodeId[];
  readonly from: Ms;
  readonly until: Ms;
}

/** The event that best explains why a check failed. */
export interface CheckMoment {
  readonly row: string;
  readonly condition: string;
  readonly phase: string | null;
  /** A `silence` is the longest gap between heartbeats. It stands in for a false positive if none occurred. */
  readonly kind: 'false positive' | 'detection' | 'undetected crash' | 'silence';
  readonly peer: NodeId;
  readonly observer: NodeId;
  /** The start of the suspicion or of the silence, or the time of the crash. */
  readonly from: Ms;
  readonly until: Ms;
}
