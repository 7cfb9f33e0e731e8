/** Records in memory the messages, signs of life and opinions of nodes that run a protocol. */
import { type Link, linkName, type Ms, type OpinionState, type Transport } from '../base/model/cluster.ts';
import type { TrialPlan } from '../base/model/trial-plan.ts';
import { computeWireCost } from '../base/wire.ts';
import { MessageLog } from './message-log.ts';
import type { TimeSpan } from './timeline.ts';
import type { RecordedTrial } from './trace.ts';
import { isSelfCheckedTrial } from './trial.ts';

/**
 * The signs of life that one observer received from one peer, such as heartbeats. Each has one row in these
 * columns.
 */
export interface PeerEvidence {
  readonly at: Ms[];
  readonly sentAt: Ms[];
  readonly seq: number[];
  readonly incarnation: number[];
}

/** The heartbeats or pings by which one observer was to hear of one peer, in the order in which they left. */
export type SentSigns = Pick<PeerEvidence, 'sentAt' | 'seq'>;

/** Collects the events of one protocol trial. Nodes are identified by their index in the plan. */
export class PatternRecorder {
  /** The opinion changes, in order. Each incarnation of a node starts by trusting all other nodes. */
  readonly opinions: { at: Ms; observer: number; peer: number; state: OpinionState }[] = [];
  /** The signs of life that detectors are replayed on, keyed by `observer * size + peer`. */
  readonly evidence = new Map<number, PeerEvidence>();
  /** Recorded only for a user's observer, with the keys of `evidence`. */
  readonly sentSigns = new Map<number, SentSigns>();
  /** The stalls that nodes detected in their own process, keyed by observer. */
  readonly stalls = new Map<number, TimeSpan[]>();
  readonly opened: Record<string, Ms[]> = {};
  /**
   * The most messages sent within a hundredth of the heartbeat interval. Valid only if the messages of all
   * nodes are recorded in send order.
   */
  peakMessages = 0;
  /** The estimated bytes of payloads for which the protocol declared no size. */
  undeclaredBytes = 0;
  /**
   * The log of all messages. Undefined unless flatline verifies in this trial that its faults affected the
   * messages as planned.
   */
  readonly messages: MessageLog | undefined;
  readonly #size: number;
  readonly #interval: Ms;
  readonly #transport: Transport;
  /** The traffic totals per message type. An array is enough, because there are only a few types. */
  readonly #traffic: { readonly kind: string; messages: number; bytes: number; wireBytes: number }[] = [];
  /**
   * The end of the current slot (a hundredth of the heartbeat interval) over which `peakMessages` is counted.
   */
  #slotEnd: Ms = 0;
  #messagesInSlot = 0;

  constructor(plan: TrialPlan) {
    this.#size = plan.nodes.length;
    this.#interval = plan.scenario.heartbeat.interval;
    this.#transport = plan.scenario.heartbeat.transport;
    const isChecked = isSelfCheckedTrial(plan, 'simulated') && plan.links.length > 0;
    this.messages = isChecked ? new MessageLog(this.#size) : undefined;
  }

  sent(at: Ms, kind: string, bytes: number): void {
    let totals = this.#traffic.find((entry) => entry.kind === kind);
    if (totals === undefined) {
      totals = { kind, messages: 0, bytes: 0, wireBytes: 0 };
      this.#traffic.push(totals);
    }
    totals.messages++;
    totals.bytes += bytes;
    totals.wireBytes += computeWireCost(this.#transport, bytes).bytes;
    if (at >= this.#slotEnd) {
      const length = this.#interval / 100;
      this.#slotEnd = length * (Math.floor(at / length) + 1);
      this.#messagesInSlot = 0;
    }
    if (++this.#messagesInSlot > this.peakMessages) this.peakMessages = this.#messagesInSlot;
  }

  get traffic(): RecordedTrial['traffic'] {
    return Object.fromEntries(this.#traffic.map(({ kind, ...totals }) => [kind, totals]));
  }

  heard(observer: number, peer: number, at: Ms, sentAt: Ms, seq: number, incarnation: number): void {
    const key = observer * this.#size + peer;
    let rows = this.evidence.get(key);
    if (!rows) {
      rows = { at: [], sentAt: [], seq: [], incarnation: [] };
      this.evidence.set(key, rows);
    }
    rows.at.push(at);
    rows.sentAt.push(sentAt);
    rows.seq.push(seq);
    rows.incarnation.push(incarnation);
  }

  recordSentSign(observer: number, peer: number, at: Ms, seq: number): void {
    const rows = this.sentSigns.getOrInsertComputed(observer * this.#size + peer, createSentSigns);
    rows.sentAt.push(at);
    rows.seq.push(seq);
  }

  recordOpinion(at: Ms, observer: number, peer: number, state: OpinionState): void {
    this.opinions.push({ at, observer, peer, state });
  }

  /** Records that a persistent connection was opened. */
  connected(link: Link, at: Ms): void {
    const name = linkName(link);
    this.opened[name] ??= [];
    this.opened[name].push(at);
  }

  /** Records a stall that a node detected in its own process. */
  recordStall(observer: number, stall: TimeSpan): void {
    const stalls = this.stalls.get(observer) ?? [];
    stalls.push(stall);
    this.stalls.set(observer, stalls);
  }
}

function createSentSigns(): SentSigns {
  return { sentAt: [], seq: [] };
}
