import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { findSurvivingProcesses } from '../../../dev/testing/processes.ts';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import { LiveCluster } from './cluster.ts';
import { NodeProcessManager } from './processes.ts';
import { startOrphanReaper } from './reaper.ts';

/** Whether a process has used a second of CPU time, which is several times what Node needs to start. */
async function hasComputed(pid: number) {
  const { stdout } = await execa('ps', ['-o', 'time=', '-p', String(pid)]);
  return Number(stdout.split(':').at(-1)) >= 1;
}

test('the fault busy starts one computing process per core, and ends them', async () => {
  const reaper = await startOrphanReaper();
  onTestFinished(() => reaper.close());
  const pids: number[] = [];
  const watch = (pid: number) => {
    pids.push(pid);
    reaper.watch(pid);
  };
  const nodes = new NodeProcessManager(createTestFolder(), reaper, () => expect.unreachable());
  const cluster = new LiveCluster(nodes, { ...reaper, watch }, 0n, []);
  onTestFinished(() => cluster.close());
  const undo = await cluster.busy(2);
  await expect.poll(() => Promise.all(pids.map(hasComputed)), { interval: 250 }).toEqual([true, true]);
  await undo();
  const burners = pids.map((pid) => ({ pid, command: 'burner' }));
  expect(await findSurvivingProcesses(burners, 0)).toEqual([]);
});
