import { expect, test } from 'vitest';
import { REPEATED_CRASHES_SCENARIO, scoreScriptedTrials } from '../../dev/testing/trials.ts';

test('counts a crash once, however many observers notice it', async () => {
  const { result } = await scoreScriptedTrials({
    topology: { shape: 'all-to-all', nodes: 4 },
    phases: [{ name: 'a', for: '10s', faults: [{ fault: 'crash', node: 'n4', at: '5s' }] }],
  });
  const [row] = result.rows;
  expect(row).toMatchObject({ crashes: 1, views: 3 });
  expect(row!.metrics).toMatchObject({
    detection_time_p50: { n: 1, views: 3, low: null, high: null },
    detection_time_mean: { n: 1, low: null, high: null },
    already_suspected: { n: 1, views: 3 },
  });
  // The three observers saw the same crash, so the confidence interval is as wide as for a single
  // observation.
  expect(row!.metrics['already_suspected']!.high).toBeGreaterThan(0.7);
});

test('counts a partition once, however many links it cuts', async () => {
  const { result } = await scoreScriptedTrials(
    {
      phases: [
        {
          name: 'a',
          for: '10s',
          faults: [{ fault: 'partition', from: 'senders', to: 'observer', at: '2s', for: '2s' }],
        },
      ],
    },
    { network: (_, at) => (at >= 3000 && at < 5000 ? undefined : at + 1) },
  );
  expect(result.rows[0]!.metrics).toMatchObject({
    unreachable_time_p50: { n: 1, views: 3, high: null },
    retrust_time_p50: { n: 1, views: 3, high: null },
  });
});

test('discards crashes whose time is not known precisely, and warns about them', async () => {
  let kills = 0;
  const { result } = await scoreScriptedTrials(REPEATED_CRASHES_SCENARIO, {
    began: ({ from }) => (kills++ % 4 === 0 ? [from, from + 40] : [from, from + 4]),
  });
  expect(result.rows[0]!).toMatchObject({
    crashes: 18,
    metrics: { crashes_discarded: { value: 6, n: 24 }, crashes_unobserved: { value: 0 } },
  });
  expect(result.metrics).toMatchObject({
    fault_lateness_p50: { value: 4, n: 24 },
    fault_lateness_p90: { value: 40 },
  });
  expect(result.warnings.map(({ id }) => id)).toEqual(['late-crashes', 'discarded-crashes']);
});

test('warns that detection time was not measured if every crash is discarded', async () => {
  const { result } = await scoreScriptedTrials(REPEATED_CRASHES_SCENARIO, {
    began: ({ from }) => [from, from + 40],
  });
  expect(result.rows[0]!.figures).toMatchObject({ crashes: 0, unnoticed: 0 });
  const warning = result.warnings.find(({ id }) => id === 'discarded-crashes');
  expect(warning!.message).toMatch(/^24 of 24 crashes .* detection time was not measured$/);
});

test('counts planned crashes that did not happen or that no observer could notice', async () => {
  const unheard = await scoreScriptedTrials(REPEATED_CRASHES_SCENARIO, {
    // No heartbeat from n1 arrives after its first crash.
    network: (link, at) => (link.from === 'n1' && at > 15_000 ? undefined : at + 1),
  });
  expect(unheard.result.rows[0]!).toMatchObject({
    crashes: 18,
    metrics: { crashes_unobserved: { value: 6, n: 24 } },
  });
});

test('crashes after the end of a trial that was stopped are not missed', async () => {
  const cut = await scoreScriptedTrials(REPEATED_CRASHES_SCENARIO, {
    end: { how: 'interrupted', end: 20_000 },
  });
  const { crashes: completed, metrics } = cut.result.rows[0]!;
  expect(completed).toBeLessThan(24);
  expect(metrics['crashes_unobserved']).toMatchObject({ value: 0, n: completed });
});
