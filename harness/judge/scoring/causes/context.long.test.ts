import { expect, test } from 'vitest';
import { scoreSimulatedScenario } from '../../../dev/testing/score-simulated.ts';

test('the cause of a flood of false positives comes from the first trials, and says so', async () => {
  const { checks, rows } = await scoreSimulatedScenario({
    heartbeat: { interval: '100ms' },
    topology: { shape: 'star', senders: 3 },
    trials: 3,
    duration: '30m',
    detectors: ['fixed:timeout=50ms'],
    thresholds: { false_positives: '<= 0' },
  });
  const total = rows[0].figures.falsePositives;
  const [, kept] = /of the first (\d+) false positives occurred because the timeout/.exec(
    JSON.stringify(checks),
  );
  expect(total).toBeGreaterThan(150_000);
  expect(kept / total).toBeCloseTo(2 / 3, 2);
});
