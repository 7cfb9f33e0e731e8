/**
 * The contract's clauses about suspicion levels and detector families, which charts and `flatline tune` rely
 * on.
 */
import type { Detector } from '../../base/detector.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { formatDurationSpaced } from '../../base/util/format-time.ts';
import { DAY, HOUR, MINUTE } from '../../base/util/units.ts';
import { InfiniteLevelError } from '../../candidates/external/program-errors.ts';
import {
  BrokenClause,
  type ContractClause,
  type DetectorUnderTest,
  formatExactMs,
  formatHeartbeat,
  PREREQUISITE_RULES,
} from './clause.ts';
import {
  collectDetectorDeadlines,
  generateHeartbeatsWithOutage,
  generateJitteryHeartbeats,
  generateRegularHeartbeats,
} from './heartbeats.ts';

const LEVEL_TOLERANCE = 1e-6;
/**
 * The lengths of silence at which a faulty duration wraps around to 0, because it has only 16 bits or has
 * lost its larger units.
 */
const WRAPPING_SILENCES_MS: readonly Ms[] = [MINUTE, 2 ** 16, HOUR, DAY];

export const suspicionLevelClauses: readonly ContractClause[] = [
  {
    sentence: 'never lowers its suspicion level during silence',
    check(subject) {
      const { interval } = subject.context;
      const detector = subject.create();
      if (!detector.suspicion) return;
      for (const heartbeat of generateHeartbeatsWithOutage(60, 30, 30, interval)) {
        detector.heartbeat(heartbeat.at, heartbeat.seq, heartbeat.sentAt);
        let before = detector.suspicion(heartbeat.at);
        let since: Ms = heartbeat.at;
        for (let now = heartbeat.at; now < heartbeat.at + 20 * interval; now += interval / 4) {
          const level = detector.suspicion(now);
          if (!(level >= before)) {
            throw new BrokenClause(
              `in the silence after ${formatHeartbeat(heartbeat)}, the level is ${before} at ${formatExactMs(since)} and ${level} at ${formatExactMs(now)}`,
              'suspicion() must not decrease between heartbeats, and must never return NaN.',
            );
          }
          before = level;
          since = now;
        }
      }
      requireLastingSuspicion(subject);
    },
  },
  {
    sentence: 'reaches its threshold exactly at the deadline',
    check(subject) {
      const { definition, params, context } = subject;
      const detector = subject.create();
      if (!detector.suspicion || !definition.threshold) return;
      const threshold = definition.threshold(params, context);
      const slack = LEVEL_TOLERANCE * Math.max(1, Math.abs(threshold));
      for (const heartbeat of generateJitteryHeartbeats(300, context.interval)) {
        const deadline = detector.heartbeat(heartbeat.at, heartbeat.seq, heartbeat.sentAt);
        if (deadline <= heartbeat.at || deadline === Number.POSITIVE_INFINITY) continue;
        const atDeadline = detector.suspicion(deadline);
        const before = detector.suspicion(deadline - context.interval / 100);
        if (atDeadline >= threshold - slack && before <= threshold + slack) continue;
        throw new BrokenClause(
          `after ${formatHeartbeat(heartbeat)}, the deadline is ${formatExactMs(deadline)} and the threshold ${threshold}, but the level is ${before} shortly before the deadline and ${atDeadline} at the deadline`,
          'Return the time at which suspicion() first reaches the threshold as the deadline.',
        );
      }
    },
  },
  {
    sentence:
      'if it defines `family`: the deadline is centre + margin · spread, and `family.param` changes only the margin',
    check(subject) {
      const { definition, params, context } = subject;
      const { family } = definition;
      if (!family) return;
      const values = [params[family.param], ...(definition.grid(context)[family.param] ?? [])];
      const reference = family.create(params, context);
      const settings = values.map((value) => {
        const withValue = { ...params, [family.param]: value };
        return {
          value,
          margin: family.margin(withValue, context),
          state: family.create(withValue, context),
          detector: subject.create(withValue),
        };
      });
      for (const heartbeat of generateJitteryHeartbeats(400, context.interval)) {
        const { at, seq, sentAt } = heartbeat;
        reference.heartbeat(at, seq, sentAt);
        for (const { value, margin, state, detector } of settings) {
          state.heartbeat(at, seq, sentAt);
          const deadline = detector.heartbeat(at, seq, sentAt);
          const expected = state.centre + margin * state.spread;
          const when = `after ${formatHeartbeat(heartbeat)}, with ${family.param}=${String(value)}`;
          if (deadline !== expected) {
            throw new BrokenClause(
              `${when}, the detector returns ${formatExactMs(deadline)}, but its family gives ${formatExactMs(expected)}`,
              'Remove create(), so that defineDetector() derives it from the family.',
            );
          }
          const { centre, spread } = state;
          if (centre !== reference.centre || spread !== reference.spread || !(spread >= 0)) {
            throw new BrokenClause(
              `${when}, centre and spread are ${centre} and ${spread}; with ${family.param}=${String(params[family.param])}, they are ${reference.centre} and ${reference.spread}`,
              `Compute centre and spread without ${family.param}, because \`flatline tune\` computes them once for all margins. The spread must not be negative.`,
            );
          }
        }
      }
    },
  },
  {
    sentence:
      'if it defines `family`: raising the parameter named in `family.param` never makes it suspect earlier',
    check({ definition, params, context }) {
      const { family } = definition;
      const grid = family && definition.grid(context)[family.param];
      if (!family || !grid) return;
      const values = grid.filter((value) => typeof value === 'number').sort((a, b) => a - b);
      const margins = values.map((value) => family.margin({ ...params, [family.param]: value }, context));
      const lower = margins.findIndex((margin, i) => i > 0 && margin < margins[i - 1]!);
      if (lower < 0) return;
      throw new BrokenClause(
        `the margin is ${margins[lower - 1]} with ${family.param}=${values[lower - 1]}, but only ${margins[lower]} with ${family.param}=${values[lower]}`,
        `Return a higher margin for a higher ${family.param}.`,
      );
    },
  },
  {
    sentence: 'suspects a peer that stops after its first heartbeat',
    presumes: [PREREQUISITE_RULES.finiteDeadlines, PREREQUISITE_RULES.suspectsInTime],
    check(subject) {
      const [heartbeat] = generateRegularHeartbeats(1, subject.context.interval);
      const { at, seq, sentAt } = heartbeat!;
      const deadline = subject.create().heartbeat(at, seq, sentAt);
      if (deadline < at + Math.max(DAY, 1e5 * subject.context.interval)) return;
      throw new BrokenClause(
        `after a single heartbeat, the deadline is ${formatExactMs(deadline)}`,
        'Use the nominal interval until the detector has measured a gap. create() receives it as `context.interval`.',
      );
    },
  },
];

/**
 * Throws if the suspicion level falls during a very long silence. It may fall as long as it stays at or above
 * the threshold.
 */
function requireLastingSuspicion({ definition, params, context, create }: DetectorUnderTest): void {
  const detector = create();
  const heartbeats = generateJitteryHeartbeats(100, context.interval);
  const deadline = collectDetectorDeadlines(detector, heartbeats).at(-1)!;
  const last = heartbeats.at(-1)!;
  // If no threshold is declared, the level at the deadline stands for it.
  const threshold =
    definition.threshold?.(params, context) ?? readLevel(detector, Math.min(deadline, last.at + DAY));
  let before = { silence: 0, level: readLevel(detector, last.at) };
  for (const silence of WRAPPING_SILENCES_MS.flatMap((wrap) => [0.95 * wrap, wrap + 1])) {
    const level = readLevel(detector, last.at + silence);
    const least = Math.min(before.level, threshold);
    if (!(level >= least || least - level <= LEVEL_TOLERANCE * Math.max(1, Math.abs(level)))) {
      throw new BrokenClause(
        `after ${formatHeartbeat(last)}, the level is ${before.level} after ${formatDurationSpaced(before.silence)} of silence, but ${level} after ${formatExactMs(silence)}`,
        'A dead peer must stay suspected. Use the whole length of the silence, such as total_seconds() instead of seconds in Python, and a type that can hold it.',
      );
    }
    before = { silence, level };
  }
}

/** Returns a detector's suspicion level. An external program's infinite level is returned, and not thrown. */
function readLevel(detector: Detector, now: Ms): number {
  try {
    return detector.suspicion!(now);
  } catch (error) {
    if (error instanceof Error && error.cause instanceof InfiniteLevelError) return Infinity;
    throw error;
  }
}
