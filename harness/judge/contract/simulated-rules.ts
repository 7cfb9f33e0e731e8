/** The rules that are judged by rehearsing a detector as an observer, because they need no deadlines. */

import type { Ms } from '../../base/model/cluster.ts';
import { GOLDEN_RATIO_CONJUGATE } from '../../base/stats/random.ts';
import { formatDurationSpaced } from '../../base/util/format-time.ts';
import { pluralize } from '../../base/util/text.ts';
import { measureRecovery, measureTimeout } from '../../candidates/observers/outages.ts';
import {
  CALM_DELAY_MS,
  type Rehearsal,
  type RehearsalOptions,
} from '../../candidates/observers/rehearsal.ts';
import { BrokenClause, PREREQUISITE_RULES } from './clause.ts';
import { isSimilarTimeout } from './recovery.ts';

/** The lengths are in intervals. All are judgement calls. */
const CALM_INTERVALS = 300;
/** Longer than the usual window of 1,000 heartbeats. */
const FORGETTING_INTERVALS = 1200;
const LONG_OUTAGE_INTERVALS = 600;
const SEPARATE_LOSSES = { count: 12, distance: 1000, lengths: [1, 2, 3] };
/** Node.js fires only some timers early. */
const CRASHES_WITH_EARLY_TIMERS = 24;
/** The crashes from which a usual timeout is taken, since a sweep meets each at another point. */
const TIMED_CRASHES = 8;
const LEAK_INTERVALS = { early: 1000, late: 5000 };
const LEAK_LOSS = { period: 50, length: 10 };

export interface SimulatedSubject {
  readonly interval: Ms;
  /** The longest time that still counts as a detection, or as a recovery. */
  readonly ceiling: Ms;
  /** Starts the detector, and runs it until it has had time to trust its peers. */
  start(options?: Partial<RehearsalOptions>): Rehearsal;
}

export interface SimulatedRule {
  readonly sentence: string;
  /** Whether a replay cannot judge the rule, so that it is also simulated for a detector with deadlines. */
  readonly needsSimulation: boolean;
  check(subject: SimulatedSubject): void;
}

/** The other rules are judged only if these hold. */
export const BASIC_SIMULATED_RULES: readonly SimulatedRule[] = [
  {
    sentence: PREREQUISITE_RULES.trustsOnTime,
    needsSimulation: false,
    check: (subject) =>
      requireTrust(
        subject.start(),
        '',
        'Report `trust` for a peer that answers, and make the timeout longer than the interval.',
      ),
  },
  {
    sentence: PREREQUISITE_RULES.suspectsInTime,
    needsSimulation: false,
    check(subject) {
      for (const victim of [0, -1])
        requireDetection(
          subject,
          subject.start(),
          victim,
          '',
          "Report `suspect` for a silent peer. If your timeout is longer, make it a parameter, such as `timeout: '1h'`.",
        );
    },
  },
];

export const FURTHER_SIMULATED_RULES: readonly SimulatedRule[] = [
  {
    sentence: 'trusts a peer again after an outage',
    needsSimulation: false,
    check(subject) {
      for (const intervals of [0, LONG_OUTAGE_INTERVALS]) {
        if (recoversFromOutage(subject, subject.start(), intervals)) continue;
        const outage = intervals === 0 ? 'as long as its timeout' : `of ${intervals} intervals`;
        throw new BrokenClause(
          `after an outage ${outage}, the peer answered for ${FORGETTING_INTERVALS} intervals and stayed suspected`,
          'Keep listening to a suspected peer, or keep probing it, and report `trust` when it is back.',
        );
      }
    },
  },
  {
    sentence: 'returns to its usual timeout after an outage',
    needsSimulation: false,
    check(subject) {
      const usual = Array.from({ length: TIMED_CRASHES }, (_, seed) =>
        measureLateTimeout(subject, subject.start({ seed }), seed),
      );
      const rehearsal = subject.start();
      if (!recoversFromOutage(subject, rehearsal, 10)) return;
      const timeout = measureLateTimeout(subject, rehearsal, 0);
      if (usual.some((each) => isSimilarTimeout(timeout, each, subject.interval))) return;
      throw new BrokenClause(
        `${FORGETTING_INTERVALS} calm intervals after an outage, the timeout is ${formatTimeout(timeout)} instead of ${formatTimeout(usual[0]!)}`,
        'Reset what the detector has counted when the peer is back.',
      );
    },
  },
  {
    sentence: 'does not add up losses that lie far apart',
    needsSimulation: false,
    check(subject) {
      const { count, distance, lengths } = SEPARATE_LOSSES;
      for (const length of lengths) {
        const suspectedAt = findSuspectedLoss(subject, length, 0, count);
        if (suspectedAt === undefined) continue;
        // A sweep or a random delay may forgive a loss only sometimes.
        if (findSuspectedLoss(subject, length, suspectedAt, suspectedAt + 1) !== undefined) return;
        throw new BrokenClause(
          `the loss of ${pluralize(length, 'message')} is tolerated once, but causes a suspicion after ${suspectedAt + 1} such losses, with ${distance} calm intervals between them`,
          'Reset the count of misses whenever the peer answers.',
        );
      }
    },
  },
  {
    sentence: 'suspects a silent peer when a timer fires a millisecond early',
    needsSimulation: true,
    check(subject) {
      for (let seed = 0; seed < CRASHES_WITH_EARLY_TIMERS; seed++) {
        if (measureTimeout(subject.start({ seed }), 'n1', subject.ceiling) === undefined) continue;
        requireDetection(
          subject,
          subject.start({ seed, earlyTimers: true }),
          0,
          'Node.js can fire a timer before the clock shows its time, and then ',
          'If the callback finds that the time is not up, set the timer again for the rest.',
        );
      }
    },
  },
  {
    sentence: 'works when its uptime passes 2³¹ and 2³² milliseconds',
    needsSimulation: false,
    check(subject) {
      const control = subject.start();
      if (
        !staysTrusted(control, CALM_INTERVALS) ||
        measureTimeout(control, 'n1', subject.ceiling) === undefined
      )
        return;
      for (const overflow of [2 ** 31, 2 ** 32]) {
        const startAt = Math.max(0, overflow - (CALM_INTERVALS / 2) * subject.interval);
        const rehearsal = subject.start({ startAt });
        const when = `after ${formatDurationSpaced(overflow)} of uptime, `;
        const fix = 'Keep times in ordinary numbers, not in 32 bits.';
        requireTrust(rehearsal, when, fix);
        requireDetection(subject, rehearsal, 0, when, fix);
      }
    },
  },
  {
    sentence: 'keeps a bounded number of timers',
    needsSimulation: false,
    check(subject) {
      const { interval } = subject;
      const rehearsal = subject.start();
      rehearsal.network = (_, now) =>
        (now / interval) % LEAK_LOSS.period < LEAK_LOSS.length ? undefined : CALM_DELAY_MS;
      const countAfter = (intervals: number): number => {
        rehearsal.run(intervals * interval);
        return rehearsal.observer.timers.size;
      };
      const early = countAfter(LEAK_INTERVALS.early);
      const late = countAfter(LEAK_INTERVALS.late - LEAK_INTERVALS.early);
      if (late <= 3 * early + 10 * rehearsal.peers.length) return;
      throw new BrokenClause(
        `${early} timers were pending after ${LEAK_INTERVALS.early} intervals, and ${late} after ${LEAK_INTERVALS.late}`,
        'Clear a timer before you replace it.',
      );
    },
  },
];

function staysTrusted(rehearsal: Rehearsal, intervals: number): boolean {
  const isSuspected = (): boolean => !rehearsal.peers.every((peer) => rehearsal.isTrusted(peer));
  return !rehearsal.run(intervals * rehearsal.interval, isSuspected);
}

function requireTrust(rehearsal: Rehearsal, when: string, fix: string): void {
  if (staysTrusted(rehearsal, CALM_INTERVALS)) return;
  const interval = formatDurationSpaced(rehearsal.interval);
  throw new BrokenClause(
    `${when}a peer is suspected on a perfect network, at an interval of ${interval}`,
    fix,
  );
}

/** @param victim the index of the peer that falls silent */
function requireDetection(
  { ceiling }: SimulatedSubject,
  rehearsal: Rehearsal,
  victim: number,
  when: string,
  fix: string,
): void {
  if (measureTimeout(rehearsal, rehearsal.peers.at(victim)!, ceiling) !== undefined) return;
  throw new BrokenClause(
    `${when}a peer is still trusted after ${formatDurationSpaced(ceiling)} of silence`,
    fix,
  );
}

/** The outage lasts for `intervals` after the suspicion. */
function recoversFromOutage(
  { interval, ceiling }: SimulatedSubject,
  rehearsal: Rehearsal,
  intervals: number,
): boolean {
  measureTimeout(rehearsal, 'n1', ceiling);
  rehearsal.run(intervals * interval);
  return measureRecovery(rehearsal, 'n1', Math.max(ceiling, FORGETTING_INTERVALS * interval)) !== undefined;
}

function measureLateTimeout({ interval, ceiling }: SimulatedSubject, rehearsal: Rehearsal, turn: number): Ms {
  rehearsal.run((FORGETTING_INTERVALS + turn + ((turn * GOLDEN_RATIO_CONJUGATE) % 1)) * interval);
  return measureTimeout(rehearsal, 'n1', ceiling) ?? Number.POSITIVE_INFINITY;
}

/** Loses `length` messages in each of the periods `from` to `until`, and returns the first period with a suspicion. */
function findSuspectedLoss(
  subject: SimulatedSubject,
  length: number,
  from: number,
  until: number,
): number | undefined {
  const rehearsal = subject.start({ peers: ['n1'] });
  let dueLosses = 0;
  rehearsal.network = () => (dueLosses-- > 0 ? undefined : CALM_DELAY_MS);
  for (let period = 0; period < until; period++) {
    dueLosses = period >= from ? length : 0;
    if (!staysTrusted(rehearsal, SEPARATE_LOSSES.distance)) return period;
  }
  return undefined;
}

function formatTimeout(timeout: Ms): string {
  return Number.isFinite(timeout) ? formatDurationSpaced(Math.round(timeout)) : 'infinite';
}
