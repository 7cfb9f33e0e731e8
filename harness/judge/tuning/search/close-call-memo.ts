/**
 * Remembers the close calls of recent replays. A search replays one state of a detector many times: with each
 * margin of a grid, under several goals, and at each distance from a cliff.
 */
import { RECORDED_GAPS } from '../../../candidates/replay/longer-gaps.ts';
import { type CloseCallHeartbeat, isCloseCall, type TimeoutRule } from '../../scoring/margins/close-calls.ts';
import type { HeartbeatRange } from '../../scoring/margins/recording.ts';

/** This many ranges and close calls take about 30 MB. */
const MAX_REMEMBERED = 200_000;
/** An excerpt has one heartbeat that counts, so it is kept whatever its timeout is. */
const KEEP_ALL: TimeoutRule = { margin: 0, maxTimeout: 0, scale: 0, longerGaps: RECORDED_GAPS };

/** Replays a range, and adds its close calls under a rule. */
type FindCloseCalls = (range: HeartbeatRange, rule: TimeoutRule, into: CloseCallHeartbeat[]) => void;

interface RememberedState {
  readonly byRange: Map<HeartbeatRange, { rule: TimeoutRule; calls: readonly CloseCallHeartbeat[] }>;
  size: number;
}

export class CloseCallMemo {
  /** The states that were not used for longest come first. */
  readonly #states = new Map<string, RememberedState>();
  #size = 0;

  /** @param key identifies the parameters on which the centres and spreads depend */
  wrap(key: string, find: FindCloseCalls): FindCloseCalls {
    const state = this.#open(key);
    return (range, rule, into) => {
      if (!isReplayedAlone(range)) return find(range, rule, into);
      let known = state.byRange.get(range);
      if (!known || !includesRule(known.rule, rule)) {
        const calls: CloseCallHeartbeat[] = [];
        known = { rule: range.leadIn === undefined ? rule : KEEP_ALL, calls };
        find(range, known.rule, calls);
        if (state.size < MAX_REMEMBERED) {
          state.byRange.set(range, known);
          state.size += 1 + calls.length;
          this.#size += 1 + calls.length;
        }
      }
      const last = range.life.heartbeats.count - 1;
      for (const call of known.calls) if (call.row === last || isCloseCall(call, rule)) into.push(call);
    };
  }

  #open(key: string): RememberedState {
    const state = this.#states.get(key) ?? { byRange: new Map(), size: 0 };
    this.#states.delete(key);
    for (const [oldest, { size }] of this.#states) {
      if (this.#size <= MAX_REMEMBERED) break;
      this.#states.delete(oldest);
      this.#size -= size;
    }
    this.#states.set(key, state);
    return state;
  }
}

/** A range that another one continues must be replayed, because that one needs the state of its detector. */
function isReplayedAlone({ from, to, leadIn, life }: HeartbeatRange): boolean {
  return from === 0 && (leadIn !== undefined || to === life.heartbeats.count);
}

/** Whether each close call under `rule` is also one under `wider`. */
function includesRule(wider: TimeoutRule, rule: TimeoutRule): boolean {
  if (wider === KEEP_ALL) return true;
  if (wider.longerGaps.factor < rule.longerGaps.factor) return false;
  return wider.margin <= rule.margin && wider.scale <= rule.scale && wider.maxTimeout <= rule.maxTimeout;
}
