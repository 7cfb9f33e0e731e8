/** The rules that `flatline detectors check` only warns of, because a detector may violate them by design. */

import type { Ms } from '../../base/model/cluster.ts';
import { HOUR } from '../../base/util/units.ts';
import { NodeClock, withWallClock } from '../../trace/clocks.ts';
import type { ContractClause, HeartbeatArrival } from './clause.ts';
import { BrokenClause, formatExactMs, formatHeartbeat } from './clause.ts';
import {
  collectDetectorDeadlines,
  generateHeartbeatsWithBurst,
  generateRegularHeartbeats,
  measureRecentTimeout,
} from './heartbeats.ts';
import { isSimilarTimeout } from './recovery.ts';

const HEARTBEATS_BEFORE = 100;
const BURST_HEARTBEATS = 1000;
const HEARTBEATS_AFTER = 20;
/** The fraction of its timeout that a detector should keep after a burst. A judgement call. */
const MIN_TIMEOUT_AFTER_BURST = 0.6;

export const adviceClauses: readonly Required<Pick<ContractClause, 'sentence' | 'check'>>[] = [
  {
    sentence: 'forgets a past disturbance',
    check({ definition, params }) {
      if (definition.memory?.(params) !== Infinity) return;
      throw new BrokenClause(
        '`memory` is unlimited, so the rules about returning to the usual timeout were not tested',
        'If the detector forgets, return the number of heartbeats that this takes from `memory`.',
      );
    },
  },
  {
    sentence: 'ignores a step of the wall clock',
    check({ create, context: { interval } }) {
      const heartbeats = generateRegularHeartbeats(HEARTBEATS_BEFORE + HEARTBEATS_AFTER, interval);
      const usual = collectDetectorDeadlines(create(), heartbeats);
      const steppedAt = (HEARTBEATS_BEFORE + 0.5) * interval;
      for (const step of [HOUR, -HOUR]) {
        const wall = new NodeClock([
          { from: 0, reads: 0, rate: 1 },
          { from: steppedAt, reads: steppedAt + step, rate: 1 },
        ]);
        const stepped = collectDetectorDeadlines(withWallClock(create(), wall), heartbeats);
        const moved = stepped.findIndex((deadline, i) => Math.abs(deadline - usual[i]!) > 1);
        if (moved < 0) continue;
        throw new BrokenClause(
          `if Date jumps by an hour at ${formatExactMs(steppedAt)}, the deadline after ${formatHeartbeat(heartbeats[moved]!)} moves from ${formatExactMs(usual[moved]!)} to ${formatExactMs(stepped[moved]!)}`,
          'Measure silence with `at` or `performance.now`, because NTP can step `Date`.',
        );
      }
    },
  },
  {
    sentence: 'does not need synchronized clocks',
    check({ create, context: { interval } }) {
      const heartbeats = generateRegularHeartbeats(3 * HEARTBEATS_BEFORE, interval);
      const usual = measureRecentTimeout(create(), heartbeats);
      for (const skew of [HOUR, -HOUR]) {
        const skewed = heartbeats.map((heartbeat) => ({ ...heartbeat, sentAt: heartbeat.sentAt + skew }));
        const timeout = measureRecentTimeout(create(), skewed);
        if (isSimilarTimeout(timeout, usual, interval)) continue;
        throw new BrokenClause(
          `if the sender’s clock is off by an hour, the timeout is ${formatExactMs(timeout)} instead of ${formatExactMs(usual)}`,
          'Compare `sentAt` only with other values of `sentAt`, and count the deadline from `at`.',
        );
      }
    },
  },
  {
    sentence: 'keeps most of its timeout just after a burst of delayed heartbeats',
    check({ create, context: { interval } }) {
      const burst = generateHeartbeatsWithBurst(
        HEARTBEATS_BEFORE,
        BURST_HEARTBEATS,
        HEARTBEATS_AFTER,
        interval,
      );
      const measure = (heartbeats: readonly HeartbeatArrival[]): Ms =>
        measureRecentTimeout(create(), heartbeats, HEARTBEATS_AFTER / 2);
      const usual = measure(generateRegularHeartbeats(burst.length, interval));
      const timeout = measure(burst);
      if (usual <= 0 || timeout >= MIN_TIMEOUT_AFTER_BURST * usual) return;
      throw new BrokenClause(
        `${HEARTBEATS_AFTER} heartbeats after ${BURST_HEARTBEATS} arrived at once, the timeout is ${formatExactMs(timeout)} instead of ${formatExactMs(usual)}`,
        'Count a gap as at least the interval, or set minTimeout.',
      );
    },
  },
];
