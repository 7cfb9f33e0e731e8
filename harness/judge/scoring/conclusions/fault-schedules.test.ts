import { expect, test } from 'vitest';
import { parseDetectorInputs } from '../../../candidates/loading/resolve.ts';
import { CAPABILITIES_BY_CLUSTER } from '../../../run/cluster/capabilities.ts';
import { buildScenarioFromFlags } from '../../../run/scenario/from-flags/build.ts';
import { loadScenario } from '../../../run/scenario/load.ts';
import { warnOfFaultSchedules } from './fault-schedules.ts';

async function planPauses(schedule, interval) {
  const flags = { nodes: 1, interval: [interval], fault: [`pause:${schedule}`] };
  const given = await buildScenarioFromFlags(flags, 'simulated');
  const detectors = parseDetectorInputs(['fixed'], '.');
  return loadScenario(given, CAPABILITIES_BY_CLUSTER.simulated, { detectors });
}

test.each([
  ['for=4s,every.mean=4s', 5000, 5.8],
  ['for.mean=4s,every=4s', 5000, 5.67],
  ['for.mean=6s,every.mean=6s', 5000, 9.26],
])(
  'the warning for pauses with %s states the period that is planned',
  async (schedule, interval, seconds) => {
    const planned = await planPauses(schedule, interval);
    const pauses = planned.planOf(0).faultEvents.filter(({ fault }) => fault === 'pause');

    expect(warnOfFaultSchedules(planned)).toMatchObject([
      { id: 'sparse-fault', message: expect.stringContaining(`about every ${seconds}s`) },
    ]);
    expect(planned.planOf(0).end / pauses.length / (1000 * seconds)).toBeCloseTo(1, 1);
  },
);

test.each([
  ['for=500ms,every.mean=10m', 30_000],
  ['for=500ms,every=4s', 30_000],
  ['for=500ms,every.mean=4s,times=1', 30_000],
  ['for=500ms,every.mean=4s', 100],
  ['for=500ms,every.mean=4s', 30_000],
  ['for=500ms,every=1m', 10_000],
  ['for=500ms,every=25s,at=1s', 10_000],
  ['for=10s,every=1m,at=1s', 10_000],
])('pauses with %s keep their rate at an interval of %d ms', async (schedule, interval) => {
  expect(warnOfFaultSchedules(await planPauses(schedule, interval))).toEqual([]);
});

test('a brief fault whose fixed period is a multiple of the interval gets a warning', async () => {
  expect(warnOfFaultSchedules(await planPauses('for=500ms,every=1m,at=1s', 10_000))).toMatchObject([
    { id: 'fault-in-step', advice: expect.stringContaining('remove its `at`') },
  ]);
  expect(warnOfFaultSchedules(await planPauses('for=500ms,every=1m,staggered=false', 10_000))).toEqual([]);
});
