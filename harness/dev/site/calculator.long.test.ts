import { expect, test } from 'vitest';
import {
  calculateRuleOfThumbTimeout,
  type TimeoutCalculatorInput,
} from '../../../docs/learn/lab/choose-a-timeout.ts';
import { planLabTrial, type ScenarioInput, scoreLabDetector, simulateLabTrial } from '../../run/lab.ts';

const FASTEST = 20;

/**
 * Simulates a network that loses 30% of the heartbeats, and whose latency varies uniformly by `spread` ms.
 */
const simulate = ({ interval, spread }: TimeoutCalculatorInput) =>
  simulateLabTrial(
    planLabTrial('calculator', {
      topology: { shape: 'star', senders: 1 },
      heartbeat: { interval: `${interval}ms` },
      background: [
        {
          fault: 'latency',
          delay: `${FASTEST + spread / 2}ms`,
          ...(spread > 0 && { jitter: `${spread / 2}ms` }),
        },
        { fault: 'loss', rate: '30%' },
      ],
      phases: [
        { name: 'alive', for: `${10_000 * interval}ms` },
        {
          name: 'crashes',
          for: `${4000 * interval}ms`,
          faults: [
            {
              fault: 'crash',
              node: 'n1',
              at: `${20 * interval}ms`,
              every: `${40 * interval}ms`,
              for: `${15 * interval}ms`,
            },
          ],
        },
      ],
    } as ScenarioInput),
  );

test.each([
  { interval: 1000, spread: 400, losses: 2 },
  { interval: 1000, spread: 0, losses: 0 },
  { interval: 100, spread: 60, losses: 3 },
  { interval: 5000, spread: 4000, losses: 1 },
  { interval: 500, spread: 1200, losses: 1 },
])('the simulator keeps the promises of the calculator: %o', async (given) => {
  const { interval, spread, losses } = given;
  const labTrial = await simulate(given);
  const { at, seq } = labTrial.pairs[0]!.fresh;
  const gaps = Array.from(at.slice(1), (until, i) => ({
    from: at[i]!,
    until,
    lost: seq[i + 1]! - seq[i]! - 1,
  })).filter(({ until }) => until < 10_000 * interval);
  /** Returns how many heartbeats were missing at each false positive. */
  const lostAtAlarms = (timeout: number): number[] =>
    scoreLabDetector(labTrial, 'fixed', { timeout: `${timeout}ms` }).suspected.flatMap(
      ({ from }) => gaps.find((gap) => gap.from < from && from <= gap.until)?.lost ?? [],
    );

  const timeout = calculateRuleOfThumbTimeout(given);
  expect(gaps.filter(({ lost }) => lost === losses).length).toBeGreaterThan(100);
  // The timeout tolerates the requested number of losses, and no more.
  expect(Math.min(...lostAtAlarms(timeout))).toBe(losses + 1);
  // Without the allowance for varying latency, the timeout tolerates fewer losses than requested.
  if (spread > 0) expect(Math.min(...lostAtAlarms(timeout - spread))).toBeLessThanOrEqual(losses);

  const { slowest, unnoticed } = scoreLabDetector(labTrial, 'fixed', { timeout: `${timeout}ms` });
  expect(unnoticed).toBe(0);
  expect(slowest).toBeLessThanOrEqual(timeout + FASTEST + spread + 1);
  expect(slowest).toBeGreaterThan(timeout - interval / 2);
});
