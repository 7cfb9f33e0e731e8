/** Deterministic heartbeat sequences for checking the detector contract. */
import type { Detector } from '../../base/detector.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { Rng } from '../../base/stats/random.ts';
import type { HeartbeatArrival } from './clause.ts';
import { DetectorSlowdownGuard } from './pace.ts';

/** Returns heartbeat sequences for several network conditions, keyed by a description for error messages. */
export function generateHeartbeatsByNetworkCondition(interval: Ms): Record<string, HeartbeatArrival[]> {
  return {
    'regular heartbeats': generateRegularHeartbeats(300, interval),
    'jitter and losses': generateJitteryHeartbeats(600, interval),
    'an outage of 600 intervals': generateHeartbeatsWithOutage(50, 600, 50, interval),
    'a burst of 40 delayed heartbeats': generateHeartbeatsWithBurst(50, 40, 50, interval),
    'a burst at the start': generateHeartbeatsWithBurst(0, 20, 20, interval),
  };
}

/** Returns heartbeats that each arrive exactly 1 ms after they were sent. */
export function generateRegularHeartbeats(count: number, interval: Ms): HeartbeatArrival[] {
  return Array.from({ length: count }, (_, seq) => ({ at: seq * interval + 1, seq, sentAt: seq * interval }));
}

/** Returns heartbeats that are up to 1 ms late, as on an idle machine. */
export function generateCalmHeartbeats(count: number, interval: Ms): HeartbeatArrival[] {
  const random = new Rng(1, 'calm');
  return generateRegularHeartbeats(count, interval).map((heartbeat) => ({
    ...heartbeat,
    at: heartbeat.at + random.float(),
  }));
}

/**
 * Returns heartbeats with 2% loss and a mean jitter of 2% of the interval. The sequence repeats every 1000
 * heartbeats.
 */
export function generateJitteryHeartbeats(count: number, interval: Ms, seed = 1): HeartbeatArrival[] {
  const random = new Rng(seed, 'contract');
  const pattern = Array.from({ length: 1000 }, () => ({
    delay: 1 + random.exponential(0.02) * interval,
    lost: random.float() < 0.02,
  }));
  const heartbeats: HeartbeatArrival[] = [];
  for (let seq = 0; heartbeats.length < count; seq++) {
    const { delay, lost } = pattern[seq % pattern.length]!;
    if (!lost) heartbeats.push({ at: seq * interval + delay, seq, sentAt: seq * interval });
  }
  return heartbeats;
}

/** Returns regular heartbeats with a run of `outage` consecutive losses. */
export function generateHeartbeatsWithOutage(
  before: number,
  outage: number,
  after: number,
  interval: Ms,
): HeartbeatArrival[] {
  return generateRegularHeartbeats(before + outage + after, interval).filter(
    ({ seq }) => seq < before || seq >= before + outage,
  );
}

/** Returns regular heartbeats, except that `delayed` consecutive heartbeats all arrive at the same time. */
export function generateHeartbeatsWithBurst(
  before: number,
  delayed: number,
  after: number,
  interval: Ms,
): HeartbeatArrival[] {
  const end = (before + delayed) * interval;
  return generateRegularHeartbeats(before + delayed + after, interval).map((heartbeat) =>
    heartbeat.seq >= before && heartbeat.seq < before + delayed ? { ...heartbeat, at: end } : heartbeat,
  );
}

/**
 * Feeds heartbeats to a detector and returns the deadline after each. Throws if the time per heartbeat keeps
 * growing.
 */
export function collectDetectorDeadlines(detector: Detector, heartbeats: readonly HeartbeatArrival[]): Ms[] {
  const pace = new DetectorSlowdownGuard();
  return heartbeats.map(({ at, seq, sentAt }) => {
    const deadline = detector.heartbeat(at, seq, sentAt);
    pace.recordHeartbeat();
    return deadline;
  });
}

/** Returns the longest of the last `count` timeouts. A single one would vary with a periodic check. */
export function measureRecentTimeout(
  detector: Detector,
  heartbeats: readonly HeartbeatArrival[],
  count = 100,
): Ms {
  const timeouts = collectDetectorDeadlines(detector, heartbeats).map(
    (deadline, i) => deadline - heartbeats[i]!.at,
  );
  return Math.max(...timeouts.slice(-count));
}
