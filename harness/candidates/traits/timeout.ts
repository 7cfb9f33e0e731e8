/** Measures a detector's timeout, and says from which length a timeout counts as none. */

import type { DetectorDefinition } from '../../base/detector.ts';
import type { Candidate } from '../../base/model/candidate.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { probeLastTimeout } from '../../base/timeout-probe.ts';
import { formatDurationSpaced } from '../../base/util/format-time.ts';
import { listDurationParams } from '../../base/util/params.ts';
import { MINUTE } from '../../base/util/units.ts';
import { cacheDetectorProbe } from './probe-cache.ts';

/** The number of punctual heartbeats from which a detector's timeout is read. It fills the usual windows. */
const PROBE_HEARTBEATS = 1000;
/** After so few heartbeats, an adaptive detector still depends on its first estimate. */
export const EARLY_PROBE_HEARTBEATS = 10;

export const DETECTION_CEILING_TEXT = '100 intervals plus 2 min';

/**
 * Returns the longest time that still counts as a detection. A judgement call: it leaves room for generous
 * timeouts at any interval, but not for seconds that were mistaken for milliseconds. A time that the user wrote
 * with its unit is no such mistake, and is added.
 */
export function getDetectionCeiling(interval: Ms, { writtenTime = 0 }: WithWrittenTime): Ms {
  return 100 * interval + 2 * MINUTE + writtenTime;
}

type WithWrittenTime = Pick<Candidate, 'writtenTime'>;

/** Returns the longest of the written durations, unless the ceiling leaves ample room for it. */
export function findWrittenTime(
  definition: DetectorDefinition,
  params: Candidate['params'],
  isWritten: (name: string) => boolean,
  interval: Ms,
): WithWrittenTime {
  const names = [...listDurationParams(definition.params)].filter(isWritten);
  const writtenTime = Math.max(0, ...names.map((name) => Number(params[name]) || 0));
  return writtenTime > getDetectionCeiling(interval, {}) / 2 ? { writtenTime } : {};
}

/**
 * Whether a deadline that lies `time` after a crash still counts as detecting it. An unscaled model has no
 * upper limit, because its timeout is that of a real system: Dask sends every 500 ms, and waits for up to 10
 * minutes.
 */
export function countsAsDetection(time: Ms, candidate: Candidate, interval: Ms): boolean {
  const isUnscaledModel = candidate.modelledSystem !== undefined && candidate.scaledFrom === undefined;
  return isUnscaledModel ? Number.isFinite(time) : time <= getDetectionCeiling(interval, candidate);
}

/** Returns a detector's timeout after punctual heartbeats, or NaN if it throws. */
export function measureCalmTimeout(
  definition: DetectorDefinition,
  params: Candidate['params'],
  interval: Ms,
  heartbeats: number = PROBE_HEARTBEATS,
): Ms {
  return probeCalmTimeout(definition, params, interval, heartbeats);
}

const probeCalmTimeout = cacheDetectorProbe((definition, params, interval, heartbeats): Ms => {
  try {
    const detector = definition.create(params, { interval });
    return probeLastTimeout(detector, { count: heartbeats, interval, arrivalOf: (seq) => seq * interval });
  } catch {
    // The trials report the error with its source location.
    return Number.NaN;
  }
});

/** Explains why a timeout cannot work at a heartbeat interval. Returns undefined if it can. */
export function describeUnsuitableTimeout(
  timeout: Ms,
  interval: Ms,
  candidate: WithWrittenTime,
): string | undefined {
  if (timeout === Infinity) return 'the detector gives no finite deadline';
  const ceiling = getDetectionCeiling(interval, candidate);
  if (!(timeout <= interval || timeout > ceiling)) return undefined;
  const reason =
    timeout > ceiling
      ? `it is beyond the ceiling of ${DETECTION_CEILING_TEXT}`
      : 'it leaves no time for the next heartbeat';
  return `a timeout of ${formatDurationSpaced(Math.max(0, timeout))} does not fit a heartbeat every ${formatDurationSpaced(interval)}: ${reason}`;
}
