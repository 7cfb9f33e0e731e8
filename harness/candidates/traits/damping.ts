/** Finds out whether a detector *damps* flaps: it waits longer for a peer that has failed repeatedly. */
import { collectDeadlines, type DetectorDefinition } from '../../base/detector.ts';
import type { Candidate } from '../../base/model/candidate.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { UNREAD } from '../../base/upcoming-heartbeats.ts';
import { measureProbation } from './probation.ts';
import { EARLY_PROBE_HEARTBEATS } from './timeout.ts';

/** Three times the flaps of the suite `ci`, so that a detector which damps those surely damps these. */
export const PROBED_FLAPS = 24;

/** @param timeout each outage lasts 1.5 times as long as this, and each return once */
export function mayDampFlaps(
  definition: DetectorDefinition,
  params: Candidate['params'],
  interval: Ms,
  timeout: Ms,
): boolean {
  const settling = measureProbation(definition, params, interval) + EARLY_PROBE_HEARTBEATS;
  // The phase of the heartbeats decides how many of them a flap takes.
  return [Math.floor, Math.ceil].some((round) => {
    const down = round((1.5 * timeout) / interval);
    const up = Math.max(1, round(timeout / interval));
    const flapping = PROBED_FLAPS * (down + up);
    const isLost = (sinceStart: number): boolean =>
      sinceStart >= 0 && sinceStart < flapping && sinceStart % (down + up) < down;
    const seq = Array.from({ length: 2 * settling + flapping }, (_, i) => i).filter(
      (i) => !isLost(i - settling),
    );
    return !trustsAtLast(definition, params, interval, seq);
  });
}

function trustsAtLast(
  definition: DetectorDefinition,
  params: Candidate['params'],
  interval: Ms,
  seq: readonly number[],
): boolean {
  const at = seq.map((number) => number * interval);
  const last = seq.length - 1;
  const horizonOf = (row: number): Ms => (row === last ? Number.POSITIVE_INFINITY : UNREAD);
  try {
    const detector = definition.create(params, { interval });
    return (
      collectDeadlines(detector, { at, seq, sentAt: at, from: 0, to: seq.length, horizonOf })[last]! >
      at[last]!
    );
  } catch {
    // The trial reports the error with its source location.
    return false;
  }
}
