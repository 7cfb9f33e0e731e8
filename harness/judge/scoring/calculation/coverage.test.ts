import { expect, test } from 'vitest';
import type { Scenario } from '../../../base/model/scenario.ts';
import { faults } from '../../../catalogue/faults/index.ts';
import { planFleet } from '../../../dev/testing/fleets.ts';
import type { ScenarioFlags } from '../../../run/scenario/from-flags/build.ts';
import { prepareRateCalculation } from './coverage.ts';

const COVERED = ['loss', 'burst-loss', 'latency', 'reorder', 'pause', 'stall'];
const paused = await planFleet({ fault: ['loss:1%', 'pause:for=2s,every=1h'] });

function findCoverageWith(changes: Partial<Scenario>): ReturnType<typeof prepareRateCalculation> {
  return prepareRateCalculation(
    { ...paused, scenario: { ...paused.scenario, ...changes } },
    paused.candidates[0]!,
  );
}

test('covers a fixed timeout and a model that is one, but only in a simulation', async () => {
  expect(findCoverageWith({})).toMatchObject({ kind: 'covered', timeout: 105_000 });
  const model = await planFleet({ detector: ['system:kafka'], interval: [3000] });
  expect(prepareRateCalculation(model, model.candidates[0]!)).toMatchObject({ timeout: 45_000 });
  expect(prepareRateCalculation({ ...model, cluster: 'live' }, model.candidates[0]!).kind).toBe('uncovered');
});

test.each([...Object.keys(faults).filter((name) => !COVERED.includes(name)), 'a-new-fault', './loss.ts'])(
  'does not cover the fault %s',
  (fault) => {
    const background = [{ fault, at: 0, node: 'all' }];
    expect(findCoverageWith({ background })).toEqual({ kind: 'uncovered', subject: `the fault ${fault}` });
  },
);

test.each<ScenarioFlags>([
  { fault: ['loss:5%,for=1m,every=1h'] },
  { fault: ['loss:5%,at=1h'] },
  { fault: ['loss:5%,from=n1'] },
  { fault: ['loss:100%'] },
  { fault: ['loss:45%'], transport: 'stream' },
  { fault: ['burst-loss:good=1h,bad=1m'], transport: 'stream' },
  { fault: ['burst-loss:good=1h,bad=1m', 'burst-loss:good=2h,bad=1s'] },
  { fault: ['crash:for=10m,every=2h'] },
  { fault: ['pause:for=2s,every=1h,node=observer'] },
  { fault: ['pause:for=2s,every=1h,node=n1'] },
  { fault: ['pause:for=2s,every=1h,times=2'] },
  { fault: ['pause:for=2s,every=1m'] },
  { fault: ['pause:for=2s,every.mean=4m'] },
  { fault: ['pause:for.mean=2s,every=1h'] },
  { fault: ['pause:for=2s,every=1h', 'stall:for=2s,every=1h'] },
  { detector: ['phi'] },
  { detector: ['fixed:timeout=105s,check=10s'] },
  { detector: ['system:kubernetes:scale=1'] },
])('does not cover %j', async (flags) => {
  const planned = await planFleet({ ...flags, nodes: 2 });
  expect(prepareRateCalculation(planned, planned.candidates[0]!).kind).toBe('uncovered');
});

test.each<Partial<Scenario>>([
  { replaysTrace: true },
  { chaos: {} },
  { topology: { shape: 'all-to-all', nodes: 3 } },
  { truth: { paused: 'suspect', partitioned: 'trust' } },
  { simulated: { delay: '1ms', lag: '0ms', restart: '0ms' } },
  { background: [{ fault: 'pause', node: 'senders', at: 0, for: 2000, every: 3_600_000 }] },
])('does not cover a scenario with pauses and %j', (changes) => {
  expect(findCoverageWith(changes).kind).toBe('uncovered');
});
