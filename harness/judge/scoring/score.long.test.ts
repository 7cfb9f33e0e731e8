import { expect, test } from 'vitest';
import type { PooledResult } from '../../base/result.ts';
import { REPEATED_CRASHES_SCENARIO, scoreScriptedTrials } from '../../dev/testing/trials.ts';
import { poolScenarios } from './aggregation/pool.ts';

test('detection times of a fixed timeout are spread over one heartbeat interval', async () => {
  const { result } = await scoreScriptedTrials(REPEATED_CRASHES_SCENARIO);
  const row = result.rows.find(({ label }) => label === 'fixed timeout=300ms')!;
  expect(row.crashes).toBe(24);
  // The timeout is 300 ms, heartbeats take 1 ms, and crashes come 50 ms after the last heartbeat on average.
  // The mean detection time is 300 + 1 − 50 ms.
  expect(row.metrics['detection_time_mean']!.value).toBeCloseTo(251, -0.5);
  expect(row.metrics['detection_time_p50']).toMatchObject({ n: 24 });
  expect(row.detection.at(-1)!.detected).toBeCloseTo(1, 9);
  expect(row.metrics).toMatchObject({
    missed: { value: 0 },
    false_positives: { value: 0 },
    query_accuracy: { value: 1 },
    already_suspected: { value: 0 },
  });
});

test('a run without problems is valid, has no warnings, and has figures for each phase', async () => {
  const { result } = await scoreScriptedTrials(REPEATED_CRASHES_SCENARIO);
  expect(result).toMatchObject({ state: 'complete', invalid: [], trialCount: { planned: 2, completed: 2 } });
  expect(result.warnings).toEqual([]);
  const { phases } = result.rows[0]!;
  expect(phases.map(({ phase, metrics }) => [phase, metrics['detection_time_p50']!.n])).toEqual([
    ['calm', undefined],
    ['crashes', 24],
  ]);
});

test('counts false positives by cause', async () => {
  const { result } = await scoreScriptedTrials(
    {
      warmup: '3s',
      phases: [
        {
          name: 'a',
          for: '20s',
          faults: [
            { fault: 'pause', node: 'n1', at: '2s', for: '1s' },
            { fault: 'pause', node: 'observer', at: '6s', for: '1s' },
            { fault: 'partition', kind: 'drop', from: 'n2', to: 'observer', at: '10s', for: '1s' },
          ],
        },
      ],
    },
    {
      network: (link, at, seq) => {
        if (link.from === 'n2' && at >= 13_000 && at < 14_000) return undefined;
        // The observer is paused from 9 to 10 s, and receives all waiting heartbeats when it resumes.
        if (at >= 9000 && at < 10_000) return 10_000 + (at - 9000) / 1000;
        return link.from === 'n3' && seq === 200 ? undefined : at + 1;
      },
    },
  );
  const row = result.rows.find(({ label }) => label === 'fixed timeout=150ms')!;
  expect(row.metrics).toMatchObject({
    false_positives: { value: 6 },
    false_positives_clean: { value: 1 },
    false_positives_stall: { value: 4 },
    false_positives_healthy: { value: 3 },
    false_positives_partition: { value: 1 },
  });
});

test('does not count false positives that the truth policy allows', async () => {
  const { result } = await scoreScriptedTrials(
    {
      truth: { partitioned: 'suspect' },
      warmup: '3s',
      phases: [
        {
          name: 'a',
          for: '10s',
          faults: [{ fault: 'partition', from: 'n1', to: 'observer', at: '2s', for: '2s' }],
        },
      ],
    },
    { network: (link, at) => (link.from === 'n1' && at >= 5000 && at < 7000 ? undefined : at + 1) },
  );
  const { metrics } = result.rows[0]!;
  expect(metrics).toMatchObject({
    false_positives: { value: 0 },
    false_positives_partition: { value: 0 },
    excused_suspicions: { value: 1 },
    query_accuracy: { value: 1 },
    unreachable_time_p50: { n: 1 },
  });
  expect(metrics['retrust_time_p50']!.value).toBeLessThan(110);
});

test('does not warn of a short warm-up for detectors that check periodically', async () => {
  const detectors = [{ use: 'fixed', with: { timeout: '150ms', check: '333ms' }, grid: {} }];
  const calm = { warmup: '3s', phases: [{ name: 'a', for: '5s' }] };
  const { result } = await scoreScriptedTrials(calm, { detectors });
  expect(result.warnings.map(({ id }) => id)).not.toContain('short-warmup');
});

test('warns if a detector suspects live peers all the time', async () => {
  // This detector allows no delay at all, so every heartbeat arrives too late.
  const detectors = [{ use: 'nfd-u', with: { alpha: '0ms' }, grid: {} }];
  const { result } = await scoreScriptedTrials(
    { warmup: '3s', phases: [{ name: 'a', for: '10s' }] },
    { network: (_, at) => at + 150, detectors },
  );
  const [row] = result.rows;
  // Each of the three links has one suspicion that never ends.
  expect(row!.metrics).toMatchObject({ false_positives: { value: 3 }, query_accuracy: { value: 0 } });
  // A built-in detector has no bug to look for.
  expect(result.warnings.find(({ id }) => id === 'never-trusted')!.advice).not.toContain('detectors check');
});

test('observed time is the sum over all pairs', async () => {
  const { result } = await scoreScriptedTrials({ warmup: '3s', phases: [{ name: 'a', for: '30s' }] });
  expect(result.rows[0]!.metrics['observed_time']!.value).toBeCloseTo((3 * 30) / 3600, 6);
});

test('a failed trial makes the scenario invalid', async () => {
  const { result } = await scoreScriptedTrials(
    { phases: [{ name: 'a', for: '5s' }] },
    { end: { how: 'failed', end: 3000, failure: 'node n1 ended by itself (exit code 1)' } },
  );
  expect(result).toMatchObject({
    state: 'failed',
    invalid: ['trial 1 failed: node n1 ended by itself (exit code 1)'],
  });
});

test('a fault that was not delivered makes the scenario invalid', async () => {
  const { result } = await scoreScriptedTrials({
    phases: [{ name: 'a', for: '20s', faults: [{ fault: 'loss', rate: '50%' }] }],
  });
  expect(result.invalid[0]).toMatch(
    /^a fault had the wrong effect on all links in phase "a": loss: 0 of \d+ heartbeats lost/,
  );
});

test('reports which detector threw an error, and the error', async () => {
  const failure = {
    candidate: 'akka minStd=10ms firstEstimate=100ms pause=0ms',
    node: 'observer',
    peer: 'n1',
    message: 'oops',
  };
  const { result } = await scoreScriptedTrials(
    { phases: [{ name: 'a', for: '5s' }] },
    { end: { detectorFailures: [failure] } },
  );
  expect(result.rows.filter(({ error }) => error === 'oops').map(({ detector }) => detector)).toEqual([
    'akka',
  ]);
  expect(result.warnings.map(({ message }) => message).join()).toContain(
    'threw an error on observer while monitoring n1: oops',
  );
});

test('pools scenarios of the same interval by adding counts and observed time', async () => {
  const one = await scoreScriptedTrials(REPEATED_CRASHES_SCENARIO, { name: 'one' });
  const two = await scoreScriptedTrials(
    { warmup: '3s', phases: [{ name: 'a', for: '30s' }] },
    { name: 'two' },
  );
  const other = await scoreScriptedTrials(
    { heartbeat: { interval: '200ms' }, phases: [{ name: 'a', for: '9s' }] },
    { name: 'other' },
  );
  const [pooled] = poolScenarios([one, two, other]) as [PooledResult];
  expect(pooled.scenarios).toEqual(['one', 'two']);
  const bound = (rows: readonly { metrics: Readonly<Record<string, { high?: number | null }>> }[]): number =>
    1 / rows[0]!.metrics['false_positive_rate']!.high!;
  expect(bound(pooled.rows)).toBeCloseTo(bound(one.result.rows) + bound(two.result.rows), 9);
  expect(poolScenarios([one])).toEqual([]);
});
