/** Measures how many past heartbeats affect a detector's timeout, whatever its definition declares. */
import type { DetectorDefinition } from '../../../base/detector.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import type { DetectorParams } from '../../scoring/margins/ranges.ts';
import { HEARTBEATS_UNTIL_SETTLED } from '../../scoring/trial/settling.ts';

/** A memory is rounded up to one of these lengths, so that settings can share their excerpts. */
const MEMORY_HEARTBEATS = [32, 128, 384, HEARTBEATS_UNTIL_SETTLED];
/**
 * The measured memory is multiplied by this factor, because old heartbeats can act indirectly: the gaps that
 * akka admits to its window depend on what the window held before.
 */
const MEMORY_MARGIN = 3;
const HISTORY_HEARTBEATS = 300;
/**
 * Two detectors agree once their timeouts differ by at most this fraction for `AGREEING_HEARTBEATS` in a row.
 */
const MAX_TIMEOUT_DIFFERENCE = 1e-5;
const AGREEING_HEARTBEATS = 16;

/**
 * Measures after how many heartbeats a new detector agrees with one that has seen a rough network before.
 * Adds a margin, and returns one of `MEMORY_HEARTBEATS`. Returns undefined if they do not agree within
 * `HEARTBEATS_UNTIL_SETTLED`, as with a timeout that only grows.
 */
export function measureMemory(
  definition: DetectorDefinition,
  params: DetectorParams,
  interval: Ms,
): number | undefined {
  const arrivalOf = (seq: number, jitter: number): Ms =>
    (seq + jitter * (1 + Math.sin(seq * seq))) * interval;
  const experienced = definition.create(params, { interval });
  let seq = 0;
  for (let i = 1; i <= HISTORY_HEARTBEATS; i++) {
    const deadline = experienced.heartbeat(arrivalOf(seq, 0.4), seq, seq * interval);
    // Every tenth heartbeat is lost, and every hundredth gap outlasts the timeout.
    seq += i % 10 === 0 ? 2 : 1;
    if (i % 100 === 50 && Number.isFinite(deadline)) seq = Math.max(seq, Math.ceil(deadline / interval) + 1);
  }
  const fresh = definition.create(params, { interval });
  let agreeing = 0;
  for (let heard = 1; heard <= HEARTBEATS_UNTIL_SETTLED; heard++, seq++) {
    const at = arrivalOf(seq, 0.05);
    const expected = experienced.heartbeat(at, seq, seq * interval);
    const difference = Math.abs(fresh.heartbeat(at, seq, seq * interval) - expected);
    agreeing = difference <= MAX_TIMEOUT_DIFFERENCE * Math.abs(expected - at) ? agreeing + 1 : 0;
    if (agreeing < AGREEING_HEARTBEATS) continue;
    const memory = MEMORY_MARGIN * (heard - agreeing);
    return MEMORY_HEARTBEATS.find((length) => length >= memory) ?? HEARTBEATS_UNTIL_SETTLED;
  }
  return undefined;
}
