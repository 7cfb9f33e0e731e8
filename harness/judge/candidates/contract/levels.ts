/**
 * The contract's clauses about suspicion levels and detector families, which charts and `flatline tune` rely
 * on.
 */
import type { Ms } from '../../../base/model/cluster.ts';
import { DAY } from '../../../base/util/units.ts';
import { BrokenClause, type ContractClause, formatExactMs, formatHeartbeat } from './clause.ts';
import {
  generateHeartbeatsWithOutage,
  generateJitteryHeartbeats,
  generateRegularHeartbeats,
} from './heartbeats.ts';

const LEVEL_TOLERANCE = 1e-6;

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
