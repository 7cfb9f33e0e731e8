/** Probes how jitter, losses and false positives change the timeout of a detector. */
import { collectDeadlines } from '../../../base/detector.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import { UNREAD } from '../../../base/upcoming-heartbeats.ts';
import {
  countHeartbeatsWithin,
  createBareDetector,
  probeTimeout,
  type Watcher,
} from '../../../catalogue/systems/model/watcher.ts';

export const PROBED_PHASE = 0.5;
/** The timeouts that are read after an outage. They outlast a usual probation. */
const HEARTBEATS_AFTER_OUTAGE = 20;
const MAX_PROBED_LOSSES_IN_ROW = 20;
/** A timeout that moves by less than this fraction counts as unchanged. A judgement call. */
const MIN_CHANGE_FRACTION = 0.05;

/** A condition that a probe puts the heartbeats in. It returns undefined for one that is lost. */
type Delay = (seq: number) => Ms | undefined;

/** Returns the timeouts after the last `count` heartbeats up to `lastSeq`. Each is 0 or less if it trusts nobody. */
function probeLastTimeouts(watcher: Watcher, lastSeq: number, count: number, delayOf: Delay): Ms[] {
  const seq = Array.from({ length: lastSeq + 1 }, (_, i) => i).filter((i) => delayOf(i) !== undefined);
  const sentAt = seq.map((i) => i * watcher.interval);
  const at = seq.map((i, row) => sentAt[row]! + delayOf(i)!);
  const first = seq.length - count;
  const horizonOf = (row: number): Ms => (row < first ? UNREAD : Number.POSITIVE_INFINITY);
  const heartbeats = { at, seq, sentAt, from: 0, to: seq.length, horizonOf };
  const deadlines = collectDeadlines(createBareDetector(watcher, PROBED_PHASE), heartbeats);
  return Array.from(deadlines.subarray(first), (deadline, i) => deadline - at[first + i]!);
}

/** Whether jitter or loss in the past changes the deadline of a punctual heartbeat. */
export function adaptsToNetwork(watcher: Watcher): boolean {
  const { interval, settlesAfter } = watcher;
  // The detector must be as old as `settlesAfter` in spite of the losses.
  const lastSeq = 4 * Math.ceil(settlesAfter / 3);
  const findTimeout = (delayOf: Delay): Ms => probeLastTimeouts(watcher, lastSeq, 1, delayOf)[0]!;
  const calm = findTimeout(() => 0);
  const withJitter = findTimeout((seq) => 0.24 * interval * [0, 1, 0, -1][seq % 4]!);
  const withLoss = findTimeout((seq) => (seq % 4 === 3 ? undefined : 0));
  return [withJitter, withLoss].some((timeout) => timeout > 0 && Math.abs(timeout - calm) > 0.01 * interval);
}

/** Whether ever longer runs of losses, up to false positives, still change the timeout after a long calm. */
export function neverForgets(watcher: Watcher): boolean {
  const { definition, params, settlesAfter } = watcher;
  const memory = definition.memory?.(params) ?? 0;
  if (memory === Number.POSITIVE_INFINITY) return true;
  const fatal = countFatalLosses(watcher);
  const lost = new Set<number>();
  let next = settlesAfter;
  const runs = Array.from({ length: Math.min(fatal, MAX_PROBED_LOSSES_IN_ROW) }, (_, i) => i + 1);
  for (const run of [...runs, fatal, fatal, fatal]) {
    for (let i = 0; i < run; i++) lost.add(next++);
    next += HEARTBEATS_AFTER_OUTAGE;
  }
  const lastSeq = next + 2 * Math.max(settlesAfter, memory);
  const [calm] = probeLastTimeouts(watcher, lastSeq, 1, () => 0);
  const [scarred] = probeLastTimeouts(watcher, lastSeq, 1, (seq) => (lost.has(seq) ? undefined : 0));
  return Math.abs(scarred! / calm! - 1) > MIN_CHANGE_FRACTION;
}

/** `probation` keeps the peer suspected for further heartbeats, and then has the old timeout. */
export type FalsePositiveReaction = 'none' | 'probation' | 'more lenient' | 'stricter';

/** Compares the timeouts after a false positive with those on a calm link, and those after a near miss. */
export function findReactionToFalsePositive(watcher: Watcher): FalsePositiveReaction {
  const fatal = countFatalLosses(watcher);
  const resumesAt = watcher.settlesAfter + fatal;
  const probeAfter = (losses: number): Ms[] =>
    probeLastTimeouts(watcher, resumesAt + HEARTBEATS_AFTER_OUTAGE - 1, HEARTBEATS_AFTER_OUTAGE, (seq) =>
      seq >= resumesAt - losses && seq < resumesAt ? undefined : 0,
    );
  const calm = probeAfter(0);
  const afterNearMiss = probeAfter(Math.max(0, fatal - 2));
  const timeouts = probeAfter(fatal);
  const isStricter = (timeout: Ms, i: number): boolean =>
    timeout > 0 && timeout < (1 - MIN_CHANGE_FRACTION) * Math.min(calm[i]!, afterNearMiss[i]!);
  if (timeouts.some(isStricter)) return 'stricter';
  if (timeouts.some((timeout, i) => timeout > (1 + MIN_CHANGE_FRACTION) * calm[i]!)) return 'more lenient';
  return timeouts[0]! > 0 ? 'none' : 'probation';
}

/** A longer outage would make the probes slow, and no random loss causes one. */
const MAX_FATAL_LOSSES = 10_000;

/** Returns a number of losses in a row that is one more than enough for a false positive. */
function countFatalLosses(watcher: Watcher): number {
  const chances = countHeartbeatsWithin(probeTimeout(watcher, PROBED_PHASE, 0), watcher.interval);
  return Math.min(MAX_FATAL_LOSSES, Math.max(0, chances) + 1);
}
