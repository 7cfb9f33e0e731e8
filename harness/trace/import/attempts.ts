/** Numbers the attempts of a table, and adds them to the rows of the trace as heard or lost heartbeats. */
import type { Ms } from '../../base/model.ts';
import { PeerLog } from '../record/peer-log.ts';
import type { ImportJob } from './define.ts';
import type { Rows } from './rows.ts';
import { Sample } from './sample.ts';
import { RowSorter } from './sort.ts';

/** Of a row without a sequence number. */
export const NO_SEQ = -1;

const MOSTLY = 0.7;
/** The ratio of the longest gap to the shortest. */
const IRREGULAR = 5;

/** Takes the attempts of one sender in the order of time, which is in microseconds. */
interface Numbering {
  add(at: number, seq: number, isLost: boolean): void;
  /** Returns how many attempts repeated another one. */
  end(): number;
}

export class Attempts {
  readonly #job: ImportJob;
  readonly #sorter: RowSorter;
  /** Between two rows of a sender, for each number, in microseconds. */
  readonly #gaps = new Sample();
  /** Between consecutive attempts of a sender. */
  readonly #steps = { count: 0, flips: 0, shortest: Number.POSITIVE_INFINITY, longest: 0 };
  readonly #previous = new Map<number, { readonly seq: number; readonly at: number }>();

  constructor(job: ImportJob) {
    this.#job = job;
    this.#sorter = new RowSorter(job.scratch);
  }

  /** In any order. @param at in microseconds */
  add(sender: string, at: number, seq: number, isLost: boolean): void {
    const peer = this.#job.rows.peerIndex(sender);
    this.#sorter.push(peer, at, seq, Number(isLost));
    if (seq === NO_SEQ) return;
    const before = this.#previous.get(peer);
    if (before && before.seq !== seq) this.#gaps.push((at - before.at) / (seq - before.seq));
    this.#previous.set(peer, { seq, at });
  }

  /**
   * @param isOwnSeq whether each sender counts its own heartbeats
   * @returns how many attempts were left out because they repeat another one
   */
  async write(isOwnSeq: boolean): Promise<number> {
    const { rows, interval = this.#gaps.quantile(0.5) / 1000 } = this.#job;
    let last = { peer: -1, at: 0, seq: NO_SEQ, isLost: false };
    let numbering: Numbering | undefined;
    let repeated = 0;
    for await (const block of this.#sorter.blocks()) {
      for (let i = 0; i < block.length; i += 4) {
        const peer = block[i]!;
        const at = block[i + 1]!;
        const seq = block[i + 2]!;
        // whoever asks a database again and again gets the same heartbeat again
        if (peer === last.peer && at === last.at && seq === last.seq) {
          repeated++;
          continue;
        }
        if (peer !== last.peer) {
          repeated += numbering?.end() ?? 0;
          numbering = isOwnSeq ? numberAsSender(rows, peer, interval) : numberConsecutively(rows, peer);
        }
        const isLost = block[i + 3] === 1;
        if (peer === last.peer) this.#countStep(at - last.at, isLost !== last.isLost);
        last = { peer, at, seq, isLost };
        numbering!.add(at, seq, isLost);
      }
    }
    return repeated + (numbering?.end() ?? 0);
  }

  /** After `write`: up and down alternate at irregular times, as in a list of incidents. */
  get areStatusChanges(): boolean {
    const { count, flips, shortest, longest } = this.#steps;
    return count > 1 && flips > MOSTLY * count && longest > IRREGULAR * shortest;
  }

  #countStep(gap: number, hasFlipped: boolean): void {
    const steps = this.#steps;
    steps.count++;
    if (hasFlipped) steps.flips++;
    steps.shortest = Math.min(steps.shortest, gap);
    steps.longest = Math.max(steps.longest, gap);
  }
}

function numberConsecutively(rows: Rows, peer: number): Numbering {
  let count = 0;
  return {
    add: (at, _, isLost) => (isLost ? rows.lost(peer, count++, at) : rows.heard(peer, count++, at, at)),
    end: () => 0,
  };
}

/** Between two heartbeats, missing numbers say what was lost. Before the first and after the last, only failed attempts do. */
function numberAsSender(rows: Rows, peer: number, interval: Ms): Numbering {
  let lastSeq: number | undefined;
  let failedAt: number[] = [];
  const addFailed = (firstSeq: number): void => {
    for (const [i, at] of failedAt.entries()) rows.lost(peer, Math.max(0, firstSeq + i), at);
  };
  const sink: ConstructorParameters<typeof PeerLog>[0] = {
    heard(seq, sent, at, incarnation) {
      if (lastSeq === undefined) addFailed(seq - failedAt.length);
      lastSeq = seq;
      failedAt = [];
      rows.heard(peer, seq, Math.round(1000 * sent), Math.round(1000 * at), incarnation);
    },
    lost: (seq, sent) => rows.lost(peer, seq, Math.round(1000 * sent)),
  };
  const log = new PeerLog(sink, interval, 'own');
  return {
    add(at, seq, isLost) {
      if (isLost) failedAt.push(at);
      else log.heard(seq === NO_SEQ ? {} : { seq }, at / 1000);
    },
    end() {
      log.end();
      addFailed((lastSeq ?? -1) + 1);
      return log.counts.duplicates;
    },
  };
}
