/** The contract's clauses about a timeout that a past disturbance has changed for good. */

import type { Ms } from '../../base/model/cluster.ts';
import { memoizeWeak } from '../../base/stats/memoize.ts';
import type { ContractClause, DetectorUnderTest, HeartbeatArrival } from './clause.ts';
import { BrokenClause, formatExactMs, PREREQUISITE_RULES } from './clause.ts';
import {
  generateHeartbeatsWithBurst,
  generateHeartbeatsWithOutage,
  generateRegularHeartbeats,
  measureRecentTimeout,
} from './heartbeats.ts';

const HEARTBEATS_BEFORE = 100;
/** The usual window, which a detector may have without declaring its `memory`. */
const USUAL_WINDOW = 1000;
/** These follow the detector's memory, and its timeout is read from the last of them. */
const SPARE_HEARTBEATS = 200;
/** A burst that fills the whole window only warns, because Akka's own detector may not recover from it. */
const BURST_HEARTBEATS = 50;
const MAX_OUTAGE_INTERVALS = 600;

/** Returns heartbeats with a disturbance, followed by `after` regular ones. */
type Disturbance = (after: number, interval: Ms, usualTimeout: Ms) => HeartbeatArrival[];

export const recoveryClauses: readonly ContractClause[] = [
  defineRecoveryClause(
    'an outage',
    'Reset what the detector has counted when heartbeats resume.',
    (after, interval, usualTimeout) => {
      const lost = Math.min(MAX_OUTAGE_INTERVALS, Math.ceil((3 * usualTimeout) / interval));
      return generateHeartbeatsWithOutage(HEARTBEATS_BEFORE, lost, after, interval);
    },
  ),
  defineRecoveryClause(
    'two separate lost heartbeats',
    'Reset the count of missed heartbeats whenever one arrives.',
    (after, interval) =>
      generateHeartbeatsWithOutage(2 * HEARTBEATS_BEFORE, 1, after, interval).filter(
        ({ seq }) => seq !== HEARTBEATS_BEFORE,
      ),
  ),
  defineRecoveryClause(
    'a burst of delayed heartbeats',
    'Ignore the gaps within a burst, or let later gaps replace them.',
    (after, interval) => generateHeartbeatsWithBurst(HEARTBEATS_BEFORE, BURST_HEARTBEATS, after, interval),
  ),
];

function countHeartbeatsToRecover({ definition, params }: DetectorUnderTest): number {
  return Math.max(USUAL_WINDOW, definition.memory?.(params) ?? 0) + SPARE_HEARTBEATS;
}

const measureUsualTimeout = memoizeWeak((subject: DetectorUnderTest): Ms => {
  const heartbeats = generateRegularHeartbeats(countHeartbeatsToRecover(subject), subject.context.interval);
  return measureRecentTimeout(subject.create(), heartbeats);
});

function defineRecoveryClause(event: string, fix: string, disturb: Disturbance): ContractClause {
  return {
    sentence: `returns to its usual timeout after ${event}`,
    presumes: [PREREQUISITE_RULES.noSharedState],
    checkFit(subject) {
      const { interval } = subject.context;
      const after = countHeartbeatsToRecover(subject);
      if (!Number.isFinite(after)) return;
      const usual = measureUsualTimeout(subject);
      // Other rules report a timeout that does not work even on a calm link.
      if (!(usual >= interval && usual < Infinity)) return;
      const timeout = measureRecentTimeout(subject.create(), disturb(after, interval, usual));
      if (isSimilarTimeout(timeout, usual, interval)) return;
      throw new BrokenClause(
        `${after} on-time heartbeats after ${event}, the timeout is ${formatExactMs(timeout)} instead of ${formatExactMs(usual)}`,
        `${fix} If the detector is meant to remember for longer, return the number of heartbeats from \`memory\`.`,
      );
    },
  };
}

/**
 * Whether a timeout has not doubled, and has kept 60% of its margin over the interval, give or take 5% of the
 * interval. These are judgement calls: one heartbeat less of tolerance out of two is a defect.
 */
export function isSimilarTimeout(timeout: Ms, usual: Ms, interval: Ms): boolean {
  if (timeout === usual) return true;
  const minMargin = 0.6 * (usual - interval) - 0.05 * interval;
  return timeout <= 2 * usual && timeout - interval >= Math.min(minMargin, 0.95 * usual - interval);
}
