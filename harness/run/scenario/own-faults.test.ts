/** Tests user-defined faults: files named by their path, objects in code, and faults composed of others. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { PlannedScenario } from '../../base/model/planned-scenario.ts';
import { buildAllTrialPlans } from '../../base/model/trial-plan.ts';
import { defineFault } from '../../catalogue/faults/define.ts';
import { faults } from '../../catalogue/faults/index.ts';
import { collectScenarioErrors } from '../../dev/testing/invalid-scenarios.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { createManifest } from '../../trace/run-folder.ts';
import { LIVE_CAPABILITIES, SIMULATED_CAPABILITIES } from '../cluster/capabilities.ts';
import { readScenarioName } from './find.ts';
import { loadScenario } from './load.ts';
import { resolveCustomFaults } from './own-faults.ts';
import { type FaultInput, isFaultFile, type ScenarioInput } from './schema.ts';

const load = (input: ScenarioInput): Promise<PlannedScenario> => loadScenario(input, SIMULATED_CAPABILITIES);

async function eventsOf(during: FaultInput[], more: Partial<ScenarioInput> = {}) {
  const planned = await load({ duration: '60s', faults: during, trials: 2, ...more });
  return buildAllTrialPlans(planned).map(({ faultEvents }) => faultEvents);
}

const cable = defineFault({
  target: 'link',
  params: { down: '2s' },
  faults: ({ down }) => [
    faults.partition.with({ for: down }),
    faults.spike.with({ peak: 500, at: down }),
    faults['burst-loss'].with({ good: 300, bad: '50ms' }),
  ],
});

const restart = defineFault({
  target: 'node',
  params: {},
  faults: () => [faults.stall.with({ for: '1s' }), faults.crash.with({ at: '1s', for: '2s' })],
});

describe('a composed fault has the same fault events as its parts in the scenario', () => {
  test('once, on some links', async () => {
    const targets = { from: 'n1', to: 'observer' };
    const parts: FaultInput[] = [
      { fault: 'partition', for: '2s', at: '5s', ...targets },
      { fault: 'spike', peak: '500ms', at: '7s', for: '18s', ...targets },
      { fault: 'burst-loss', good: '300ms', bad: '50ms', at: '5s', for: '20s', ...targets },
    ];
    const composed = await eventsOf([cable.with({ ...targets, at: '5s', for: '20s' })]);
    expect(composed).toEqual(await eventsOf(parts));
    expect(composed[0]!.length).toBeGreaterThan(20);
  });

  test('repeated, on nodes that crash, beside another fault', async () => {
    const pause: FaultInput = { fault: 'pause', node: 'observer', every: { mean: '5s' }, for: '200ms' };
    const every = { node: 'senders', at: '0s', every: '10s' } as const;
    const parts: FaultInput[] = [
      { fault: 'stall', for: '1s', ...every },
      { fault: 'crash', for: '2s', ...every, at: '1s' },
      pause,
    ];
    expect(await eventsOf([restart.with({ ...every, for: '3s' }), pause])).toEqual(await eventsOf(parts));
  });

  test('in the background and in phases', async () => {
    const drop = { fault: 'partition', for: '1s' } as const;
    const cut = defineFault({
      target: 'link',
      params: {},
      faults: () => [faults.partition.with({ for: 1000 })],
    });
    const scenario = (fault: FaultInput): Partial<ScenarioInput> => ({
      background: [fault],
      phases: [{ name: 'a', for: '10s', faults: [fault] }],
    });
    const events = async (fault: FaultInput) =>
      buildAllTrialPlans(await load({ ...scenario(fault) })).map(({ faultEvents }) => faultEvents);
    expect(await events(cut.with({}))).toEqual(await events(drop));
  });
});

test('all parts of a composed fault share its random times', async () => {
  const [events] = await eventsOf([restart.with({ node: 'senders', every: { mean: '8s' }, for: 3000 })]);
  const stalls = events!.filter(({ effect }) => effect.kind === 'stalled');
  const crashes = events!.filter(({ effect }) => effect.kind === 'down');
  expect(stalls.length).toBeGreaterThan(6);
  expect(crashes.length).toBe(stalls.length);
  for (const stall of stalls) {
    const { node } = stall.effect as { node: string };
    const crash = crashes.find(
      ({ effect, from }) => 'node' in effect && effect.node === node && from >= stall.until - 0.01,
    );
    // Crashes start up to one interval late.
    expect(crash!.from - stall.until).toBeLessThan(100);
  }
});

test('a part ends with its composed fault, and an effect with its fault', async () => {
  const long = defineFault({
    target: 'node',
    params: { length: '1m' },
    effects: ({ length }, { node }) => [{ from: 0, until: length, effect: { kind: 'paused', node } }],
  });
  const [pauses] = await eventsOf([long.with({ node: 'n1', for: '1s' })]);
  expect(pauses!.map(({ until }) => until)).toEqual([6000]);
  const [events] = await eventsOf([cable.with({ down: '9s', at: '1s', for: '4s' })]);
  expect(Math.max(...events!.map(({ until }) => until))).toBe(10_000);
});

test('settings of a fault are typed, and numbers are milliseconds or shares', async () => {
  const [events] = await eventsOf([faults.loss.with({ rate: 0.25, from: ['n1'], at: 1500, for: '2s' })]);
  expect(events).toEqual([
    {
      fault: 'loss',
      from: 6500,
      until: 8500,
      effect: { kind: 'impairment', links: [{ from: 'n1', to: 'observer' }], impairment: { loss: 0.25 } },
    },
  ]);
  const file: FaultInput = { fault: './cable.ts', down: '2s', from: 'senders' };
  expect(file).toBeDefined();
  // @ts-expect-error the rate is missing
  faults.loss.with({ at: '1s' });
  // @ts-expect-error loss affects links
  faults.loss.with({ rate: '5%', node: 'n1' });
  // @ts-expect-error a misspelt parameter
  cable.with({ dwon: '2s' });
  // @ts-expect-error a misspelt parameter of a built-in fault
  const misspelt: FaultInput = { fault: 'loss', rate: '5%', form: 'n1' };
  expect(misspelt).toBeDefined();
});

/** The problems of `faults` in a scenario file, with this fault file beside it. */
async function problemsOf(entry: string, file?: string): Promise<string[]> {
  const folder = createTestFolder();
  if (file !== undefined) writeFileSync(join(folder, 'mine.ts'), fileWith(file));
  return collectScenarioErrors(`duration: 60s\nfaults:\n  - ${entry}\n`, 'yaml', folder);
}

function fileWith(code: string): string {
  const define = new URL('../../catalogue/faults/define.ts', import.meta.url).href;
  const index = new URL('../../catalogue/faults/index.ts', import.meta.url).href;
  return `import { defineFault } from ${JSON.stringify(define)};\nimport { faults } from ${JSON.stringify(index)};\n${code}\n`;
}

const cutting = `export default defineFault({ target: 'link', params: { down: '2s' },
  effects: ({ down }, { links }) => [{ from: 0, until: down, effect: { kind: 'impairment', links, impairment: { cut: 'drop' } } }] });`;

describe('reports problems of a fault file at its line in the scenario', () => {
  test('parameters, targets and times', async () => {
    expect(await problemsOf('{ fault: ./mine.ts, donw: 2s }', cutting)).toEqual([
      '3 «donw:» faults[0].donw: unknown key "donw"; did you mean "down"?',
    ]);
    expect((await problemsOf('{ fault: ./mine.ts, down: 2 }', cutting))[0]).toMatch(
      /^3 «2» faults\[0\]\.down: expected a duration/,
    );
    expect((await problemsOf('{ fault: ./mine.ts, from: n9 }', cutting))[0]).toMatch(
      /^3 «n9» faults\[0\]\.from: unknown node or group "n9"/,
    );
    expect(await problemsOf('{ fault: ./mine.ts, at: 70s }', cutting)).toEqual([
      '3 «70s» faults[0].at: the fault never starts: the scenario ends after 1m',
    ]);
  });

  test('a fault that throws, and effects at impossible times', async () => {
    const throwing =
      "export default defineFault({ target: 'link', params: {}, effects: () => { throw new Error('oops'); } });";
    const [thrown] = await problemsOf('{ fault: ./mine.ts }', throwing);
    expect(thrown).toMatch(
      /^3 «\.\/mine\.ts» faults\[0\]\.fault: the fault mine failed: oops \(.*mine\.ts:\d+:\d+\)$/,
    );
    expect((await problemsOf('{ fault: ./mine.ts }', cutting.replace('from: 0', 'from: -1')))[0]).toMatch(
      /mine failed: invalid effect from -1 to 2000 ms/,
    );
    expect((await problemsOf('{ fault: ./mine.ts }', cutting.replace("cut: 'drop'", 'loss: 50')))[0]).toMatch(
      /mine failed: effect\.impairment\.loss: must be at most 1/,
    );
  });

  test('a missing file, one that throws, and one without a fault', async () => {
    expect(await problemsOf('{ fault: ./mine.ts }')).toEqual([
      '3 «./mine.ts» faults[0].fault: fault file ./mine.ts not found',
    ]);
    expect((await problemsOf('{ fault: ./mine.ts }', "throw new Error('oops');"))[0]).toMatch(
      /faults\[0\]\.fault: cannot load the fault \.\/mine\.ts:3:\d+: oops$/,
    );
    expect((await problemsOf('{ fault: ./mine.ts }', 'export default 3;'))[0]).toMatch(
      /its default export is not a fault; add: export default defineFault/,
    );
  });

  test('a parameter with a reserved name', async () => {
    const reserved =
      "export default defineFault({ target: 'node', params: { for: '2s' }, effects: () => [] });";
    expect((await problemsOf('{ fault: ./mine.ts }', reserved))[0]).toMatch(
      /parameter name "for" is reserved/,
    );
  });

  test('parts with invalid parameters or other targets', async () => {
    const composed = (part: string): string =>
      `export default defineFault({ target: 'link', params: { n: 5 }, faults: ({ n }) => [${part}] });`;
    expect(
      await problemsOf('{ fault: ./mine.ts }', composed('faults.spike.with({ peak: n, steps: 0 })')),
    ).toEqual([
      '3 «./mine.ts» faults[0].fault: the fault mine failed: spike: steps: must be at least 1, not 0',
    ]);
    expect((await problemsOf('{ fault: ./mine.ts }', composed('faults.crash.with({})')))[0]).toMatch(
      /mine failed: its target is "link", but its part crash targets "node"/,
    );
  });
});

test('a TypeScript scenario names a fault file, or imports it', async () => {
  const folder = createTestFolder();
  writeFileSync(join(folder, 'mine.ts'), fileWith(cutting));
  const eventsIn = async (code: string) => {
    const path = join(folder, `scenario-${code.length}.ts`);
    writeFileSync(
      path,
      `import mine from './mine.ts';\nexport default { name: 'x', duration: '9s', faults: [${code}] };\n`,
    );
    const { planOf, name } = await loadScenario(path, SIMULATED_CAPABILITIES);
    expect([name, await readScenarioName(path)]).toEqual(['x', 'x']);
    return planOf(0).faultEvents.map(({ fault: _, ...event }) => event);
  };
  const named = await eventsIn("{ fault: './mine.ts', down: '1s', from: 'n2' }");
  expect(named).toMatchObject([{ from: 5000, until: 6000 }]);
  expect(await eventsIn("mine.with({ down: 1000, from: 'n2' })")).toEqual(named);
});

test('no built-in fault has a name that looks like a file', () => {
  expect(Object.keys(faults).filter(isFaultFile)).toEqual([]);
});

test('a changed fault file changes the hash that merging compares', async () => {
  const hashWith = async (code: string): Promise<string> => {
    const folder = createTestFolder();
    writeFileSync(join(folder, 'mine.ts'), fileWith(code));
    const path = join(folder, 'a.yaml');
    writeFileSync(path, 'duration: 10s\nfaults: [{ fault: ./mine.ts, for: 3s }]\n');
    const scenarios = [await loadScenario(path, SIMULATED_CAPABILITIES)];
    return createManifest('id', new Date(0), { scenarios, inconclusive: 'warn' }).scenarios[0]!.wrote
      .scenario;
  };
  const before = await hashWith(cutting);
  expect(await hashWith(cutting)).toBe(before);
  expect(await hashWith(cutting.replace("'drop'", "'hold'"))).not.toBe(before);
});

test('Toxiproxy has whole numbers for the rate of a link, a simulation has any', async () => {
  const trickle = defineFault({
    target: 'link',
    params: {},
    effects: (_, { links, for: until }) => [
      { from: 0, until, effect: { kind: 'impairment', links, impairment: { rate: 0.5 } } },
    ],
  });
  const scenario: ScenarioInput = {
    duration: '10s',
    heartbeat: { transport: 'stream' },
    faults: [trickle.with({})],
  };
  await expect(load(scenario)).resolves.toBeDefined();
  await expect(loadScenario(scenario, LIVE_CAPABILITIES)).rejects.toMatchObject({ code: 'invalid-scenario' });
});

describe("a user's fault with the name of a built-in fault", () => {
  const named = (name) =>
    defineFault({ name, target: 'node', params: {}, faults: () => [faults.crash.with({})] });
  const namesIn = async (...list) =>
    (await resolveCustomFaults({ faults: list }, '.')).value.faults.map(({ fault }) => fault);

  test('is renamed', async () => {
    expect(await namesIn(named('crash'))).toEqual(['crash-2']);
    expect(await namesIn(named('traffic'), { fault: 'traffic' })).toEqual(['traffic-2', 'traffic']);
    expect(await namesIn(named('traffic'), faults.traffic)).toEqual(['traffic-2', 'traffic']);
  });
});
