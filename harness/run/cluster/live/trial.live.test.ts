import { mkdirSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { listLostSendTimes } from '../../../dev/testing/fault-checks.ts';
import { startTestToxiproxy } from '../../../dev/testing/live-runs.ts';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import { planFirstTestTrial } from '../../../dev/testing/scenarios.ts';
import { readLiveTrial } from '../../../trace/live-trial.ts';
import { PortPool } from './ports.ts';
import { startOrphanReaper } from './reaper.ts';
import { openToxiproxyEngine } from './toxiproxy/engine.ts';
import { runLiveTrial } from './trial.ts';

test('a trial whose port is in use starts again, and frees all ports and proxies', async () => {
  const other = createServer();
  await new Promise<void>((resolve) => other.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void other.close());
  const { port: taken } = other.address() as { port: number };
  const { url, client } = await startTestToxiproxy();
  const ports = await PortPool.open();
  const folder = createTestFolder();
  const reaper = await startOrphanReaper();
  const engine = await openToxiproxyEngine({ url, origin: 'a test' }, ports, reaper, folder);
  onTestFinished(async () => {
    await engine.close();
    await reaper.close();
  });
  mkdirSync(join(folder, 'traces'));
  const trial = join(folder, 'traces', 'test.1');
  const short = planFirstTestTrial({ phases: [{ name: 'only', for: '1s' }] });
  const stop = new AbortController().signal;
  const take = vi.spyOn(ports, 'take').mockResolvedValueOnce(taken);
  const giveBack = vi.spyOn(ports, 'giveBack');
  const end = await runLiveTrial(short, [], trial, { engine, ports, reaper, stop }, () => undefined);
  expect(end.how).toBe('complete');
  const { observations } = readLiveTrial(trial);
  // A late sender skips heartbeats, but all that it sends must arrive.
  expect(observations.map(({ heard }) => heard.at.length > 0)).toEqual(short.links.map(() => true));
  expect(observations.flatMap(listLostSendTimes)).toEqual([]);
  expect(await client.getAll()).toEqual({});
  const lent = await Promise.all(take.mock.results.map(({ value }) => value));
  expect(lent).toContain(taken);
  expect(giveBack.mock.calls.flat().sort()).toEqual(lent.sort());
});

/** Each node gets SIGINT at startup, as it would from a terminal before it has left the process group. */
async function trialWithEarlySignal(isFromUser: boolean) {
  const { url } = await startTestToxiproxy();
  const ports = await PortPool.open();
  const folder = createTestFolder();
  const reaper = await startOrphanReaper();
  const engine = await openToxiproxyEngine({ url, origin: 'a test' }, ports, reaper, folder);
  onTestFinished(async () => {
    await engine.close();
    await reaper.close();
  });
  const user = new AbortController();
  const watch = (pid: number): void => process.kill(pid, 'SIGINT') && reaper.watch(pid);
  // The harness sees the node exit before it receives its own signal.
  const forget = (pid: number): void => {
    reaper.forget(pid);
    if (isFromUser) setImmediate(() => user.abort());
  };
  const resources = { engine, ports, reaper: { ...reaper, watch, forget }, stop: user.signal };
  const short = planFirstTestTrial({ phases: [{ name: 'only', for: '1s' }] });
  return runLiveTrial(short, [], join(folder, 'test.1'), resources, () => undefined);
}

test('a node that Ctrl-C strikes while it starts interrupts the trial, and does not fail it', async () => {
  expect(await trialWithEarlySignal(true)).toMatchObject({ how: 'interrupted', end: 0 });
});

test('without Ctrl-C, the same end of a node is a failure that names the signal', async () => {
  await expect(trialWithEarlySignal(false)).rejects.toThrow(/SIGINT/);
});
