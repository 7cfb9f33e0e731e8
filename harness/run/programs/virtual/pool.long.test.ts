import { globSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { planRun } from '../../../app/config/select.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import { isProcessRunning } from '../../../base/platform/signals.ts';
import { normalizeRequestedSystems } from '../../../candidates/programs/real-systems.ts';
import { flatline, spawnFlatline } from '../../../dev/testing/cli.ts';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import { SimulationChild } from './child-handle.ts';
import { withSharedChildren } from './child-reserve.ts';
import { VirtualTrialPool } from './pool.ts';

const HEARTBEAT = readFileSync(
  new URL('../../../dev/testing/subjects/heartbeat.js', import.meta.url),
  'utf8',
);

/** Returns the heartbeat with code that each end runs when its connection is up. */
function runOnConnect(code: string): string {
  return HEARTBEAT.replace('isUp = true;', `isUp = true; ${code}`);
}

/** Returns the heartbeat with code that the client runs when it starts. */
function runOnStart(code: string): string {
  return HEARTBEAT.replace(/^export function client\(.*\{$/m, (start) => `${start} ${code}`);
}

async function planTrial(scenario: string, source = HEARTBEAT): Promise<TrialPlan> {
  const folder = createTestFolder();
  writeFileSync(join(folder, 'heartbeat.mjs'), source);
  const systems = normalizeRequestedSystems({ written: './heartbeat.mjs', folder, where: 'test' });
  const { scenarios } = await planRun(undefined, { named: [scenario], systems, cluster: 'simulated' });
  return scenarios[0]!.planOf(0);
}

async function openPool(options: Parameters<typeof VirtualTrialPool.open>[0]): Promise<VirtualTrialPool> {
  const pool = await VirtualTrialPool.open(options);
  onTestFinished(() => pool.close());
  return pool;
}

test('a trial records its connects and its bytes, whatever ran before it in the same child', async () => {
  const pool = await openPool({ jobs: 1 });
  const plan = await planTrial('reset-mid-ping');
  const first = await pool.simulateTrial(plan);
  const idle = await pool.simulateTrial(await planTrial('idle'));
  expect(await pool.simulateTrial(plan)).toEqual(first);

  // The client reconnects 100 ms after each of the eight resets.
  const resets = [...new Set(plan.faultEvents.flatMap(({ fault, from }) => (fault === 'reset' ? from : [])))];
  const connects = first.opened['client-server']!;
  expect(connects.map((at, i) => at - resets[i]!)).toEqual(Array(8).fill(100));

  // Each end sends a ping and a pong of five bytes in each interval.
  const { messages, bytes } = idle.traffic['system']!;
  expect(messages).toBe(4 * Math.floor(idle.end.end / 500));
  expect(bytes).toBe(5 * messages);
  expect(idle.nodes.flatMap(({ usage }) => usage)).toEqual([]);
});

test('a child that does not respond is given up, and the next trial gets a new one', async () => {
  // The limit is below the CPU time at which the child itself would stop the loop.
  const pool = await openPool({ jobs: 1, maxTurnTime: 3000 });
  await expect(pool.simulateTrial(await planTrial('idle', runOnConnect('for (;;);')))).rejects.toMatchObject({
    code: 'unsupported',
    message: expect.stringContaining('blocked the event loop'),
  });
  expect((await pool.simulateTrial(await planTrial('idle'))).end.how).toBe('complete');
});

test('a child whose memory has grown is replaced, and any other child is kept', async () => {
  vi.stubEnv('NODE_OPTIONS', '--max-old-space-size=256 --max-semi-space-size=2');
  const starts = vi.spyOn(SimulationChild.prototype, 'waitUntilReady');
  onTestFinished(() => {
    starts.mockRestore();
    vi.unstubAllEnvs();
  });
  const pool = await openPool({ jobs: 1 });
  const modest = await planTrial('silent');
  // The array takes 120 MB, and outlives the trial because all processes share the built-in module.
  const leak = `process.getBuiltinModule('node:os').kept ??= new Array(15e6).fill(0.5);`;
  const first = await pool.simulateTrial(modest);
  await pool.simulateTrial(await planTrial('silent', runOnConnect(leak)));
  expect(starts).toHaveBeenCalledTimes(1);
  expect(await pool.simulateTrial(modest)).toEqual(first);
  expect(starts).toHaveBeenCalledTimes(2);
});

test('a child outlasts a program that fails to start, but not one that is refused', async () => {
  const pool = await openPool({ jobs: 1 });
  const healthy = await planTrial('silent');
  const first = await pool.simulateTrial(healthy);
  const starts = vi.spyOn(SimulationChild.prototype, 'waitUntilReady');
  onTestFinished(() => starts.mockRestore());

  const leftovers = 'globalThis.setInterval(() => {}, 1); Math.floor = () => 0; globalThis.left = true;';
  const failing = await planTrial('silent', runOnStart(`${leftovers} throw new Error('no config');`));
  await expect(pool.simulateTrial(failing)).rejects.toThrow('no config');
  expect(await pool.simulateTrial(healthy)).toEqual(first);
  expect(starts).toHaveBeenCalledTimes(0);

  const refused = await planTrial('silent', runOnStart("new BroadcastChannel('tabs');"));
  await expect(pool.simulateTrial(refused)).rejects.toMatchObject({ code: 'unsupported' });
  expect(await pool.simulateTrial(healthy)).toEqual(first);
  expect(starts).toHaveBeenCalledTimes(1);
});

test('a failing self-test blames the version of Node.js', async () => {
  const cwd = createTestFolder();
  writeFileSync(join(cwd, 'heartbeat.mjs'), HEARTBEAT);
  const failure = new Error('the self-test of TCP failed');
  const ready = vi.spyOn(SimulationChild.prototype, 'waitUntilReady').mockRejectedValue(failure);
  onTestFinished(() => ready.mockRestore());
  const args = ['run', 'idle', '--system', './heartbeat.mjs', '--simulate'];
  // A changed variable keeps the run from reusing a child of an earlier test.
  const { exitCode, stderr } = await flatline(args, { cwd, env: { FEED_REGION: 'west' } });
  expect(stderr).toContain(`Node.js ${process.versions.node} cannot simulate programs`);
  expect(exitCode).toBe(69);
});

test('a preload that loads sockets is left out, with a warning', async () => {
  const cwd = createTestFolder();
  writeFileSync(join(cwd, 'heartbeat.mjs'), HEARTBEAT);
  writeFileSync(join(cwd, 'early.cjs'), "require('node:dgram');");
  const env = { NODE_OPTIONS: `--require=${join(cwd, 'early.cjs')}` };
  const { exitCode, stdout, stderr } = await spawnFlatline(
    ['run', 'idle', '--system', './heartbeat.mjs', '--simulate', '--jobs', '1'],
    { cwd, env },
  );
  expect(stdout).toContain('NODE_OPTIONS');
  expect(exitCode, stderr).toBe(0);
});

test.skipIf(process.platform !== 'linux').each(['SIGINT', 'SIGKILL'] as const)(
  'neither a child in an endless loop nor its files outlive %s',
  async (signal) => {
    const cwd = createTestFolder();
    const temporary = createTestFolder();
    const writePid = `fs.writeFileSync('pid-' + fs.readlinkSync('/proc/self'), '');`;
    writeFileSync(
      join(cwd, 'stuck.mjs'),
      `import fs from 'node:fs';\n${runOnConnect(`${writePid} for (;;);`)}`,
    );
    const running = spawnFlatline(['run', 'idle', '--system', './stuck.mjs', '--simulate'], {
      cwd,
      env: { TMPDIR: temporary },
    });
    const findPidFile = () => globSync('**/pid-*', { cwd: temporary })[0];
    await expect.poll(findPidFile, { timeout: 60_000 }).toBeDefined();
    const pid = Number(findPidFile()!.split('-').at(-1));
    running.kill(signal);
    const { exitCode } = await running;
    expect(exitCode).toBe(signal === 'SIGINT' ? 130 : undefined);
    await expect.poll(() => isProcessRunning(pid), { timeout: 20_000 }).toBe(false);
    await expect.poll(() => readdirSync(temporary), { timeout: 20_000 }).toEqual([]);
  },
);

test('the next pool takes over a child, unless a loaded file or the environment has changed', async () => {
  const plan = await planTrial('idle');
  const starts = vi.spyOn(SimulationChild.prototype, 'waitUntilReady');
  onTestFinished(() => {
    starts.mockRestore();
    vi.unstubAllEnvs();
  });
  const countStarts = async () => {
    starts.mockClear();
    const pool = await openPool({ jobs: 1 });
    await pool.simulateTrial(plan);
    await pool.close();
    return starts.mock.calls.length;
  };
  await withSharedChildren(async () => {
    vi.stubEnv('FEED_REGION', 'north');
    expect(await countStarts()).toBe(1);
    expect(await countStarts()).toBe(0);
    writeFileSync(plan.pattern.file, `${HEARTBEAT}\n`);
    expect(await countStarts()).toBe(1);
    vi.stubEnv('FEED_REGION', 'south');
    expect(await countStarts()).toBe(1);
  });
});
