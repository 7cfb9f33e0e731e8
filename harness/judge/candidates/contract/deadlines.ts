/** The contract's clauses about the deadline that a detector returns after each heartbeat. */
import {
  BrokenClause,
  type ContractClause,
  type DetectorUnderTest,
  formatExactMs,
  formatHeartbeat,
} from './clause.ts';
import {
  collectDetectorDeadlines,
  generateHeartbeatsByNetworkCondition,
  generateJitteryHeartbeats,
  generateRegularHeartbeats,
} from './heartbeats.ts';

export const deadlineClauses: readonly ContractClause[] = [
  {
    sentence: 'returns a finite deadline after every heartbeat',
    check: (subject) => requireFiniteDeadlines(subject),
  },
  {
    sentence: 'returns finite deadlines with every parameter value listed in its `grid`',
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
    sentence: 'trusts a peer while its heartbeats are on time',
    check(subject) {
      const heartbeats = generateRegularHeartbeats(300, subject.context.interval);
      collectDetectorDeadlines(subject.create(), heartbeats).forEach((deadline, i) => {
        if (deadline > heartbeats[i]!.at) return;
        throw new BrokenClause(
          `${formatHeartbeat(heartbeats[i]!)} is on time, but the deadline after it is ${formatExactMs(deadline)}, so the peer stays suspected`,
          'After an on-time heartbeat, return a deadline later than `at`.',
        );
      });
    },
  },
  {
    sentence: 'trusts a peer after a lost heartbeat if the next one is on time',
    check(subject) {
      const heartbeats = generateRegularHeartbeats(600, subject.context.interval).filter(
        ({ seq }) => seq % 50 !== 49,
      );
      collectDetectorDeadlines(subject.create(), heartbeats).forEach((deadline, i) => {
        if (deadline > heartbeats[i]!.at) return;
        throw new BrokenClause(
          `with one heartbeat in 50 lost and all others on time, the deadline after ${formatHeartbeat(heartbeats[i]!)} is ${formatExactMs(deadline)}, so the peer stays suspected`,
          'Use `seq` instead of counting heartbeats: sequence numbers skip lost ones.',
        );
      });
    },
  },
  {
    sentence: 'moves the deadline forward with every heartbeat on time',
    check(subject) {
      // A detector's initial estimate can affect its deadlines until its window has filled with real gaps, so
      // those first heartbeats are skipped.
      const memory = subject.definition.memory?.(subject.params) ?? 0;
      const settled = Math.max(100, Math.min(memory, 10_000));
      const heartbeats = generateRegularHeartbeats(settled + 200, subject.context.interval);
      const after = collectDetectorDeadlines(subject.create(), heartbeats);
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
    check(subject) {
      const shift = 2 ** 31;
      const heartbeats = generateJitteryHeartbeats(500, subject.context.interval);
      const original = collectDetectorDeadlines(subject.create(), heartbeats);
      const shifted = heartbeats.map(({ at, seq, sentAt }) => ({
        at: at + shift,
        seq,
        sentAt: sentAt + shift,
      }));
      collectDetectorDeadlines(subject.create(), shifted).forEach((deadline, i) => {
        const error = deadline - shift - original[i]!;
        if (Math.abs(error) < 0.01) return;
        throw new BrokenClause(
          `with all times ${shift} ms later, the deadline after ${formatHeartbeat(heartbeats[i]!)} is wrong by ${formatExactMs(error)}`,
          'Compute with time differences instead of absolute times, and avoid large sums, which lose precision.',
        );
      });
    },
  },
];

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
          ? 'Return a finite deadline after every heartbeat, including the first. Otherwise a crash is never detected.'
          : 'Return a number of milliseconds. Check for division by 0, and for the square root of a variance that rounding made negative.',
      );
    }
  }
}
