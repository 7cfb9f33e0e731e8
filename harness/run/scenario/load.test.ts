import { expect, test } from 'vitest';
import { FlatlineError } from '../../base/util/errors.ts';
import { collectScenarioErrors, SCENARIO_YAML_HEADER } from '../../dev/testing/invalid-scenarios.ts';
import { buildTestScenario } from '../../dev/testing/scenarios.ts';
import { SIMULATED_CAPABILITIES } from '../cluster/capabilities.ts';
import { resolveTrialCount } from './adapt.ts';
import { loadScenario } from './load.ts';
import { type ScenarioInput, scenarioSchema } from './schema.ts';

const tenSeconds = {
  phases: [
    { name: 'a', for: '10s' },
    { name: 'b', for: '50s', score: false },
  ],
};

test('runs as many trials as needed to score the requested time', () => {
  expect(resolveTrialCount(buildTestScenario(tenSeconds), { observe: 60_000 })).toEqual({ trials: 6 });
  expect(resolveTrialCount(buildTestScenario(tenSeconds), { observe: 60_001 })).toEqual({ trials: 7 });
  expect(resolveTrialCount(buildTestScenario({ ...tenSeconds, observe: '1m' }), {})).toEqual({ trials: 6 });
});

test('`trials` is a minimum in a scenario, and exact as an override', () => {
  expect(resolveTrialCount(buildTestScenario({ ...tenSeconds, observe: '1m', trials: 9 }), {})).toEqual({
    trials: 9,
  });
  expect(resolveTrialCount(buildTestScenario({ ...tenSeconds, observe: '1m' }), { trials: 2 })).toEqual({
    trials: 2,
  });
});

test('reports the errors of a scenario that contains a function, and leaves the object unchanged', async () => {
  const render = () => ({});
  const build = () => ({ name: 'mistaken', render, phases: [{ name: 'a', for: 10 }] });
  const scenario = build();
  await expect(loadScenario(scenario, SIMULATED_CAPABILITIES)).rejects.toMatchObject({
    code: 'invalid-scenario',
  });
  expect(scenario).toEqual(build());
});

test('rejects live scenarios that would take days', async () => {
  const [problem] = await collectScenarioErrors(
    `${SCENARIO_YAML_HEADER}phases: [{ name: a, for: 10s }]\nobserve: 100h\n`,
  );
  expect(problem).toMatch(/observe: 36000 live trials would take .*use --simulate/);
});

test('rejects live scenarios with more nodes than a host can run', async () => {
  const text = `${SCENARIO_YAML_HEADER.replace(/senders: \d+/, 'senders: 500')}phases: [{ name: a, for: 10s }]\n`;
  const [problem] = await collectScenarioErrors(text);
  expect(problem).toMatch(
    /topology\.senders: a live cluster supports at most 201 nodes, not 501; use fewer nodes, or --simulate$/,
  );
});

test('a scenario needs only a duration', () => {
  expect(scenarioSchema.parse({ duration: '1m', faults: [{ fault: 'loss', rate: '10%' }] })).toMatchObject({
    description: 'Loss in a scenario of 1m.',
    topology: { shape: 'star', senders: 3 },
    heartbeat: { interval: 100, transport: 'oneshot' },
    warmup: 5000,
    phases: [{ name: 'main', for: 60_000, faults: [{ fault: 'loss', rate: 0.1 }], expect: [] }],
  });
  expect(scenarioSchema.parse({ duration: '1h', heartbeat: { interval: '1s' } })).toMatchObject({
    description: 'No faults in a scenario of 1h.',
    warmup: 50_000,
  });
});

test('`duration`, `faults` and `expect` are for a single phase', async () => {
  const phases = 'phases: [{ name: a, for: 10s }]';
  expect(await collectScenarioErrors(`duration: 1m\nfaults: []\n${phases}\n`)).toEqual([
    '1 «1m» duration: cannot be combined with `phases`: each phase sets its own duration with `for`',
    '2 «[» faults: cannot be combined with `phases`: move `faults` into a phase',
  ]);
  expect(await collectScenarioErrors('description: x\n')).toEqual([
    '1 «description:» duration: missing; set `duration`, or `phases` for several parts',
  ]);
  expect(await collectScenarioErrors('duratoin: 1m\n')).toEqual([
    '1 «duratoin:» duratoin: unknown key "duratoin"; did you mean "duration"?',
  ]);
});

test('finds problems of planning where a short scenario has them', async () => {
  const text = `duration: 10s
faults: [{ fault: crash, node: n9 }, { fault: pause, node: n1, at: 20s }]
expect: [{ suspected: { nodes: n1, within: 11s } }]
`;
  expect(await collectScenarioErrors(text)).toEqual([
    expect.stringMatching(/^2 «n9» faults\[0\]\.node: unknown node/),
    '2 «20s» faults[1].at: the fault never starts: the scenario ends after 10s',
    '3 «11s» expect[0].suspected.within: must not be longer than the phase',
  ]);
  expect(await collectScenarioErrors('duration: 24h\nwarmup: 30s\n')).toContain(
    '1 «24h» duration: too long: a trial can take at most 24h, including its warm-up of 30s',
  );
});

test('accepts an object, and names it in errors', async () => {
  const scenario = { duration: '10s', faults: [{ fault: 'crash', node: 'n1' }] } satisfies ScenarioInput;
  expect(await loadScenario(scenario, SIMULATED_CAPABILITIES, { seed: 7 })).toMatchObject({
    id: 'scenario',
    scenario: { name: 'scenario', file: 'scenario "scenario"' },
    again: 'run({ …, seed: 7 })',
  });
  expect(await loadScenario({ ...scenario, name: 'mine' }, SIMULATED_CAPABILITIES)).toMatchObject({
    id: 'mine',
  });
  const phases = [{ name: 'a', for: '10s', faults: [{ fault: 'crash' as const, node: 'n9' }] }];
  const error = await loadScenario({ name: 'mine', phases }, SIMULATED_CAPABILITIES).catch(
    (thrown: unknown) => thrown,
  );
  expect(error).toBeInstanceOf(FlatlineError);
  expect((error as FlatlineError).code).toBe('invalid-scenario');
  expect((error as FlatlineError).message).toMatch(
    /^scenario "mine", phases\[0\]\.faults\[0\]\.node: unknown node or group "n9"/,
  );
});
