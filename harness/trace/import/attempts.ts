/**
 * Assigns sequence numbers to the attempts (probes) in a table, and adds them to the trace as received or
 * lost heartbeats.
 */
import type { Ms } from '../../base/model.ts';
import { PeerHeartbeatTracker } from '../record/peer-log.ts';
import type { ImportJob } from './define.ts';
import type { HeartbeatRowCollector } from './rows.ts';
import { QuantileSampler } from './sample.ts';
import { ExternalRowSorter } from './sort.ts';

/** The placeholder for a row that has no sequence number. */
export const NO_SEQUENCE_NUMBER = -1;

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
 * Assigns sequence numbers to one sender's probes, successful or not, which must be added in time order.
 * Times are in microseconds.
 */
interface Numbering {
  add(at: number, seq: number, isLost: boolean): void;
  /** Finishes the sender, and returns the number of duplicate probes. */
  end(): number;
}

export class ProbeAttemptCollector {
  readonly #job: ImportJob;
  readonly #sorter: ExternalRowSorter;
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

  constructor(job: ImportJob) {
    this.#job = job;
    this.#sorter = new ExternalRowSorter(job.scratch);
  }

  /**
   * Adds a probe, successful or not. Probes may be added in any order.
   * @param at The time in microseconds.
   */
  add(sender: string, at: number, seq: number, isLost: boolean): void {
    const peer = this.#job.rows.peerIndex(sender);
    this.#sorter.push(peer, at, seq, Number(isLost));
    if (seq === NO_SEQUENCE_NUMBER) return;
    const before = this.#previous.get(peer);
    if (before && before.seq !== seq) this.#gaps.push((at - before.at) / (seq - before.seq));
    this.#previous.set(peer, { seq, at });
  }

  /**
   * Sorts and numbers the probes, and adds them to the imported heartbeats.
   * @param isOwnSeq Whether each sender numbers its own heartbeats.
   * @returns The number of probes that were dropped as duplicates.
   */
  async write(isOwnSeq: boolean): Promise<number> {
    const { rows, interval = this.#gaps.quantile(0.5) / 1000 } = this.#job;
    let last = { peer: -1, at: 0, seq: NO_SEQUENCE_NUMBER, isLost: false };
    let numbering: Numbering | undefined;
    let repeated = 0;
    for await (const block of this.#sorter.blocks()) {
      for (let i = 0; i < block.length; i += 4) {
        const peer = block[i]!;
        const at = block[i + 1]!;
        const seq = block[i + 2]!;
        // Polling a database repeatedly returns the same heartbeat several times.
        if (peer === last.peer && at === last.at && seq === last.seq) {
          repeated++;
          continue;
        }
        if (peer !== last.peer) {
          repeated += numbering?.end() ?? 0;
          numbering = isOwnSeq ? numberBySenderSeq(rows, peer, interval) : numberConsecutively(rows, peer);
        }
        const isLost = block[i + 3] === 1;
        if (peer === last.peer) this.#countStep(at - last.at, isLost !== last.isLost);
        last = { peer, at, seq, isLost };
        numbering!.add(at, seq, isLost);
      }
    }
    return repeated + (numbering?.end() ?? 0);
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
    add: (at, _, isLost) => (isLost ? rows.lost(peer, count++, at) : rows.heard(peer, count++, at, at)),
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
  const addFailed = (firstSeq: number): void => {
    for (const [i, at] of failedAt.entries()) rows.lost(peer, Math.max(0, firstSeq + i), at);
  };
  const sink: ConstructorParameters<typeof PeerHeartbeatTracker>[0] = {
    heard(seq, sent, at, incarnation) {
      if (lastSeq === undefined) addFailed(seq - failedAt.length);
      lastSeq = seq;
      failedAt = [];
      rows.heard(peer, seq, Math.round(1000 * sent), Math.round(1000 * at), incarnation);
    },
    lost: (seq, sent) => rows.lost(peer, seq, Math.round(1000 * sent)),
  };
  const log = new PeerHeartbeatTracker(sink, interval, 'own');
  return {
    add(at, seq, isLost) {
      if (isLost) failedAt.push(at);
      else log.heard(seq === NO_SEQUENCE_NUMBER ? {} : { seq }, at / 1000);
    },
    end() {
      log.end();
      addFailed((lastSeq ?? -1) + 1);
      return log.counts.duplicates;
    },
  };
}
