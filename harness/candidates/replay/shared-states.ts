/** Replays the state of a `family` once for all settings that differ only in their margin. */
import {
  type Detector,
  type DetectorDefinition,
  FamilyDetector,
  type FamilyState,
} from '../../base/detector.ts';
import type { Candidate } from '../../base/model/candidate.ts';
import type { IncarnationHeartbeats } from './replay.ts';

/** The centres and spreads of this many heartbeats take 16 MB. Further heartbeats are replayed each time. */
const MAX_KEPT_HEARTBEATS = 1_000_000;

type Life = Pick<IncarnationHeartbeats, 'at' | 'seq' | 'sentAt' | 'overtaken'>;

/** The centre and the spread after each heartbeat. */
type FamilyDeadlines = Readonly<Record<'centres' | 'spreads', Float64Array>>;

/** Returns a key that is equal for the settings of a detector that have the same state. */
export function identifyState({ name, family }: DetectorDefinition, params: Candidate['params']): string {
  return JSON.stringify([name, family ? { ...params, [family.param]: undefined } : params]);
}

export class SharedStates {
  readonly #byLife = new Map<Life, Map<string, FamilyDeadlines>>();
  #heartbeats = 0;

  clear(): void {
    this.#byLife.clear();
    this.#heartbeats = 0;
  }

  /**
   * Returns a detector with the same deadlines as the unused `detector`, for the heartbeats of `life` alone.
   * @param key the result of `identifyState`
   */
  share(detector: Detector, life: Life, key: string): Detector {
    if (!(detector instanceof FamilyDetector)) return detector;
    if (detector.stalled || (detector.overtaken && life.overtaken)) return detector;
    let deadlines = this.#byLife.get(life)?.get(key);
    if (!deadlines) {
      if (this.#heartbeats + life.at.length > MAX_KEPT_HEARTBEATS) return detector;
      this.#heartbeats += life.at.length;
      deadlines = replayState(detector.state, life);
      this.#byLife.set(life, (this.#byLife.get(life) ?? new Map()).set(key, deadlines));
    }
    return new FamilyDetector(new ReplayedState(deadlines), detector.margin);
  }
}

function replayState(state: FamilyState, { at, seq, sentAt }: Life): FamilyDeadlines {
  const centres = new Float64Array(at.length);
  const spreads = new Float64Array(at.length);
  for (let row = 0; row < at.length; row++) {
    state.heartbeat(at[row]!, seq[row]!, sentAt[row]!);
    centres[row] = state.centre;
    spreads[row] = state.spread;
  }
  return { centres, spreads };
}

class ReplayedState implements FamilyState {
  readonly #deadlines: FamilyDeadlines;
  #row = -1;

  constructor(deadlines: FamilyDeadlines) {
    this.#deadlines = deadlines;
  }

  heartbeat(): void {
    this.#row++;
  }

  get centre(): number {
    return this.#deadlines.centres[this.#row]!;
  }

  get spread(): number {
    return this.#deadlines.spreads[this.#row]!;
  }
}
