/** Tests whole runs of clusters from `defineSystem` in virtual time. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import { readRealSystemTrials } from '../../../dev/testing/suspicions.ts';
import { writeClusterDefinition } from '../../../dev/testing/virtual-cluster/define.ts';
import { type RunOptions, run } from '../../../index.ts';
import type { ScenarioInput } from '../../scenario/schema.ts';

const TIMING = { warmup: '1s', stretch: false } as const;
const CRASH_AND_PARTITION: ScenarioInput = {
  ...TIMING,
  truth: { partitioned: 'suspect' },
  duration: '12s',
  faults: [
    { fault: 'crash', node: 'n3', sockets: 'silent', at: '1s', for: '2s' },
    { fault: 'partition', from: 'n1', to: 'all', at: '6s', for: '2s' },
  ],
  thresholds: { missed: '<= 0', false_positives: '<= 0' },
};

async function simulate(options: RunOptions) {
  const { json, folder } = await run({
    simulate: true,
    out: createTestFolder(),
    reporters: [],
    jobs: 1,
    ...options,
  });
  const scenario = json.scenarios[0]!;
  return {
    ...scenario,
    folder: folder!,
    programs: scenario.rows.filter(({ modelOf }) => modelOf === undefined),
  };
}

test.each([
  ['udp', 'any-sender'],
  ['tcp', 'close-only'],
] as const)('a healthy %s cluster passes, and one with the bug %s fails', async (transport, bug) => {
  const system = [writeClusterDefinition({ transport }), writeClusterDefinition({ transport, bug })];
  const { rows, checks, invalid, warnings } = await simulate({ system, scenario: CRASH_AND_PARTITION });
  expect(invalid).toEqual([]);
  expect(checks.filter(({ verdict }) => verdict !== 'pass').map(({ row }) => row)).toEqual([bug]);
  expect(warnings.map(({ id }) => id)).not.toContain('inexact-simulation');
  const [healthy, model] = rows;
  expect(model!.modelOf).toBe('healthy');
  for (const { figures } of [healthy!, model!]) {
    // The timeout of 500 ms runs from the last heartbeat, which is up to 100 ms old.
    expect(figures.typical).toBeGreaterThan(400);
    expect(figures.typical).toBeLessThan(505);
  }
});

test.each([
  { bug: '', verdict: 'pass', ids: [] },
  { bug: 'wrong-port', verdict: 'inconclusive', ids: ['stray-datagrams', 'no-logged-trust'] },
])('recovery is $verdict in a cluster with the bug "$bug"', async ({ bug, verdict, ids }) => {
  const { checks, warnings, programs } = await simulate({
    system: writeClusterDefinition({ transport: 'udp', bug }),
    scenario: {
      ...TIMING,
      duration: '6s',
      truth: { partitioned: 'suspect' },
      chaos: { kinds: [], recovery: '1s' },
      faults: [{ fault: 'partition', from: 'n1', to: 'all', at: '1s', for: '2s' }],
    },
  });
  const recovery = checks.find(({ rule, row }) => rule?.name === 'recovery' && row === programs[0]!.label);
  expect(recovery!.verdict).toBe(verdict);
  const found = warnings.filter(({ id }) => id === 'stray-datagrams' || id === 'no-logged-trust');
  expect(found.map(({ id }) => id)).toEqual(ids);
  if (bug) expect(found[0]!.message).toMatch(/^\d+ datagrams .* UDP port 7001 of n1$/);
});

test('`trusted` after a partition is inconclusive in a cluster that never formed', async () => {
  const { checks, warnings } = await simulate({
    system: ['', 'wrong-port'].map((bug) => writeClusterDefinition({ transport: 'udp', bug })),
    scenario: {
      ...TIMING,
      truth: { partitioned: 'suspect' },
      phases: [
        { name: 'cut', for: '2s', faults: [{ fault: 'partition', from: 'n1', to: 'all' }] },
        { name: 'healed', for: '2s', expect: [{ trusted: { nodes: 'n1', within: '1s' } }] },
      ],
    },
  });
  expect(checks.map(({ row, verdict }) => [row, verdict])).toEqual([
    ['healthy', 'pass'],
    ['wrong-port', 'inconclusive'],
  ]);
  expect(warnings.map(({ id }) => id)).toContain('stray-datagrams');
});

test('a suspicion counts even if the node takes it back at the same instant', async () => {
  const { programs } = await simulate({
    system: writeClusterDefinition({ transport: 'udp' }),
    scenario: { ...TIMING, duration: '4s', faults: [{ fault: 'pause', node: 'n2', at: '1s', for: '800ms' }] },
  });
  // Both peers suspect n2. When n2 resumes, its timers suspect both peers before it reads their heartbeats.
  expect(programs[0]!.figures.falsePositives).toBe(4);
});

test('a node that has slept suspects nobody, and its model takes the sleep for a pause', async () => {
  const sleep = { fault: 'pause', host: 'asleep', node: 'n2', at: '1s', for: '800ms' } as const;
  const { rows } = await simulate({
    system: writeClusterDefinition({ transport: 'udp' }),
    scenario: { ...TIMING, duration: '4s', faults: [sleep] },
  });
  expect(rows.map(({ figures }) => figures.falsePositives)).toEqual([2, 4]);
});

test('a trial does not depend on the trials that its child process ran before', async () => {
  const fields = `start: (me, all) => [member(me, all, { timeout: 500 + 100 * Math.random() + globalThis.starts++ })],
    settle: (globalThis.starts ??= 0) + 1000`;
  const options = {
    system: writeClusterDefinition({ transport: 'udp', run: fields }),
    scenario: CRASH_AND_PARTITION,
    trials: 2,
    seed: 1,
  };
  const together = await simulate(options);
  const apart = await simulate({ ...options, jobs: 2 });
  expect(together.programs[0]!.failovers).toHaveLength(4);
  expect(apart.programs[0]!.failovers).toEqual(together.programs[0]!.failovers);
});

test('a node has several processes and keeps its files, and `form` chooses the leader', async () => {
  const system = writeClusterDefinition({
    transport: 'udp',
    run: `start: (...node) => [member(...node), { command: [process.execPath, file('control')], ready: /^ready/ }],
      form: (all, _, ask) => ask({ address: all[2].address, port: 7001 }, 'lead'),
      leads: [/^leading/]`,
  });
  const faults = [
    { fault: 'kill-process', node: 'n1', process: 'control', at: '1s', for: '2s' },
    { fault: 'kill-process', node: 'n2', process: 'udp-member.js', at: '5s', for: '2s' },
    { fault: 'shutdown', node: 'leader', at: '9s', for: '2s', exact: true },
  ] as const;
  const { programs, folder } = await simulate({
    system,
    keepLogs: true,
    scenario: { ...TIMING, duration: '14s', faults: [...faults] },
  });
  const failovers = programs[0]!.failovers!;
  expect(failovers.map(({ kind, node, noticed }) => [kind, node, noticed !== undefined])).toEqual([
    ['process', 'n1', false],
    ['process', 'n2', true],
    ['stopped', 'n3', true],
  ]);
  const readLog = (node: string): string =>
    readFileSync(join(folder, `traces/scenario.1/${node}.log`), 'utf8');
  expect(readLog('n1')).toContain('ready after start 2');
  expect(readLog('n2')).not.toContain('ready after start 2');
  expect(readLog('n3')).toContain('stopped gracefully\nready\nready after start 2');
});

test('a line without a name and an exit are both suspicions of the only server', async () => {
  const system = fileURLToPath(
    new URL('../../../dev/testing/real-system/watching-clients.ts', import.meta.url),
  );
  const { programs, checks, folder } = await simulate({
    system: [system, `${system}:timeout=1h`],
    scenario: {
      ...TIMING,
      phases: [{ name: 'crash', for: '14s', faults: [{ fault: 'crash', node: 'n1', at: '1s', for: '3s' }] }],
      thresholds: { missed: '<= 0' },
    },
  });
  const [healthy, blind] = programs;
  expect(healthy).toMatchObject({ views: 2, figures: { crashes: 1, unnoticed: 0 } });
  expect(blind).toMatchObject({ views: 2, figures: { crashes: 1, unnoticed: 1 } });
  expect(checks.map(({ verdict }) => verdict)).toEqual(['pass', 'fail']);
  const trial = readRealSystemTrials(folder).find(({ plan }) => plan.pattern!.label === healthy!.label)!;
  const { opinions } = trial.observations.find(({ link }) => link.from === 'n1' && link.to === 'n3')!;
  expect(opinions[0]!.map(({ state }) => state).join()).toBe('trust,suspect,trust');
});

const CLIENT = `client: {
  find: async (all) => ({ address: all[2].address, port: 7001 }),
  write: async () => {},
  read: async () => [],
}`;

test('the report names what was left out, and the client still finds the leader', async () => {
  const install = `install: { program: 'node', version: '20.0.0', conda: 'nodejs', megabytes: 30 }`;
  const { programs, warnings } = await simulate({
    system: writeClusterDefinition({ transport: 'udp', run: `${CLIENT}, ${install}` }),
    scenario: {
      ...TIMING,
      duration: '5s',
      faults: [{ fault: 'crash', node: 'leader', at: '1s', for: '2s' }],
    },
  });
  expect(warnings.find(({ id }) => id === 'inexact-simulation')!.message).toMatch(/`client`.*`install`/);
  expect(programs[0]!.failovers!.map(({ node }) => node)).toEqual(['n3']);
});

test.each([
  [
    'node n3 of healthy',
    `start: (me) => [{ command: [me.number < 3 ? 'node' : 'python3', 'a'], ready: /a/ }]`,
  ],
  ['--require', `start: () => [{ command: ['node', '--require', 'a', 'b'], ready: /a/ }]`],
  ['writes_lost', CLIENT],
])('planning refuses %s', async (name, fields) => {
  const system = writeClusterDefinition({ transport: 'udp', run: fields });
  const scenario = { ...CRASH_AND_PARTITION, thresholds: { writes_lost: '<= 0' } };
  await expect(simulate({ system, scenario })).rejects.toMatchObject({
    code: 'conflicting-options',
    message: expect.stringContaining(name),
    fix: expect.stringContaining('run it live'),
  });
});

test('planning refuses --pace, because the client does not write', async () => {
  const system = writeClusterDefinition({ transport: 'udp', run: CLIENT });
  await expect(simulate({ system, scenario: CRASH_AND_PARTITION, pace: 50 })).rejects.toMatchObject({
    code: 'conflicting-options',
    message: expect.stringContaining('--pace needs its writes'),
  });
});

test('a process that exits or never becomes ready makes the run invalid', async () => {
  const { invalid } = await simulate({
    system: [
      writeClusterDefinition({
        transport: 'udp',
        bug: 'missing',
        run: `start: () => [{ command: ['node', 'absent.js'], ready: /^ready/ }]`,
      }),
      writeClusterDefinition({
        transport: 'udp',
        run: `start: () => [{ command: ['node', file('control.js')], ready: /never/ }]`,
      }),
    ],
    scenario: CRASH_AND_PARTITION,
  });
  expect(invalid.join()).toMatch(/exited unexpectedly \(exit code 1\).*no log line matched \/never\//s);
});
