import { expect, test } from 'vitest';
import { buildReliabilityNotes } from '../../../../reports/findings/trust.ts';
import { scoreSimulatedScenario } from '../../../dev/testing/score-simulated.ts';

test('only a count of misses that expires on an arrival gets a warning, and its advice works', async () => {
  const result = await scoreSimulatedScenario({
    heartbeat: { interval: '10s' },
    duration: '10h',
    background: [
      { fault: 'loss', rate: '20%' },
      { fault: 'latency', delay: '40ms', jitter: '10ms' },
    ],
    detectors: [
      'missed:misses=3',
      'missed:misses=3,grace=5s',
      'missed:misses=3,mode=slot',
      'missed:misses=3,period=12s',
      'missed:misses=3,minTimeout=35s',
      'missed:misses=20',
    ],
  });

  const { rows, warnings } = result;
  expect(warnings.filter(({ id }) => id === 'missed-on-arrival')).toMatchObject([
    { candidate: rows[0].label, advice: expect.stringContaining('grace=5s') },
  ]);
  // The row is over the budget, which hides most warnings.
  expect(buildReliabilityNotes({ scenarios: [result] }).join()).toContain('grace=5s');
  // Half of the runs of exactly two losses trip it too: (0.5 · 0.8 + 0.2) / 0.2 = 3.
  expect(rows[0].figures.falsePositives / rows[1].figures.falsePositives).toBeCloseTo(3, 0);
});
