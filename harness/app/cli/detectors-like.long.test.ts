import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { flatline } from '../../dev/testing/cli.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';

/** Creates an external detector that suspects after a silence of 3 s, and crashes at `crashesAfter` ms. */
function createLevelProgram(crashesAfter: number): string {
  const path = join(createTestFolder(), 'program');
  const source = `#!${process.execPath}
const last = new Map();
function answer({ flatline, peer, at, now }) {
  if (flatline) return { name: 'silence', threshold: 3000 };
  if (at !== undefined) last.set(peer, at);
  if (now === undefined) return {};
  if (now - last.get(peer) >= ${crashesAfter}) { console.error('underflow'); process.exit(1); }
  return { suspicion: now - last.get(peer) };
}
require('node:readline').createInterface({ input: process.stdin })
  .on('line', (line) => console.log(JSON.stringify(answer(JSON.parse(line)))));
`;
  writeFileSync(path, source, { mode: 0o755 });
  return path;
}

test('an external detector can be the original', async () => {
  const ports = ['fixed:timeout=3s', 'fixed:timeout=4s'];
  const original = createLevelProgram(Number.POSITIVE_INFINITY);
  const { exitCode, stdout } = await flatline(['detectors', 'check', ...ports, '--like', original, '--json']);
  expect(exitCode).toBe(1);
  expect(JSON.parse(stdout)).toMatchObject([
    { like: { verdict: 'alike', largestDifference: 0 } },
    { like: { differences: [{ kind: 'first-heartbeat', timeouts: { port: 4000, original: 3000 } }] } },
  ]);
});

test('an external detector that exits on a steady heartbeat is told to keep running', async () => {
  const path = join(createTestFolder(), 'program');
  const source = `#!/bin/sh
read -r line; echo '{"name":"quitter"}'
read -r line; echo '{}'
read -r line; echo '{"deadline":1e10}'
read -r line
`;
  writeFileSync(path, source, { mode: 0o755 });
  const { exitCode, stdout } = await flatline(['detectors', 'check', path, '--like', 'akka']);
  expect([exitCode, stdout]).toEqual([1, expect.stringContaining('run until standard input closes')]);
});

test('the crash of an external detector is shown once, with the silence that caused it', async () => {
  const { exitCode, stdout } = await flatline(['detectors', 'check', createLevelProgram(2000)]);
  expect(exitCode).toBe(1);
  expect(stdout.match(/exit code 1\): underflow/g)).toHaveLength(1);
  // The search for the first deadline doubles the silence, starting at 1 ms.
  expect(stdout).toContain('input: 1 heartbeat, at 10000 ms, then the level after a silence of 2048 ms');
  expect(stdout.match(/^ +✗/gm)).toHaveLength(1);
});
