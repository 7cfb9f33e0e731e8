/** Turns an external program that reports suspicion levels into detectors that return deadlines. */
import type { Detector } from '../../base/detector.ts';
import {
  findLevelCrossing,
  findLevelCrossingWithRetry,
  findProofTime,
  LEVEL_TICK_MS,
  type LevelCrossing,
  listLikelyProbes,
} from '../../base/level-search.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { UNREAD, type UpcomingHeartbeats } from '../../base/upcoming-heartbeats.ts';
import { ProgramRequestError, ProgramResponseError } from './program-errors.ts';
import { MAX_REQUESTS_IN_FLIGHT } from './program-pipe.ts';
import { createReadAheadDetector } from './read-ahead.ts';

/** The number of one peer's heartbeats that are kept for a restart, in 24 MB. It is a judgement call. */
const MAX_KEPT_HEARTBEATS = 1_000_000;
const NUMBERS_PER_HEARTBEAT = 3;
/** After a step that is shorter than this, the next estimate of a search is usually exact. A judgement call. */
const CONVERGED_MS: Ms = 1;

interface Heartbeat {
  readonly at: Ms;
  readonly seq: number;
  readonly sentAt: Ms;
}

/** A heartbeat of a batch, and the times at which its level is asked. */
interface SkimmedRow {
  readonly kind: 'calm' | 'searched';
  readonly heartbeat: Heartbeat;
  readonly times: readonly Ms[];
}

/** Sends heartbeats and questions for a level to one peer of a program at once, and returns the levels. */
export type LevelPeer = (steps: readonly (Heartbeat | { readonly now: Ms })[]) => number[];

/**
 * How the searches of a program start:
 * - `fast`: at the previous timeout. The heartbeats are kept for a restart.
 * - `restarted`: at a short silence. The new process has to be sent the kept heartbeats.
 * - `cautious`: at a short silence, because there are too many heartbeats to keep.
 */
type SearchMode = 'fast' | 'restarted' | 'cautious';

/**
 * An external program that reports levels. The search for a deadline starts at the previous timeout, which
 * can be far longer than the new one. A program that exits on such a silence is restarted once, and all later
 * searches work upwards from a short silence.
 */
export class LevelProgram {
  readonly #restart: () => void;
  mode: SearchMode = 'fast';

  /** @param restart replaces the program's process with a new one, which knows no peers */
  constructor(restart: () => void) {
    this.#restart = restart;
  }

  /**
   * Creates a detector for one peer. It finds each deadline by searching for the time at which the program's
   * level reaches `threshold`.
   * @param addPeer introduces the peer to the program's current process
   * @param onSearchStep is called for each level that the search asks for
   */
  createDetector(threshold: number, addPeer: () => LevelPeer, onSearchStep?: () => void): Detector {
    const search = new PeerSearch(this, threshold, addPeer, onSearchStep);
    return {
      ...createReadAheadDetector(
        (at, seq, sentAt) => search.findDeadline({ at, seq, sentAt }),
        (batch) => search.skim(batch),
      ),
      suspicion: (now) => search.levelAt(now),
    };
  }

  recover(error: unknown): void {
    // A bad response needs no restart, because the program is still running.
    if (error instanceof ProgramResponseError) return;
    this.mode = 'restarted';
    this.#restart();
  }
}

class PeerSearch {
  readonly #program: LevelProgram;
  readonly #threshold: number;
  readonly #addPeer: () => LevelPeer;
  readonly #onSearchStep: (() => void) | undefined;
  #peer: LevelPeer;
  /** The heartbeats that the peer has heard, in a flat array, for as long as another peer may need them. */
  #history: number[] | undefined;
  /** Set if the next heartbeat was sent already, with these questions for levels. */
  #levelsAhead: Map<Ms, number> | undefined;
  #previous: LevelCrossing | undefined;
  #canSkim = true;
  /** A second peer, which catches up only if a deadline is needed after the first has moved on. */
  #follower: { readonly peer: LevelPeer; heard: number } | undefined;

  constructor(program: LevelProgram, threshold: number, addPeer: () => LevelPeer, onSearchStep?: () => void) {
    this.#program = program;
    this.#threshold = threshold;
    this.#addPeer = addPeer;
    this.#onSearchStep = onSearchStep;
    this.#peer = addPeer();
    this.#history = program.mode === 'fast' ? [] : undefined;
  }

  levelAt(now: Ms): number {
    return this.#getCurrentPeer()([{ now }])[0]!;
  }

  findDeadline(heartbeat: Heartbeat): Ms {
    const known = this.#levelsAhead;
    this.#levelsAhead = undefined;
    if (!known) {
      this.#getCurrentPeer()([heartbeat]);
      this.#keep(heartbeat);
    }
    let asked = Number.NaN;
    const levelAt = (now: Ms): number => {
      this.#onSearchStep?.();
      const isConverging = Math.abs(now - asked) < CONVERGED_MS;
      asked = now;
      if (known && isConverging && !known.has(now)) {
        // A search ends with two neighbouring ticks, so one round trip asks for both.
        const before = heartbeat.at + (Math.round((now - heartbeat.at) / LEVEL_TICK_MS) - 1) * LEVEL_TICK_MS;
        const [level, levelBefore] = this.#getCurrentPeer()([{ now }, { now: before }]);
        known.set(now, level!).set(before, levelBefore!);
      }
      return known?.get(now) ?? this.levelAt(now);
    };
    const start = this.#program.mode === 'fast' ? this.#previous : undefined;
    const input = { at: heartbeat.at, threshold: this.#threshold, levelAt };
    const recover = (error: unknown): void => this.#program.recover(error);
    return this.#note(findLevelCrossingWithRetry(input, start, recover));
  }

  /**
   * Feeds the first heartbeats of a batch whose deadlines are probably beyond their horizons, as the latest
   * timeout suggests. One level proves that for each, and only a wrong guess needs a search. The heartbeat after
   * them needs a search anyway, so its first questions go along.
   */
  skim({ at, seq, sentAt, from, to, horizonOf }: UpcomingHeartbeats): Ms[] {
    if (this.#levelsAhead || !this.#canSkim || this.#program.mode !== 'fast') return [];
    const rows: SkimmedRow[] = [];
    for (let row = from; row < to && rows.at(-1)?.kind !== 'searched'; row++) {
      const heartbeat = { at: at[row]!, seq: seq[row]!, sentAt: sentAt[row]! };
      const now = findProofTime(heartbeat.at, horizonOf?.(row) ?? Number.POSITIVE_INFINITY, this.#previous);
      if (now !== undefined) rows.push({ kind: 'calm', heartbeat, times: now === UNREAD ? [] : [now] });
      else rows.push({ kind: 'searched', heartbeat, times: listLikelyProbes(heartbeat.at, this.#previous) });
    }
    const history = this.#history!;
    const kept = history.length;
    try {
      return this.#feed(rows, history);
    } catch (error) {
      if (!isAboutLevel(error)) throw error;
      // Single searches on a new peer repeat the error, unless its cause was a long silence.
      history.length = kept;
      this.#canSkim = false;
      this.#program.recover(error);
      if (error instanceof ProgramResponseError) this.#peer = replayHeartbeats(history, this.#addPeer());
      return [];
    }
  }

  /** Returns the deadlines of the calm rows. */
  #feed(rows: readonly SkimmedRow[], history: readonly number[]): Ms[] {
    const steps: (Heartbeat | { readonly now: Ms })[] = [];
    for (const { heartbeat, times } of rows) {
      steps.push(heartbeat);
      for (const now of times) steps.push({ now });
    }
    const levels = this.#peer(steps);
    const deadlines: Ms[] = [];
    let next = 0;
    for (const { kind, heartbeat, times } of rows) {
      this.#keep(heartbeat);
      if (kind === 'searched') this.#levelsAhead = new Map(times.map((now, i) => [now, levels[next + i]!]));
      else if (times.length === 0 || levels[next++]! < this.#threshold)
        deadlines.push(Number.POSITIVE_INFINITY);
      else deadlines.push(this.#searchWithFollower(history, heartbeat.at));
    }
    return deadlines;
  }

  #searchWithFollower(history: readonly number[], at: Ms): Ms {
    this.#follower ??= { peer: this.#addPeer(), heard: 0 };
    const { peer, heard } = this.#follower;
    replayHeartbeats(history.slice(heard), peer);
    this.#follower.heard = history.length;
    const input = { at, threshold: this.#threshold, levelAt: (now: Ms): number => peer([{ now }])[0]! };
    return this.#note(findLevelCrossing(input, this.#previous));
  }

  #note(crossing: LevelCrossing): Ms {
    this.#previous = crossing;
    return crossing.deadline;
  }

  #keep({ at, seq, sentAt }: Heartbeat): void {
    const length = this.#history?.push(at, seq, sentAt);
    if (length === MAX_KEPT_HEARTBEATS * NUMBERS_PER_HEARTBEAT) this.#program.mode = 'cautious';
  }

  #getCurrentPeer(): LevelPeer {
    const { mode } = this.#program;
    if (this.#history && mode !== 'fast') {
      if (mode === 'restarted') this.#peer = replayHeartbeats(this.#history, this.#addPeer());
      this.#history = undefined;
    }
    return this.#peer;
  }
}

/** Whether a program failed on a question for a level, which may have been about too long a silence. */
function isAboutLevel(error: unknown): boolean {
  return !(error instanceof ProgramRequestError) || !error.request.includes('"at":');
}

function replayHeartbeats(history: readonly number[], peer: LevelPeer): LevelPeer {
  const batch: Heartbeat[] = [];
  for (let i = 0; i < history.length; i += NUMBERS_PER_HEARTBEAT) {
    batch.push({ at: history[i]!, seq: history[i + 1]!, sentAt: history[i + 2]! });
    if (batch.length === MAX_REQUESTS_IN_FLIGHT) peer(batch.splice(0));
  }
  if (batch.length > 0) peer(batch);
  return peer;
}
