/** Starts `flatline trace record` and `flatline trace send` as child processes. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { readTrace } from '../../trace/read.ts';
import { listObservations } from '../../trace/trace.ts';
import { spawnFlatline } from './cli.ts';
import { createTestFolder } from './projects.ts';

export const RECORDER_INTERVAL_FLAGS = ['--interval', '50ms'];

/** Starts a recorder on free UDP and TCP ports, and resolves once it is listening. */
export async function startRecorderProcess(...args: string[]) {
  const cwd = createTestFolder();
  const run = spawnFlatline(
    ['trace', 'record', '-o', 'a.fltrace', ...RECORDER_INTERVAL_FLAGS, '--udp', '0', '--tcp', '0', ...args],
    {
      cwd,
    },
  );
  onTestFinished(() => void run.kill('SIGKILL'));
  let stderr = '';
  run.stderr!.on('data', (chunk: Buffer) => {
    stderr += String(chunk);
  });
  await expect.poll(() => stderr, { timeout: 30_000 }).toMatch(/listening on .*\n/);
  const udp = Number(/udp 127.0.0.1:(\d+)/.exec(stderr)![1]);
  const tcp = Number(/tcp 127.0.0.1:(\d+)/.exec(stderr)![1]);
  const path = join(cwd, 'a.fltrace');
  return {
    run,
    cwd,
    path,
    udp: udp!,
    tcp: tcp!,
    said: () => stderr,
    until: (what: RegExp) => expect.poll(() => stderr, { timeout: 30_000, interval: 20 }).toMatch(what),
    observation: (peer: string) => listObservations(readTrace(path)).find(({ link }) => link.from === peer)!,
  };
}

export function startSenderProcess(port: number, ...args: string[]) {
  const run = spawnFlatline(['trace', 'send', `127.0.0.1:${port}`, ...RECORDER_INTERVAL_FLAGS, ...args]);
  onTestFinished(() => void run.kill('SIGKILL'));
  return run;
}

/** Counts the heartbeats from a peer in a trace that is still being recorded. */
export function countRecordedHeartbeats(path: string, peer: string): number {
  if (!existsSync(`${path}.part`)) return 0;
  const observation = listObservations(readTrace(`${path}.part`)).find(({ link }) => link.from === peer);
  return observation?.heard.at.length ?? 0;
}
