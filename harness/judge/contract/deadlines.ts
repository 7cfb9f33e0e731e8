/** The contract's clauses about the deadline that a detector returns after each heartbeat. */

import type { Ms } from '../../base/model/cluster.ts';
import { formatDurationSpaced } from '../../base/util/format-time.ts';
import {
  describeUnsuitableTimeout,
  findWrittenTime,
  getDetectionCeiling,
} from '../../candidates/traits/timeout.ts';
import type { HeartbeatArrival } from './clause.ts';
import {
  BrokenClause,
  type ContractClause,
  countProbationHeartbeats,
  type DetectorUnderTest,
  FatalContractViolation,
  formatExactMs,
  formatHeartbeat,
  PREREQUISITE_RULES,
} from './clause.ts';
import {
  collectDetectorDeadlines,
  generateCalmHeartbeats,
  generateHeartbeatsByNetworkCondition,
  generateJitteryHeartbeats,
  generateRegularHeartbeats,
  measureRecentTimeout,
} from './heartbeats.ts';
import { DEADLINE_TOLERANCE_MS, findPhasePreservingShift } from './sweep.ts';

const SHIFTED_HEARTBEATS = 500;
const CALM_HEARTBEATS = 100;
/** A judgement call: `bertier` and `rto` keep almost no margin by design, and miss a few. */
const MAX_OVERDUE_HEARTBEATS = 20;

export const deadlineClauses: readonly ContractClause[] = [
  {
    sentence: PREREQUISITE_RULES.finiteDeadlines,
    presumes: [PREREQUISITE_RULES.noTimers],
    check(subject) {
      requireAnyDeadline(subject);
      requireFiniteDeadlines(subject);
    },
  },
  {
    sentence: 'returns finite deadlines with every parameter value listed in its `grid`',
    presumes: [PREREQUISITE_RULES.finiteDeadlines],
    check(subject) {
      for (const [param, values] of Object.entries(subject.definition.grid(subject.context))) {
        for (const value of values ?? []) {
          const params = { ...subject.params, [param]: value };
          requireFiniteDeadlines(subject, params, `with ${param}=${String(value)}: `);
        }
      }
    },
  },
  {
    sentence: PREREQUISITE_RULES.trustsOnTime,
    check(subject) {
      const probation = countProbationHeartbeats(subject);
      const heartbeats = generateRegularHeartbeats(probation + 300, subject.context.interval);
      collectDetectorDeadlines(subject.create(), heartbeats).forEach((deadline, i) => {
        if (deadline > heartbeats[i]!.at || i < probation) return;
        throw new BrokenClause(
          `${formatHeartbeat(heartbeats[i]!)} is on time, but the deadline after it is ${formatExactMs(deadline)}, so the peer stays suspected`,
          'After an on-time heartbeat, return a deadline later than `at`.',
        );
      });
    },
    checkFit: requireRoomForNextHeartbeat,
  },
  {
    sentence: 'trusts a peer after a lost heartbeat if the next one is on time',
    presumes: [PREREQUISITE_RULES.trustsOnTime],
    check(subject) {
      const probation = countProbationHeartbeats(subject);
      const period = probation + 50;
      const heartbeats = generateRegularHeartbeats(12 * period, subject.context.interval).filter(
        ({ seq }) => seq % period !== period - 1,
      );
      collectDetectorDeadlines(subject.create(), heartbeats).forEach((deadline, i) => {
        if (deadline > heartbeats[i]!.at || heartbeats[i]!.seq % period < probation) return;
        throw new BrokenClause(
          `with one heartbeat in ${period} lost and all others on time, the deadline after ${formatHeartbeat(heartbeats[i]!)} is ${formatExactMs(deadline)}, so the peer stays suspected`,
          'Use `seq` instead of counting heartbeats: sequence numbers skip lost ones.',
        );
      });
    },
  },
  {
    sentence: 'moves the deadline forward with every heartbeat on time',
    presumes: [PREREQUISITE_RULES.finiteDeadlines],
    check(subject) {
      // A detector's initial estimate can affect its deadlines until its window has filled with real gaps, so
      // those first heartbeats are skipped.
      const memory = subject.definition.memory?.(subject.params) ?? 0;
      const settled = Math.max(100, Math.min(memory, 10_000));
      const heartbeats = generateRegularHeartbeats(settled + 200, subject.context.interval);
      // A random delay can move a deadline back by design.
      const detector = subject.create({ ...subject.params, randomDelay: undefined, keptDelay: undefined });
      const after = collectDetectorDeadlines(detector, heartbeats);
      const earlier = after.findIndex((deadline, i) => i > settled && deadline < after[i - 1]!);
      // With periodic checks, the deadline may stay the same for a few heartbeats, but it must advance
      // eventually.
      const stuck = after.at(-1)! <= after[settled]!;
      if (earlier < 0 && !stuck) return;
      const at = earlier < 0 ? after.length - 1 : earlier;
      throw new BrokenClause(
        `with regular heartbeats, ${formatHeartbeat(heartbeats[at]!)} moves the deadline from ${formatExactMs(after[at - 1]!)} to ${formatExactMs(after[at]!)}`,
        'After an on-time heartbeat, return a later deadline than before.',
      );
    },
  },
  {
    sentence: 'does not depend on the time at which a recording starts',
    presumes: [PREREQUISITE_RULES.noSharedState],
    check(subject) {
      const step = findPhasePreservingShift(subject);
      const heartbeats = generateJitteryHeartbeats(SHIFTED_HEARTBEATS, subject.context.interval);
      requireSameDeadlinesLater(subject, heartbeats, step * Math.ceil(2 ** 31 / step));
    },
    checkFit(subject) {
      // Whole milliseconds shift exactly. A rounding error could move a deadline to the next periodic check.
      const heartbeats = generateRegularHeartbeats(SHIFTED_HEARTBEATS, Math.ceil(subject.context.interval));
      // A 32-bit count of milliseconds overflows in the middle of these heartbeats.
      const lead = Math.round((SHIFTED_HEARTBEATS / 2) * subject.context.interval);
      const step = findPhasePreservingShift(subject);
      for (const overflow of [2 ** 31, 2 ** 32]) {
        const start = (overflow - lead) % step;
        requireSameDeadlinesLater(subject, shiftHeartbeats(heartbeats, start), overflow - lead - start);
      }
    },
  },
  {
    sentence: PREREQUISITE_RULES.suspectsInTime,
    presumes: [PREREQUISITE_RULES.finiteDeadlines],
    checkFit(subject) {
      const { interval } = subject.context;
      const timeout = measureRecentTimeout(subject.create(), generateRegularHeartbeats(1000, interval));
      const { definition, params } = subject;
      const defaults: Record<string, unknown> = Object(definition.params.safeParse({}).data);
      const written = findWrittenTime(
        definition,
        params,
        (name) => params[name] !== defaults[name],
        interval,
      );
      if (!(timeout > getDetectionCeiling(interval, written))) return;
      throw new BrokenClause(
        describeUnsuitableTimeout(timeout, interval, written)!,
        'Shorten the timeout, and check its unit: all times are in milliseconds.',
      );
    },
  },
];

function requireRoomForNextHeartbeat(subject: DetectorUnderTest): void {
  const { interval } = subject.context;
  const probation = countProbationHeartbeats(subject);
  const heartbeats = generateCalmHeartbeats(probation + CALM_HEARTBEATS + 1, interval);
  const deadlines = collectDetectorDeadlines(subject.create(), heartbeats);
  const overdue = heartbeats.slice(probation + 1).filter(({ at, seq }) => at > deadlines[seq - 1]!);
  if (overdue.length <= MAX_OVERDUE_HEARTBEATS) return;
  const example = overdue.at(-1)!;
  throw new BrokenClause(
    `with a heartbeat every ${formatDurationSpaced(interval)} and 1 ms of jitter, ${overdue.length} of ${CALM_HEARTBEATS} miss their deadline, such as ${formatHeartbeat(example)}, which was due by ${formatExactMs(deadlines[example.seq - 1]!)}`,
    'Make the timeout longer than the interval, with a margin for jitter.',
  );
}

function requireSameDeadlinesLater(
  subject: DetectorUnderTest,
  heartbeats: readonly HeartbeatArrival[],
  shift: Ms,
): void {
  const original = collectDetectorDeadlines(subject.create(), heartbeats);
  collectDetectorDeadlines(subject.create(), shiftHeartbeats(heartbeats, shift)).forEach((deadline, i) => {
    const error = deadline - shift - original[i]!;
    // Two infinite deadlines count as equal here, because another rule reports them.
    if (Math.abs(error) < DEADLINE_TOLERANCE_MS || (deadline === Infinity && original[i] === Infinity))
      return;
    throw new BrokenClause(
      `with all times ${shift} ms later, the deadline after ${formatHeartbeat(heartbeats[i]!)} is wrong by ${formatExactMs(error)}`,
      'Compute with time differences instead of absolute times, and avoid large sums, which lose precision.',
    );
  });
}

function shiftHeartbeats(heartbeats: readonly HeartbeatArrival[], shift: Ms): HeartbeatArrival[] {
  return heartbeats.map(({ at, seq, sentAt }) => ({ at: at + shift, seq, sentAt: sentAt + shift }));
}

function requireAnyDeadline({ create, context }: DetectorUnderTest): void {
  const hasDeadline = Object.values(generateHeartbeatsByNetworkCondition(context.interval)).some(
    (heartbeats) => {
      const detector = create();
      return heartbeats.some(({ at, seq, sentAt }) => detector.heartbeat(at, seq, sentAt) !== Infinity);
    },
  );
  if (hasDeadline) return;
  throw new FatalContractViolation(
    'the deadline is Infinity after every heartbeat, so a crash is never detected',
    'Measure silence with `at` and `now`, or with a clock that flatline supplies. If the detector has a level, check that it can reach the threshold.',
  );
}

function requireFiniteDeadlines(subject: DetectorUnderTest, params = subject.params, prefix = ''): void {
  for (const [network, heartbeats] of Object.entries(
    generateHeartbeatsByNetworkCondition(subject.context.interval),
  )) {
    const detector = subject.create(params);
    for (const heartbeat of heartbeats) {
      const deadline: unknown = detector.heartbeat(heartbeat.at, heartbeat.seq, heartbeat.sentAt);
      if (typeof deadline === 'number' && Number.isFinite(deadline)) continue;
      throw new BrokenClause(
        `${prefix}with ${network}, the deadline after ${formatHeartbeat(heartbeat)} is ${String(deadline)}`,
        deadline === Number.POSITIVE_INFINITY
          ? 'Return a finite deadline after every heartbeat, or a crash at that time is never detected. Use the nominal interval until the detector has measured enough gaps.'
          : 'Return a number of milliseconds. Check for division by 0, and for the square root of a variance that rounding made negative.',
      );
    }
  }
}
