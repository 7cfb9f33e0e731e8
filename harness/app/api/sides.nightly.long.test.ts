/** Further cases of `compare` on commits: missing files, failed runs and connection systems. */
import { chmodSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { createRepository, SCENARIO } from '../../dev/testing/compared-commits.ts';
import { writeTestFiles } from '../../dev/testing/projects.ts';
import type { CompareResult } from '../../judge/compare/result.ts';

const CONNECTION_PROJECT = '{ name: chat, system: ./chat.mjs, scenarios: [idle] }';
const CONNECTION_SYSTEM = `
export const settings = { interval: 1000, timeout: 1000 };
export function server() {}
export function client() {}
`;

test('suggests an absolute path for a file that a commit does not have', async () => {
  const { cwd, commit, compare, leftovers } = await createRepository();
  await commit({ 'new.yaml': SCENARIO.replace('{ use: ./mine.ts }, ', '') });
  const missing = await compare('HEAD~1', '.', './new.yaml');
  expect(missing.exitCode).toBe(64);
  const absolute = join(cwd, 'new.yaml');
  expect(missing.stderr).toMatch(/\.\/new\.yaml does not exist in commit [0-9a-f]{10} \[file-not-found\]\n/);
  expect(missing.stderr).toContain(`give its absolute path: ${absolute}`);
  expect((await compare('HEAD~1', '.', './mine.yaml', '-d', './none.ts')).stderr).toMatch(
    /\.\/none\.ts does not exist in commit/,
  );
  const { exitCode, stderr } = await compare('HEAD~1', '.', absolute, '--trials', '2');
  expect(exitCode, stderr).toBe(0);
  expect(await leftovers()).toEqual([]);
});

test('skips the project of a real system if another can be simulated', async () => {
  const { commit, compare } = await createRepository();
  const projects = `projects: [${CONNECTION_PROJECT}, { name: mine, scenarios: [./mine.yaml] }]`;
  await commit({ 'chat.mjs': CONNECTION_SYSTEM, 'flatline.config.yaml': projects });
  const { exitCode, stderr } = await compare('HEAD', '.', '--observe', '20s');
  expect(exitCode, stderr).toBe(0);
  expect(stderr).toContain('skipping live projects: chat');
});

test('simulates two versions of a connection system, and finds the one that broke', async () => {
  const { commit, compare } = await createRepository();
  const healthy = readFileSync(new URL('../../dev/testing/subjects/heartbeat.js', import.meta.url), 'utf8');
  const projects = 'projects: [{ name: chat, cluster: simulated, system: ./chat.mjs, scenarios: [silent] }]';
  await commit({ 'chat.mjs': healthy, 'flatline.config.yaml': projects });
  await commit({ 'chat.mjs': healthy.replace('neverChecks: false', 'neverChecks: true') });
  const { exitCode, stdout, stderr } = await compare('HEAD~1', 'HEAD', '--trials', '10', '--json');
  expect(exitCode, stderr).toBe(1);
  expect((JSON.parse(stdout) as CompareResult).scenarios).toMatchObject([
    { name: 'chat › silent', clusters: ['simulated'], virtualTime: true },
  ]);
});

test('shows why a run failed, and its command', async () => {
  const { commit, compare, leftovers } = await createRepository();
  await commit({ 'mine.ts': 'export default 7;\n' });
  const { exitCode, stderr } = await compare('HEAD', 'HEAD~1', './mine.yaml', '--observe', '20s');
  expect(exitCode).toBe(69);
  expect(stderr).toMatch(/^error: flatline run failed in commit [0-9a-f]{10}: .*\[command-failed\]$/m);
  expect(stderr).toMatch(/^ {2}at: flatline run \.\/mine\.yaml .*--observe 20s.*/m);
  expect(stderr).not.toContain('flatline-compare-');
  expect(await leftovers()).toEqual([]);
});

test('gives the commands that compare two versions of a real system', async () => {
  const { commit, compare, leftovers } = await createRepository();
  await commit({ 'flatline.config.yaml': 'projects: [{ name: store, system: etcd, scenarios: [crash] }]' });
  const { exitCode, stderr } = await compare('HEAD', '.');
  expect(exitCode).toBe(64);
  expect(stderr).toContain(
    'fix: run `flatline run --project store --name before` on the old code and `flatline run --project store --name after` on the new code, then `flatline compare before after`',
  );
  expect(await leftovers()).toEqual([]);
});

test('ends detectors in other languages when interrupted', async () => {
  const { cwd, compare } = await createRepository();
  // This detector program keeps running even after its standard input is closed.
  const program = `#!${process.execPath}
const answer = (line) => line.includes('"flatline"') ? { name: 'slow', params: {} }
  : line.includes('"params"') ? {} : { deadline: JSON.parse(line).at + 300 };
require('readline').createInterface({ input: process.stdin }).on('line', (line) => console.log(JSON.stringify(answer(line))));
setInterval(() => undefined, 1000);
`;
  writeTestFiles(cwd, { 'slow.sh': program });
  chmodSync(join(cwd, 'slow.sh'), 0o755);
  const path = join(cwd, 'slow.sh');
  const left = async (): Promise<string[]> =>
    (await execa('ps', ['-A', '-o', 'args='])).stdout
      .split('\n')
      .filter((line) => line === `${process.execPath} ${path}`);
  const running = compare('.', '.', './mine.yaml', '--observe', '20h', '-d', path);
  onTestFinished(() => void running.kill('SIGKILL'));
  await expect.poll(left).not.toEqual([]);
  running.kill('SIGINT');
  expect((await running).exitCode).toBe(130);
  await expect.poll(left, { timeout: 5000 }).toEqual([]);
});
