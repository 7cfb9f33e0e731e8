/**
 * Assigns sequence numbers to the attempts (probes) in a table, and adds them to the trace as received or
 * lost heartbeats.
 */
import type { Ms } from '../../base/model/cluster.ts';
import { PeerHeartbeatTracker } from '../record/peer-log.ts';
import type { ImportJob } from './define.ts';
import type { HeartbeatRowCollector } from './rows.ts';
import { QuantileSampler } from './sample.ts';
import { inferNominalInterval } from './schedule.ts';
import { ExternalRowSorter } from './sort.ts';
import { TimeOrderChecker } from './time-order.ts';
import type { TimeRole } from './time-role.ts';

/** The placeholder for a row that has no sequence number. */
export const NO_SEQUENCE_NUMBER = -1;
/** The latency that stands for a failed probe. It sorts after a reply with the same time. */
const LOST = Number.POSITIVE_INFINITY;
const SECOND_MICROS = 1_000_000;

/**
 * A table may list status changes instead of periodic checks. One sign is that more than this fraction of a
 * sender's rows differ in status from the row before. A judgement call: a lower value also flags periodic
 * checks on a lossy link.
 */
const MIN_STATUS_FLIP_FRACTION = 0.7;
/**
 * A table's rows count as irregular, like a list of status changes, if the longest gap is more than this many
 * times the shortest. The value is a judgement call.
 */
const MIN_IRREGULAR_GAP_RATIO = 5;

/**
 * Assigns sequence numbers to one sender's probes, successful or not, which must be added in the order
 * in which they were sent. Times are in microseconds.
 */
interface Numbering {
  add(sent: number, seq: number, isLost: boolean, delay: number): void;
  /** Finishes the sender, and returns the number of duplicate probes. */
  end(): number;
}

export class ProbeAttemptCollector {
  readonly #job: ImportJob;
  readonly #sorter: ExternalRowSorter;
  readonly #order = new TimeOrderChecker();
  /**
   * Samples of the heartbeat interval, in microseconds: the time between two rows of a sender, divided by the
   * difference of their sequence numbers.
   */
  readonly #gaps = new QuantileSampler();
  /**
   * Statistics of consecutive rows of a sender: how many pairs there are, how many differ in status
   * (`flips`), and their shortest and longest gap.
   */
  readonly #steps = { count: 0, flips: 0, shortest: Number.POSITIVE_INFINITY, longest: 0 };
  readonly #previous = new Map<number, { readonly seq: number; readonly at: number }>();
  /** The median gap between arrival times in whole seconds, in microseconds, if send times come from them. */
  #roundedArrivalGap: number | undefined;

  constructor(job: ImportJob) {
    this.#job = job;
    this.#sorter = new ExternalRowSorter(job.scratch);
  }

  /**
   * Adds a probe, successful or not. Probes may be added in any order.
   * @param at The logged time in microseconds.
   * @param latency The time that the reply took, in microseconds.
   */
  add(sender: string, at: number, seq: number, isLost: boolean, latency = 0): void {
    const peer = this.#job.rows.peerIndex(sender);
    this.#sorter.push(peer, at, seq, isLost ? LOST : latency);
    this.#order.addRow(peer, at, seq === NO_SEQUENCE_NUMBER ? undefined : seq);
    if (seq === NO_SEQUENCE_NUMBER) return;
    const before = this.#previous.get(peer);
    if (before && before.seq !== seq) this.#gaps.push((at - before.at) / (seq - before.seq));
    this.#previous.set(peer, { seq, at });
  }

  /**
   * Sorts and numbers the probes, and adds them to the imported heartbeats.
   * @param isOwnSeq Whether each sender numbers its own heartbeats.
   * @param timeRole What the logged times are. Without it, the latencies are not used.
   * @returns The number of probes that were dropped as duplicates.
   */
  async write(isOwnSeq: boolean, timeRole?: TimeRole): Promise<number> {
    const { rows, interval = this.#gaps.quantile(0.5) / 1000 } = this.#job;
    let last = { peer: -1, at: 0, seq: NO_SEQUENCE_NUMBER, isLost: false };
    let numbering: Numbering | undefined;
    let repeated = 0;
    const sorter = timeRole === 'arrived' ? await this.#sortBySendTime() : this.#sorter;
    for await (const block of sorter.blocks()) {
      for (let i = 0; i < block.length; i += 4) {
        const peer = block[i]!;
        const at = block[i + 1]!;
        const seq = block[i + 2]!;
        const isLost = block[i + 3] === LOST;
        // Polling a database repeatedly returns the same heartbeat several times. Without a number that says
        // otherwise, two different results are two probes.
        const isOtherProbe = seq === NO_SEQUENCE_NUMBER && isLost !== last.isLost;
        if (peer === last.peer && at === last.at && seq === last.seq && !isOtherProbe) {
          repeated++;
          continue;
        }
        if (peer !== last.peer) {
          repeated += numbering?.end() ?? 0;
          numbering = isOwnSeq ? numberBySenderSeq(rows, peer, interval) : numberConsecutively(rows, peer);
        }
        if (peer === last.peer) this.#countStep(at - last.at, isLost !== last.isLost);
        const areNumbered = isOwnSeq && seq !== NO_SEQUENCE_NUMBER && last.seq !== NO_SEQUENCE_NUMBER;
        if (peer === last.peer && areNumbered) this.#order.addNeighbours(peer, last, { at, seq });
        last = { peer, at, seq, isLost };
        numbering!.add(at, seq, isLost, timeRole && !isLost ? block[i + 3]! : 0);
      }
    }
    repeated += numbering?.end() ?? 0;
    this.#order.requireArrivalTimes(this.#job.log.file, rows);
    return repeated;
  }

  /** Returns the nominal heartbeat interval. Valid only after `write`. */
  inferInterval(): Ms {
    const interval = inferNominalInterval(this.#job);
    // Subtracting exact latencies from rounded times adds jitter that the schedule never had.
    return this.#job.interval === undefined && this.#roundedArrivalGap
      ? this.#roundedArrivalGap / 1000
      : interval;
  }

  /** Replaces each arrival time with the send time, so that a reply that was overtaken keeps its place. */
  async #sortBySendTime(): Promise<ExternalRowSorter> {
    const sorter = new ExternalRowSorter(this.#job.scratch);
    const gaps = new QuantileSampler();
    let areWholeSeconds = true;
    let last = { peer: -1, at: 0 };
    for await (const block of this.#sorter.blocks()) {
      for (let i = 0; i < block.length; i += 4) {
        const peer = block[i]!;
        const at = block[i + 1]!;
        const latency = block[i + 3]!;
        sorter.push(peer, latency === LOST ? at : at - latency, block[i + 2]!, latency);
        areWholeSeconds &&= at % SECOND_MICROS === 0;
        if (peer === last.peer) gaps.push(at - last.at);
        last = { peer, at };
      }
    }
    if (areWholeSeconds) this.#roundedArrivalGap = gaps.quantile(0.5);
    return sorter;
  }

  /**
   * Whether the rows look like a list of incidents, in which up and down alternate at irregular times. Valid
   * only after `write`.
   */
  get areStatusChanges(): boolean {
    const { count, flips, shortest, longest } = this.#steps;
    return (
      count > 1 && flips > MIN_STATUS_FLIP_FRACTION * count && longest > MIN_IRREGULAR_GAP_RATIO * shortest
    );
  }

  #countStep(gap: number, hasFlipped: boolean): void {
    const steps = this.#steps;
    steps.count++;
    if (hasFlipped) steps.flips++;
    steps.shortest = Math.min(steps.shortest, gap);
    steps.longest = Math.max(steps.longest, gap);
  }
}

function numberConsecutively(rows: HeartbeatRowCollector, peer: number): Numbering {
  let count = 0;
  return {
    add(sent, _, isLost, delay) {
      if (isLost) rows.lost(peer, count++, sent);
      else rows.heard(peer, count++, sent, sent + delay);
    },
    end: () => 0,
  };
}

/**
 * Numbers probes by the sender's own sequence numbers. Between two received heartbeats, each missing number
 * is a loss. Before the first and after the last received heartbeat, each failed probe is a loss.
 */
function numberBySenderSeq(rows: HeartbeatRowCollector, peer: number, interval: Ms): Numbering {
  let lastSeq: number | undefined;
  let failedAt: number[] = [];
  /** The delay of the probe that is being added. The tracker sees only send times. */
  let currentDelay = 0;
  const addFailed = (firstSeq: number): void => {
    for (const [i, at] of failedAt.entries()) rows.lost(peer, Math.max(0, firstSeq + i), at);
  };
  const sink: ConstructorParameters<typeof PeerHeartbeatTracker>[0] = {
    heard(seq, sent, at, incarnation) {
      if (lastSeq === undefined) addFailed(seq - failedAt.length);
      lastSeq = seq;
      failedAt = [];
      rows.heard(peer, seq, Math.round(1000 * sent), Math.round(1000 * at) + currentDelay, incarnation);
    },
    lost: (seq, sent) => rows.lost(peer, seq, Math.round(1000 * sent)),
  };
  const log = new PeerHeartbeatTracker(sink, interval, 'own');
  return {
    add(sent, seq, isLost, delay) {
      currentDelay = delay;
      if (isLost) failedAt.push(sent);
      else log.heard(seq === NO_SEQUENCE_NUMBER ? {} : { seq }, sent / 1000);
    },
    end() {
      log.end();
      addFailed((lastSeq ?? -1) + 1);
      return log.counts.duplicates;
    },
  };
}
