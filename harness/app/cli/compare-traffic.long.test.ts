/**
 * Tests `compare` on runs whose heartbeat traffic differs. A change that sends more traffic must fail, and a
 * harmless change must pass.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { packageRoot } from '../../base/util/host.ts';
import { flatline, spawnFlatline } from '../../dev/testing/cli.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import type { CompareResult } from '../../judge/compare/result.ts';

const CRASH = '{ fault: crash, node: senders, every: 10s, for: 4s }';

/** Returns the source of a protocol that sends `copies` copies of each heartbeat. */
function patternSending(copies: number): string {
  return `import { definePattern } from 'flatline';
export default definePattern({
  create(_, node) {
    node.every(node.interval, () => {
      for (let peer = 0; peer < node.size; peer++)
        for (let copy = 0; peer !== node.self && copy < ${copies}; copy++) node.send(peer, 'heartbeat');
    });
    return { heartbeat: (from) => node.heard(from) };
  },
});`;
}

function project() {
  const cwd = createTestFolder();
  const write = (file: string, text: string): void => writeFileSync(join(cwd, file), text);
  const scenario = (fields = '', fault = CRASH): void =>
    write('mine.yaml', `duration: 30s\nfaults: [${fault}]\n${fields}\n`);
  scenario();
  return {
    cwd,
    write,
    scenario,
    read: (file: string): string => readFileSync(join(cwd, file), 'utf8'),
    async run(name: string, ...flags: string[]): Promise<void> {
      const common = ['--simulate', '--trials', '12', '-d', 'fixed:timeout=2s', '--reporter', 'json'];
      const { exitCode, stderr } = await flatline(
        ['run', './mine.yaml', ...common, '--name', name, ...flags],
        { cwd },
      );
      expect(exitCode, stderr).toBe(0);
    },
    async compare(...args: string[]) {
      const { exitCode, stdout, stderr } = await flatline(['compare', ...args], { cwd });
      const json = (): CompareResult =>
        JSON.parse(readFileSync(join(cwd, '.flatline/compare/compare.json'), 'utf8'));
      return { exitCode, stdout, stderr, headline: stdout.split('\n')[0]!, json };
    },
  };
}

test('ten times the heartbeats fail, a tenth passes, and every format has the row', async () => {
  const { scenario, run, compare, read } = project();
  await run('before');
  await run('same');
  scenario('heartbeat: { interval: 10ms }');
  await run('after');

  const same = await compare('before', 'same', '--strict');
  expect(same.exitCode).toBe(0);
  expect(same.stdout.replace(/\s+/g, ' ')).toContain('10 msg/s, 5.0 kB/s on the wire');
  expect((await compare('after', 'before')).exitCode).toBe(0);

  const { exitCode, headline, stdout, json } = await compare('before', 'after');
  expect(exitCode).toBe(1);
  expect(headline).toMatch(
    /^before → after: \d worse.*; 10 times the traffic \(5.0 kB\/s → 50 kB\/s per node on the wire\), same detection time, no false positives on either side$/m,
  );
  expect(json()).toMatchObject({ paired: false, scenarios: [{ changes: { interval: { a: 100, b: 10 } } }] });
  expect(stdout).toMatch(
    /^ {2}heartbeats\n(?:.+\n)* {2}messages per node +10 msg\/s +100 msg\/s +×10 +worse/m,
  );
  for (const file of ['compare.md', 'compare.html'])
    expect(read(`.flatline/compare/${file}`)).toContain('100 msg/s');
});

test('the example of the guide prints the headline that the guide shows', async () => {
  const guide = readFileSync(join(packageRoot(), 'docs/ci.md'), 'utf8');
  const [, commands, shown] = /### Compare heartbeat intervals.*?```sh\n(.*?)\n```\s+```text\n(.*?) …/s.exec(
    guide,
  )!;
  const cwd = createTestFolder();
  const ended = [];
  for (const command of commands!.split('\n'))
    ended.push(await flatline(command.split(' ').slice(2), { cwd }));
  expect(ended.map(({ exitCode }) => exitCode)).toEqual([0, 0, 1]);
  expect(ended[2]!.stdout).toContain(shown);
});

test('ten times the size fails against a baseline, on the same trials', async () => {
  const { scenario, run, compare } = project();
  await run('before', '--update-baseline');
  scenario('heartbeat: { bytes: 68 }');
  await run('healthy');
  expect((await compare('healthy', '--baseline', '--strict')).exitCode).toBe(0);

  scenario('heartbeat: { bytes: 640 }');
  await run('broken');
  const { exitCode, headline, json } = await compare('broken', '--baseline');
  expect(exitCode).toBe(1);
  expect(headline).toMatch(/2.2 times the traffic \(.*; payload ×10\), same detection time/);
  expect(json()).toMatchObject({ paired: true, scenarios: [{ changes: { bytes: { a: 64, b: 640 } } }] });
});

test('a pattern that floods fails, whether by its code or by its interval', async () => {
  const { cwd, scenario, write, run, compare } = project();
  scenario('topology: { shape: all-to-all, nodes: 3 }', '{ fault: crash, node: n1, every: 10s, for: 4s }');
  // A process loads a module only once, so each version of the protocol file runs in a new process.
  for (const [name, copies] of [
    ['first', 1],
    ['healthy', 1],
    ['broken', 10],
  ] as const) {
    write('copies.ts', patternSending(copies));
    const flags = ['--simulate', '--trials', '4', '-p', './copies.ts', '--name', name];
    expect((await spawnFlatline(['run', './mine.yaml', ...flags], { cwd })).exitCode).toBe(0);
  }
  expect((await compare('first', 'healthy', '--strict')).exitCode).toBe(0);
  const broken = await compare('first', 'broken');
  expect([broken.exitCode, broken.headline]).toEqual([1, expect.stringContaining('10 times the traffic')]);

  await run('before', '-p', 'push');
  await run('faster', '-p', 'push:interval=10ms');
  const faster = await compare('before', 'faster');
  expect([faster.exitCode, faster.headline]).toEqual([1, expect.stringContaining('10 times the traffic')]);
});

test('other faults stay an error at another interval', async () => {
  const { scenario, run, compare } = project();
  await run('before');
  scenario('heartbeat: { interval: 50ms }', CRASH.replace('4s', '5s'));
  await run('edited');
  scenario('', CRASH.replace('4s', '5s'));
  await run('lengthened', '--interval', '1s');
  for (const name of ['edited', 'lengthened']) {
    const { exitCode, stderr } = await compare('before', name);
    expect([exitCode, stderr]).toEqual([64, expect.stringContaining('differ in phases')]);
  }
});

test('--interval compares as a changed interval, also where it lengthens crashes', async () => {
  const { run, compare } = project();
  await run('plain');
  for (const interval of ['10ms', '100ms', '500ms']) await run(`at-${interval}`, '--interval', interval);

  const same = await compare('plain', 'at-100ms', '--strict');
  expect([same.exitCode, same.json().paired]).toEqual([0, true]);
  for (const before of ['plain', 'at-100ms']) {
    const { exitCode, headline } = await compare(before, 'at-10ms');
    expect([exitCode, headline]).toEqual([1, expect.stringContaining('10 times the traffic')]);
  }
  const { changes, traffic } = (await compare('plain', 'at-500ms')).json().scenarios[0]!;
  expect(changes!.scoredTime!.b).toBeGreaterThan(30_000);
  expect(traffic!.map(({ verdict }) => verdict)).toEqual(['better', 'better', 'better']);
});

test.each(['200ms', '1s'])(
  'default detectors at %s meet their scaled twins, and are slower',
  async (interval) => {
    const { cwd, compare } = project();
    const common = ['run', './mine.yaml', '--simulate', '--trials', '4', '--reporter', 'json'];
    await flatline([...common, '--name', 'before'], { cwd });
    await flatline([...common, '--interval', interval, '--name', 'after'], { cwd });
    const { exitCode, headline, json } = await compare('before', 'after');
    expect([exitCode, headline]).toEqual([1, expect.stringMatching(/% of the traffic .*slower/)]);
    const phi = json().scenarios[0]!.rows.filter(({ detector }) => detector === 'phi');
    const thresholdOf = (label = ''): string | undefined => /threshold=(\d+)/.exec(label)?.[1];
    expect(phi.map(({ labelB }) => thresholdOf(labelB))).toEqual(['1', '3', '8', '16']);
  },
);

test('a sweep is a reproducible baseline, and is compared at common intervals', async () => {
  const { run, compare, read } = project();
  await run('first', '--interval', '50ms|100ms', '--update-baseline');
  const baseline = read('flatline-baseline.json');
  await run('again', '--interval', '50ms|100ms', '--update-baseline');
  expect(read('flatline-baseline.json')).toBe(baseline);
  const same = await compare('again', '--baseline', '--strict');
  expect([same.exitCode, same.json().paired, same.json().scenarios.length]).toEqual([0, true, 2]);

  await run('other', '--interval', '100ms|500ms');
  const other = await compare('other', '--baseline');
  expect(other.exitCode).toBe(0);
  expect(other.json()).toMatchObject({
    scenarios: [{ name: 'mine, every 100 ms', paired: false }],
    onlyA: ['mine, every 50 ms'],
    onlyB: ['mine, every 500 ms'],
  });
});

test('the working tree runs the sweep of its baseline', async () => {
  const { cwd, compare } = project();
  const flags = ['--trials', '2', '-d', 'fixed:timeout=1s'];
  await flatline(['run', 'crash', '--simulate', '--interval', '50ms|100ms', ...flags, '--update-baseline'], {
    cwd,
  });
  const { exitCode, stderr, json } = await compare(
    '--baseline',
    './flatline-baseline.json',
    '.',
    '--strict',
    ...flags,
  );
  expect(exitCode, stderr).toBe(0);
  expect(json().scenarios.map(({ name }) => name)).toEqual(['crash, every 100 ms', 'crash, every 50 ms']);
});
