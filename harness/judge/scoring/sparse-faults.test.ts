import { expect, test } from 'vitest';
import { CAPABILITIES_BY_CLUSTER } from '../../run/cluster/capabilities.ts';
import { buildScenarioFromFlags } from '../../run/scenario/from-flags/build.ts';
import { loadScenario } from '../../run/scenario/load.ts';
import { parseDetectorInputs } from '../candidates/resolve.ts';
import { warnOfSparseFaults } from './sparse-faults.ts';

async function planPauses(schedule, interval) {
  const flags = { nodes: 1, interval: [interval], fault: [`pause:${schedule}`] };
  const given = await buildScenarioFromFlags(flags, 'simulated');
  const detectors = parseDetectorInputs(['fixed'], '.');
  return loadScenario(given, CAPABILITIES_BY_CLUSTER.simulated, { detectors });
}

test.each([
  ['for=500ms,every.mean=4s', 5000, 10.8],
  ['for=1s,every.mean=10s', 5000, 14.3],
  ['for.mean=500ms,every=4s', 5000, 10.5],
  ['for.mean=8s,every=12s', 5000, 18.2],
  ['for.mean=6s,every.mean=6s', 5000, 16.6],
])(
  'the warning for pauses with %s states the period that is planned',
  async (schedule, interval, seconds) => {
    const planned = await planPauses(schedule, interval);
    const pauses = planned.planOf(0).faultEvents.filter(({ fault }) => fault === 'pause');

    expect(warnOfSparseFaults(planned)).toMatchObject([
      { id: 'sparse-fault', message: expect.stringContaining(`about every ${seconds}s`) },
    ]);
    expect(planned.scenario.phases[0].for / pauses.length / (1000 * seconds)).toBeCloseTo(1, 1);
  },
);

test.each([
  ['for=500ms,every.mean=10m', 30_000],
  ['for=500ms,every=4s', 30_000],
  ['for=500ms,every.mean=4s,times=1', 30_000],
  ['for=500ms,every.mean=4s', 100],
])('pauses with %s keep their rate at an interval of %d ms', async (schedule, interval) => {
  expect(warnOfSparseFaults(await planPauses(schedule, interval))).toEqual([]);
});
