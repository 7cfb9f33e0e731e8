/** The contract's clauses about what a detector remembers, and for how long. */
import { WITHOUT_CHANCE } from '../../../detectors/wrappers/index.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { formatDuration } from '../../base/util/format-time.ts';
import {
  BrokenClause,
  type ContractClause,
  countProbationHeartbeats,
  type DetectorUnderTest,
  formatExactMs,
  formatHeartbeat,
  type HeartbeatArrival,
  PREREQUISITE_RULES,
} from './clause.ts';
import {
  collectDetectorDeadlines,
  generateHeartbeatsWithOutage,
  generateJitteryHeartbeats,
  generateRegularHeartbeats,
} from './heartbeats.ts';
import { CallLimitedDetectorRun } from './long-check.ts';
import { DEADLINE_TOLERANCE_MS, findPeriodicCheckInterval } from './sweep.ts';

/** The length of the network outage that the contract's checks simulate, in heartbeat intervals. */
const OUTAGE_INTERVALS = 600;
/** Detectors that do not declare their memory must forget an outage within this many heartbeats. */
const DEFAULT_MEMORY_HEARTBEATS = 100;
/**
 * The fraction by which a detector's timeout may drift while the same sequence of heartbeats repeats. A
 * judgement call: detectors that use histograms vary slightly with each repetition, while real drift grows
 * far beyond this.
 */
const DRIFT_TOLERANCE = 0.01;
/** The period of the pattern of `generateJitteryHeartbeats`, in heartbeat intervals. */
const PATTERN_INTERVALS = 1000;
/**
 * The fewest repetitions of the heartbeat pattern in a shortened check for drift. A drift shows between the
 * second repetition, when the usual window is full, and a later one.
 */
const MIN_SHORTENED_REPETITIONS = 3;
/**
 * The length of the check for clock skew. In this many heartbeats, a clock that is 50 ppm off gains or loses
 * one interval.
 */
const SKEWED_HEARTBEATS = 20_000;

export const detectorStateClauses: readonly ContractClause[] = [
  {
    sentence: PREREQUISITE_RULES.noSharedState,
    check(subject) {
      const { interval } = subject.context;
      const heartbeats = generateJitteryHeartbeats(400, interval, 1);
      const otherHeartbeats = generateJitteryHeartbeats(400, interval * 3, 2);
      const expected = collectDetectorDeadlines(subject.create(), heartbeats);
      const alone = subject.create();
      const expectedLevels = heartbeats.map(({ at, seq, sentAt }) => {
        alone.heartbeat(at, seq, sentAt);
        return alone.suspicion?.(at + interval);
      });
      const detector = subject.create();
      const other = subject.create();
      heartbeats.forEach((heartbeat, i) => {
        const { at, seq, sentAt } = otherHeartbeats[i]!;
        other.heartbeat(at, seq, sentAt);
        const deadline = detector.heartbeat(heartbeat.at, heartbeat.seq, heartbeat.sentAt);
        other.suspicion?.(at + 1);
        const level = detector.suspicion?.(heartbeat.at + interval);
        if (deadline === expected[i] && Object.is(level, expectedLevels[i])) return;
        throw new BrokenClause(
          `after ${formatHeartbeat(heartbeat)}, the deadline is ${formatExactMs(expected[i]!)} and the level is ${expectedLevels[i]}, but they change to ${formatExactMs(deadline)} and ${level} when a second instance monitors another peer`,
          'Keep all state in the object that create() returns, not in module-level variables.',
        );
      });
    },
  },
  {
    sentence: 'starts without history when a peer restarts',
    presumes: [PREREQUISITE_RULES.noSharedState],
    check(subject) {
      const { interval } = subject.context;
      const first = collectDetectorDeadlines(subject.create(), generateRegularHeartbeats(20, interval));
      collectDetectorDeadlines(
        subject.create(),
        generateHeartbeatsWithOutage(30, OUTAGE_INTERVALS, 30, interval),
      );
      collectDetectorDeadlines(subject.create(), generateRegularHeartbeats(20, interval)).forEach(
        (deadline, i) => {
          if (deadline === first[i]) return;
          throw new BrokenClause(
            `a new instance returns ${formatExactMs(deadline)} after heartbeat ${i}, but the first instance returned ${formatExactMs(first[i]!)}`,
            'Return a new detector without any history from create(): flatline calls it again when a peer restarts.',
          );
        },
      );
    },
  },
  {
    sentence: 'tolerates duplicate and reordered heartbeats',
    presumes: [PREREQUISITE_RULES.finiteDeadlines, PREREQUISITE_RULES.trustsOnTime],
    check(subject) {
      const { interval } = subject.context;
      const detector = subject.create();
      const heartbeats = generateJitteryHeartbeats(300, interval);
      for (const [i, heartbeat] of heartbeats.entries()) {
        const older = heartbeats[i - 2];
        const arrivals = i % 11 === 0 && older ? [heartbeat, { ...older, at: heartbeat.at }] : [heartbeat];
        for (const { at, seq, sentAt } of i % 7 === 0 ? [...arrivals, heartbeat] : arrivals) {
          const deadline = detector.heartbeat(at, seq, sentAt);
          if (Number.isFinite(deadline)) continue;
          throw new BrokenClause(
            `after a duplicate or reordered heartbeat that follows ${formatHeartbeat(heartbeat)}, the deadline is ${deadline}`,
            'Handle gaps of 0 and repeated sequence numbers. flatline filters out such heartbeats, but an application may not.',
          );
        }
      }
      const last = heartbeats.at(-1)!;
      const probation = countProbationHeartbeats(subject);
      for (let i = 1; i <= probation + 200; i++) {
        const at = last.at + i * interval;
        const seq = last.seq + i;
        if (detector.heartbeat(at, seq, at - 1) > at || i < probation + 100) continue;
        throw new BrokenClause(
          `${i} heartbeats after the last duplicate, an on-time heartbeat still leaves the peer suspected`,
          'Do not let duplicate or reordered heartbeats change what the detector has learned.',
        );
      }
    },
  },
  {
    sentence: 'detects crashes as fast as before once it has forgotten an outage',
    presumes: [PREREQUISITE_RULES.finiteDeadlines, PREREQUISITE_RULES.trustsOnTime],
    check(subject) {
      const { interval } = subject.context;
      const after = subject.definition.memory?.(subject.params) ?? DEFAULT_MEMORY_HEARTBEATS;
      if (!(after >= 0)) {
        throw new BrokenClause(
          `memory() returns ${after}`,
          'Return a number of heartbeats from memory(), from 0 to Infinity.',
        );
      }
      // A detector that declares an infinite `memory` may never forget an outage, so this rule does not apply
      // to it.
      if (!Number.isFinite(after)) return;
      const settled = 100;
      const timeout = computeLastTimeout(
        subject,
        generateHeartbeatsWithOutage(settled, OUTAGE_INTERVALS, after + 10, interval),
      );
      const before = computeLastTimeout(
        subject,
        generateRegularHeartbeats(settled + OUTAGE_INTERVALS + after + 10, interval),
      );
      if (timeout <= 2 * before + 2 * interval) return;
      throw new BrokenClause(
        `after an outage of ${OUTAGE_INTERVALS} intervals and ${after} on-time heartbeats, detecting a crash takes ${formatDuration(timeout)}, compared with ${formatDuration(before)} without the outage`,
        'Ignore the gap caused by an outage, as akka and cassandra do, or set samples=skip-if-suspected. If the detector is meant to remember outages, return the number of heartbeats from `memory`.',
      );
    },
  },
  {
    sentence: PREREQUISITE_RULES.noDrift,
    presumes: [PREREQUISITE_RULES.finiteDeadlines],
    check: requireNoDrift,
  },
  {
    sentence: 'trusts a peer whose clock is 50 ppm too fast or too slow',
    presumes: [PREREQUISITE_RULES.trustsOnTime, PREREQUISITE_RULES.noDrift],
    check(subject) {
      const { interval } = subject.context;
      const probation = countProbationHeartbeats(subject);
      for (const rate of [1 - 5e-5, 1 + 5e-5]) {
        const check = new CallLimitedDetectorRun(subject);
        for (const heartbeat of generateRegularHeartbeats(SKEWED_HEARTBEATS, interval * rate)) {
          if (check.stopAtLimit(SKEWED_HEARTBEATS)) break;
          if (!(check.heartbeat(heartbeat.at, heartbeat.seq, heartbeat.sentAt) <= heartbeat.at)) continue;
          if (heartbeat.seq < probation) continue;
          throw new BrokenClause(
            `with a heartbeat every ${interval * rate} ms instead of ${interval} ms, ${formatHeartbeat(heartbeat)} leaves the peer suspected`,
            'Estimate the next arrival from recent heartbeats, not from the first one and the nominal interval.',
          );
        }
      }
    },
  },
];

function requireNoDrift(subject: DetectorUnderTest): void {
  const { interval } = subject.context;
  const pattern = generateJitteryHeartbeats(PATTERN_INTERVALS, interval).filter(
    ({ seq }) => seq < PATTERN_INTERVALS,
  );
  const repetitions = Math.max(2, Math.floor(subject.manyHeartbeats / pattern.length));
  // Periodic checks and random delays are disabled, because they do not repeat with the sequence and would vary
  // the timeout.
  const params = { ...subject.params, ...WITHOUT_CHANCE };
  const check = new CallLimitedDetectorRun(subject, params);
  const timeouts: Ms[] = [];
  for (let repetition = 0; repetition < repetitions; repetition++) {
    if (repetition >= MIN_SHORTENED_REPETITIONS && check.stopAtLimit(subject.manyHeartbeats)) break;
    const skipped = repetition * PATTERN_INTERVALS;
    const shift = skipped * interval;
    let timeout = 0;
    for (const { at, seq, sentAt } of pattern)
      timeout = check.heartbeat(at + shift, seq + skipped, sentAt + shift) - (at + shift);
    timeouts.push(timeout);
  }
  const early = Math.max(1, Math.floor(timeouts.length / 10));
  const first = timeouts[early]!;
  const last = timeouts.at(-1)!;
  // If the detector looks for silent peers periodically by itself, the timeout may vary by that period,
  // because flatline cannot disable it.
  const sweepPeriod = findPeriodicCheckInterval(subject);
  const sweepError = (PATTERN_INTERVALS * interval) % sweepPeriod === 0 ? 0 : sweepPeriod;
  const tolerance = DRIFT_TOLERANCE * Math.abs(first) + sweepError + DEADLINE_TOLERANCE_MS;
  const isLikeFirst = (timeout: Ms): boolean => Math.abs(timeout - first) <= tolerance;
  // A timeout that keeps returning to its first value follows a period of its own, such as that of time slots.
  const late = timeouts.slice(Math.floor(timeouts.length / 2));
  const isCycling = late.some((timeout, i) => i > 0 && isLikeFirst(timeout) && !isLikeFirst(late[i - 1]!));
  if (isLikeFirst(last) || isCycling) return;
  throw new BrokenClause(
    `with heartbeats that repeat the same pattern, the timeout is ${formatExactMs(first)} after ${(early + 1) * pattern.length} heartbeats, but ${formatExactMs(last)} after ${timeouts.length * pattern.length}`,
    'Look for state that is never updated or forgotten. A small drift comes from running sums that add and subtract samples, which RunningWindow avoids.',
  );
}

/** Returns the detector's timeout after the last of the heartbeats. */
function computeLastTimeout(subject: DetectorUnderTest, heartbeats: readonly HeartbeatArrival[]): Ms {
  return collectDetectorDeadlines(subject.create(), heartbeats).at(-1)! - heartbeats.at(-1)!.at;
}
