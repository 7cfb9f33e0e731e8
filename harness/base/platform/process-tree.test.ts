import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { pretendOperatingSystem } from '../../dev/testing/operating-system.ts';
import { hasProcFiles, readProcFile } from './proc.ts';
import { listDescendantsOutsideGroup, signalProcesses } from './process-tree.ts';
import { GROUP_LEADER_OPTIONS, isProcessRunning, signalProcessGroup } from './signals.ts';

/** Starts one child inside its group and one outside, and prints the ID of the latter. */
const LEADER_SOURCE = `
  const { spawn } = require('node:child_process');
  spawn('sleep', ['60'], { stdio: 'ignore' });
  console.log(String(spawn('sleep', ['60'], { stdio: 'ignore', detached: true }).pid));
`;
const canList = process.platform === 'linux' && existsSync('/bin/ps');

test.runIf(canList).each(['linux', 'darwin'] as const)(
  'on %s, a child that has left the group is found and killed, unless its ID was reused',
  async (platform) => {
    const leader = spawn(process.execPath, ['-e', LEADER_SOURCE], GROUP_LEADER_OPTIONS);
    onTestFinished(() => signalProcessGroup(leader.pid!, 'SIGKILL'));
    const outsider = Number(String(await once(leader.stdout, 'data')));
    pretendOperatingSystem(platform);

    const found = listDescendantsOutsideGroup(leader.pid!);
    expect(found.map(({ pid }) => pid)).toEqual([outsider]);
    signalProcesses([{ pid: outsider, startedAt: found[0]!.startedAt - 1 }], 'SIGKILL');
    expect(listDescendantsOutsideGroup(leader.pid!)).toHaveLength(1);
    signalProcesses(found, 'SIGKILL');
    await expect.poll(() => isProcessRunning(outsider), { timeout: 10_000 }).toBe(false);
  },
);

test('Windows kills a process that leads no group, even without taskkill, and cannot pause it', async () => {
  const child = spawn(process.execPath, ['-e', 'setTimeout(() => {}, 60_000)']);
  onTestFinished(() => void child.kill());
  pretendOperatingSystem('win32');
  expect(() => signalProcessGroup(child.pid!, 'SIGSTOP')).toThrow('Windows has no SIGSTOP');
  signalProcessGroup(child.pid!, 'SIGKILL');
  await once(child, 'exit');
});

test('macOS has no /proc', () => {
  pretendOperatingSystem('darwin');
  expect([hasProcFiles(), readProcFile('self/stat')]).toEqual([false, '']);
});
