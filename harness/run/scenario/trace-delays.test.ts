import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { buildAllTrialPlans } from '../../base/model/trial-plan.ts';
import { parseDistribution } from '../../base/stats/distributions.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { writeSimulatedScenarioTrace } from '../../dev/testing/simulated.ts';
import {
  buildSteadyHeartbeats,
  buildTestObservation,
  buildTestTrace,
  writeTestTrace,
} from '../../dev/testing/traces.ts';
import { scenarioTracePath } from '../../trace/run-traces.ts';
import type { Trace, TraceMetadata } from '../../trace/trace.ts';
import { LIVE_CAPABILITIES, SIMULATED_CAPABILITIES } from '../cluster/capabilities.ts';
import { loadScenario } from './load.ts';

const SCENARIO = `description: a test of distributions
topology: { shape: star, senders: 1 }
heartbeat: { interval: 100ms }
warmup: 1s
simulated: { delay: 'trace:sub/wired.fltrace' }
background:
  - { fault: latency, law: 'trace:sub/wired.fltrace' }
phases: [{ name: a, for: 5s, faults: [{ fault: crash, node: n1 }] }]
`;

function written(trace?: Trace, text = SCENARIO): string {
  const folder = createTestFolder();
  const file = join(folder, 'mine.yaml');
  writeFileSync(file, text.replaceAll('sub/', ''));
  if (trace) writeTestTrace(join(folder, 'wired.fltrace'), trace);
  return file;
}

/** Builds a trace with delays of 10, 11, … 30 ms. The sender's clock is fast by `ahead` ms. */
function measured(ahead = 0, about: Partial<TraceMetadata> = {}): Trace {
  return buildTestTrace(
    [buildTestObservation(buildSteadyHeartbeats(2100, 100, (seq) => 10 + (seq % 21) - ahead))],
    { about },
  );
}

test('replaces every reference to a trace with the distribution of its delays', async () => {
  const { scenario, planOf } = await loadScenario(written(measured()), SIMULATED_CAPABILITIES);
  const [{ effect } = { effect: undefined }] = planOf(0).faultEvents;
  const law = effect?.kind === 'impairment' ? effect.impairment.draws![0]!.law : '';
  expect(law).toBe(scenario.simulated.delay);
  expect([law.split(',')[0], parseDistribution(law).mean]).toEqual([
    'empirical:p0=10ms',
    expect.closeTo(20, 1),
  ]);
});

test('replaces them in a scenario without phases, too', async () => {
  const text = "duration: 5s\nfaults: [{ fault: latency, law: 'trace:wired.fltrace' }]\n";
  const { scenario } = await loadScenario(written(measured(), text), SIMULATED_CAPABILITIES);
  expect(scenario.phases[0]!.faults[0]!['law']).toMatch(/^empirical:p0=10ms/);
});

test('accepts the trace of a run', async () => {
  const steadyLink = SCENARIO.replace(/phases: .*/, 'phases: [{ name: a, for: 10m }]');
  const planned = await loadScenario(written(measured(), steadyLink), SIMULATED_CAPABILITIES);
  const run = createTestFolder();
  mkdirSync(join(run, 'traces'));
  await writeSimulatedScenarioTrace(run, 'crash', buildAllTrialPlans(planned));
  const from = (path: string) =>
    loadScenario(written(undefined, SCENARIO.replaceAll('sub/wired.fltrace', path)), SIMULATED_CAPABILITIES);
  // The link's delay and the fault's delay are 20 ms each.
  const { scenario } = await from(scenarioTracePath(run, 'crash'));
  expect(parseDistribution(scenario.simulated.delay).mean).toBeCloseTo(40, 0);
  await expect(from(run)).rejects.toThrow(
    /mine\.yaml:5:21 simulated\.delay: cannot use the delays of \/.*: /,
  );
});

test('counts delays from the smallest if the clock of the sender is ahead', async () => {
  const { scenario } = await loadScenario(written(measured(500)), SIMULATED_CAPABILITIES);
  expect(parseDistribution(scenario.simulated.delay)).toMatchObject({ mean: expect.closeTo(10, 1) });
  expect(scenario.simulated.delay).toMatch(/p0=0ms.*p100=20ms$/);
});

test.each([
  ['that does not exist', undefined, ''],
  ['without send times', measured(0, { sendTimes: 'unknown' }), 'the trace has no send times'],
  [
    'without heartbeats',
    buildTestTrace([buildTestObservation(buildSteadyHeartbeats(3, 100, () => null))]),
    'the trace has no heartbeats',
  ],
] as const)('rejects a trace %s, at every place', async (_, trace, why) => {
  const loading = loadScenario(written(trace), SIMULATED_CAPABILITIES);
  await expect(loading).rejects.toThrow(
    `mine.yaml:5:21 simulated.delay: cannot use the delays of wired.fltrace: ${why}`,
  );
  await expect(loading).rejects.toThrow('mine.yaml:7:28 background[0].law: cannot use the delays of');
});

test.each([
  "{ fault: latency, law: 'pareto:scale=5ms,shape=2' }",
  '{ fault: duplicate, rate: 5% }',
  '{ fault: reorder, rate: 5%, by: 200ms }',
])('a live cluster supports %s', async (fault) => {
  const file = written(undefined, SCENARIO.replace(/simulated.*\n/, '').replace(/- \{.*/, `- ${fault}`));
  const { planOf } = await loadScenario(file, LIVE_CAPABILITIES);
  expect(planOf(0).faultEvents[0].effect.impairment.draws).toHaveLength(1);
});

test.each([
  '{ fault: slow, node: n1, work: 5ms }',
  '{ fault: clock-drift, node: n1, ppm: 200 }',
  '{ fault: clock-jump, node: n1, by: 5s }',
])('only a simulated cluster supports %s', async (fault) => {
  const file = written(undefined, SCENARIO.replace(/simulated.*\n/, '').replace(/- \{.*/, `- ${fault}`));
  await expect(loadScenario(file, SIMULATED_CAPABILITIES)).resolves.toBeDefined();
  await expect(loadScenario(file, LIVE_CAPABILITIES)).rejects.toThrow(
    /mine\.yaml:6:14 background\[0\]\.fault: .*use --simulate/,
  );
});

test.each(['duplicate, rate: 5%', 'reorder, rate: 5%, by: 200ms'])(
  '%s needs transport oneshot',
  async (fault) => {
    const text = SCENARIO.replace(/simulated.*\n/, '').replace(/- \{.*/, `- { fault: ${fault} }`);
    const file = written(undefined, text.replace('100ms }', '100ms, transport: stream }'));
    await expect(loadScenario(file, SIMULATED_CAPABILITIES)).rejects.toThrow('use transport oneshot');
  },
);
