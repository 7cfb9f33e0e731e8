/** Measures a detector's *probation*: the heartbeats that it waits for before it trusts a peer. */
import type { Detector, DetectorDefinition } from '../../base/detector.ts';
import type { Candidate } from '../../base/model/candidate.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { cacheDetectorProbe } from './probe-cache.ts';
import { EARLY_PROBE_HEARTBEATS, getDetectionCeiling } from './timeout.ts';

/** The second outage of the probe is this many times as long as the first. */
const LONG_OUTAGE_FACTOR = 10;

/**
 * Returns the punctual heartbeats after which a new or suspected peer is still suspected. A wait is no probation
 * if it exceeds the ceiling of a detection, or if it grows with the outage, as when a detector counts heartbeats
 * instead of reading their numbers.
 */
export function measureProbation(
  definition: DetectorDefinition,
  params: Candidate['params'],
  interval: Ms,
): number {
  return probeProbation(definition, params, interval, 0);
}

/** Like `measureProbation`, for a row of a run, which may be that of an observer. */
export function findProbation(
  { params, pattern }: Candidate,
  definition: DetectorDefinition,
  interval: Ms,
): number {
  return pattern?.kind === 'observer'
    ? pattern.traits.probation
    : measureProbation(definition, params, interval);
}

const probeProbation = cacheDetectorProbe((definition, params, interval): number => {
  try {
    const short = measureWaits(definition.create(params, { interval }), interval, 1);
    if (short.afterOutage === 0) return short.atStart;
    const long = measureWaits(definition.create(params, { interval }), interval, LONG_OUTAGE_FACTOR);
    // A sweep can end the wait a heartbeat sooner or later.
    const isSteady = Math.abs(long.afterOutage - short.afterOutage) <= 1;
    return Math.max(short.atStart, isSteady ? Math.max(short.afterOutage, long.afterOutage) : 0);
  } catch {
    // The trials report the error with its source location.
    return 0;
  }
});

/** A wait beyond the ceiling is returned as 0. */
function measureWaits(
  detector: Detector,
  interval: Ms,
  outageFactor: number,
): { atStart: number; afterOutage: number } {
  const maxWait = getDetectionCeiling(interval, {}) / interval;
  let seq = 0;
  const hear = (): Ms => {
    const at = seq * interval;
    return detector.heartbeat(at, seq++, at) - at;
  };
  const countUntilTrusted = (): number => {
    for (let heard = 0; heard <= maxWait; heard++) if (hear() > 0) return heard;
    return 0;
  };
  const atStart = countUntilTrusted();
  const timeout = Array.from({ length: EARLY_PROBE_HEARTBEATS }, hear).at(-1)!;
  if (!(timeout > 0 && timeout < Number.POSITIVE_INFINITY)) return { atStart, afterOutage: 0 };
  seq += outageFactor * Math.ceil(timeout / interval);
  return { atStart, afterOutage: countUntilTrusted() };
}
