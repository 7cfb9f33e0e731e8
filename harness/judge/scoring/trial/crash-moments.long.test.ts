import { expect, test } from 'vitest';
import { parseDetectorInputs } from '../../../candidates/loading/resolve.ts';
import { scoreSimulatedScenario } from '../../../dev/testing/score-simulated.ts';
import type { ScenarioInput } from '../../../run/scenario/schema.ts';

const SOMETIMES = { for: '2s', every: '20s', staggered: true } as const;

/** Thirty senders crash together, in each of twelve trials. */
function score(background: ScenarioInput['background']) {
  return scoreSimulatedScenario(
    {
      heartbeat: { interval: '1s' },
      topology: { shape: 'star', senders: 30 },
      warmup: '5s',
      trials: 12,
      assumeCrashes: false,
      background,
      phases: [{ name: 'a', for: '30s', faults: [{ fault: 'crash', node: 'senders', at: '20s' }] }],
      thresholds: { detection_time: 'p(99) < 10s' },
    },
    { detectors: parseDetectorInputs(['fixed:2.5s'], '.') },
  );
}

test.each([
  ['a partition', { fault: 'partition', kind: 'hold', ...SOMETIMES }],
  ['a periodic delay of all links', { fault: 'latency', delay: '1s', for: '2s', every: '10s' }],
  ['a paused observer', { fault: 'pause', node: 'observer', ...SOMETIMES }],
])('crashes that share a moment are one sample of %s', async (_, fault) => {
  const { rows, checks, trials } = await score([fault]);
  expect(rows[0]!.metrics['detection_time_mean']).toMatchObject({ n: 12, views: 360 });
  expect(checks[0]!.verdict).toBe('inconclusive');
  expect(trials.moments).toEqual(Array(12).fill(Array(30).fill(0)));
});

test.each([
  ['independent losses', { fault: 'loss', rate: '5%' }],
  ['the bursts of each link', { fault: 'burst-loss', good: '10s', bad: '1s' }],
  ['the pauses of each sender', { fault: 'pause', node: 'senders', ...SOMETIMES }],
])('each crash is a sample of %s', async (_, fault) => {
  const { rows, checks } = await score([fault]);
  expect(rows[0]!.metrics['detection_time_mean']!.n).toBe(360);
  expect(checks[0]!.verdict).toBe('pass');
});

test('the mean’s interval allows for a hold that no crash met', async () => {
  const { rows } = await score([{ fault: 'partition', kind: 'hold', for: '12s', every: { mean: '100h' } }]);
  // One more of twelve samples may be 12 s slower than the slowest, of 2.5 s.
  expect(rows[0]!.metrics['detection_time_mean']).toMatchObject({
    value: expect.closeTo(2000, -2),
    high: expect.closeTo(3050, -2),
  });
});
