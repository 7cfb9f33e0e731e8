/** Recognizes a detector that behaves like a fixed timeout, so that its false positives can be calculated. */

import { detectorWrappers } from '../../../detectors/wrappers/index.ts';
import { collectDeadlines, type DetectorDefinition } from '../../base/detector.ts';
import type { Candidate } from '../../base/model/candidate.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { Rng } from '../../base/stats/random.ts';
import type { UpcomingHeartbeats } from '../../base/upcoming-heartbeats.ts';
import { DAY, roundToMicroseconds } from '../../base/util/units.ts';
import type { TimedContext } from '../clock/stand-ins.ts';
import { loadDetector } from '../loading/load.ts';
import { cacheDetectorProbe } from './probe-cache.ts';

/** The short probe rejects most detectors cheaply. The long one outlasts a start-up phase. Judgement calls. */
const SHORT_PROBE_HEARTBEATS = 200;
const LONG_PROBE_HEARTBEATS = 20_000;
const LINKS: readonly Omit<TimedContext, 'interval'>[] = [
  { phase: 0.3 },
  { phase: 0.8, roundTrip: true, timeOfDay: DAY / 2 },
];
const TOLERANCE_MS: Ms = 0.001;

export async function withConstantTimeout(written: Candidate, interval: Ms): Promise<Candidate> {
  const { constantTimeout: _, ...candidate } = written;
  if (candidate.pattern) return candidate;
  const constantTimeout = findConstantTimeout(await loadDetector(candidate), candidate.params, interval);
  return constantTimeout === undefined ? candidate : { ...candidate, constantTimeout };
}

/** Returns the time from a heartbeat's arrival to its deadline, if no jitter, loss or delay changes it. */
export function findConstantTimeout(
  definition: DetectorDefinition,
  params: Candidate['params'],
  interval: Ms,
): Ms | undefined {
  // A wrapper may act only on a fault that the probe lacks.
  if (detectorWrappers.some(({ name }) => params[name] !== undefined)) return undefined;
  if (probeConstantTimeout(definition, params, interval, SHORT_PROBE_HEARTBEATS) === undefined)
    return undefined;
  return probeConstantTimeout(definition, params, interval, LONG_PROBE_HEARTBEATS);
}

const probeConstantTimeout = cacheDetectorProbe((definition, params, interval, count): Ms | undefined => {
  const heartbeats = drawWorseningHeartbeats(interval, count);
  try {
    const timeouts = LINKS.flatMap((link) => {
      const deadlines = collectDeadlines(definition.create(params, { interval, ...link }), heartbeats);
      return Array.from(deadlines, (deadline, row) => deadline - heartbeats.at[row]!);
    });
    const isConstant = timeouts.every((timeout) => Math.abs(timeout - timeouts[0]!) < TOLERANCE_MS);
    return isConstant ? roundToMicroseconds(timeouts[0]!) : undefined;
  } catch {
    // The trials report the error with its source location.
    return undefined;
  }
});

/** Starts with punctual heartbeats. Jitter, runs of losses and the delay then grow to hundreds of intervals. */
function drawWorseningHeartbeats(interval: Ms, count: number): UpcomingHeartbeats {
  const rng = new Rng(1);
  const heartbeats = { at: [0], seq: [0], sentAt: [0], from: 0, to: count };
  for (let row = 1; row < count; row++) {
    const severity = 300 ** Math.max(0, (2 * row) / count - 1) - 1;
    const seq = heartbeats.seq[row - 1]! + 1 + Math.floor(severity * rng.float() ** 4);
    heartbeats.seq.push(seq);
    heartbeats.sentAt.push(seq * interval);
    heartbeats.at.push(Math.max(heartbeats.at[row - 1]!, (seq + severity * rng.float()) * interval));
  }
  return heartbeats;
}
