import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { flatline } from '../../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../../dev/testing/projects.ts';

const SECRET = 'hunter2';
const CONTAINER = (name: string, pause: string): string => `    - name: ${name}
      args: ["--password=${SECRET}", "-Dakka.cluster.failure-detector.acceptable-heartbeat-pause=${pause}"]
`;
const TARGETS = ['--target', 'detection_time p(99) < 5s', 'false_positive_rate < 1/h'];

async function project(files: Record<string, string>): Promise<string> {
  const cwd = createTestFolder();
  const network = ['--delay', 'lognormal:median=20ms,sigma=0.5', '--fifo', '--interval', '1s', '--for', '3d'];
  expect((await flatline(['trace', 'generate', ...network, '-o', 'a.fltrace'], { cwd })).exitCode).toBe(0);
  writeTestFiles(cwd, files);
  return cwd;
}

test('--write changes the container that was chosen, and passwords stay in the file', async () => {
  const api = CONTAINER('api', '3s');
  const jobs = CONTAINER('jobs', '9s');
  const cwd = await project({ 'pod.yaml': `spec:\n  containers:\n${api}${jobs}` });
  const tune = (...settings: string[]) =>
    flatline(['tune', 'a.fltrace', '--system', 'akka', ...TARGETS, '--settings', ...settings], { cwd });

  const asked = await tune('pod.yaml');
  expect(asked.exitCode).toBe(64);
  expect(asked.stderr).toMatch(/\[invalid-file\]/);
  expect(asked.stderr).toMatch(/pod\.yaml:api +acceptable-heartbeat-pause 3s \(line 4\)/);
  expect(asked.stderr).toMatch(/pod\.yaml:jobs +acceptable-heartbeat-pause 9s \(line 6\)/);
  expect(asked.stdout).toBe('');

  const written = await tune('pod.yaml:jobs', '--write');
  expect(written.exitCode, written.stderr).toBe(1);
  expect(written.stdout).toMatch(/From pod\.yaml, jobs:\sacceptable-heartbeat-pause 9s \(line 6\)/);
  const after = readFileSync(join(cwd, 'pod.yaml'), 'utf8');
  expect(after).toMatch(/pause=3s"\]\n[\s\S]*pause=2s"\]\n$/);
  expect(after.replace('=2s', '=9s')).toBe(`spec:\n  containers:\n${api}${jobs}`);

  const reports = readdirSync(join(cwd, '.flatline'), { recursive: true })
    .map((name) => join(cwd, '.flatline', String(name)))
    .filter((path) => statSync(path).isFile())
    .map((path) => readFileSync(path, 'latin1'));
  expect(reports.length).toBeGreaterThan(2);
  for (const text of [asked.stderr, written.stdout, written.stderr, ...reports])
    expect(text.includes(SECRET)).toBe(false);
});

test('values of --system are no defaults', async () => {
  const cwd = createTestFolder();
  writeTestFiles(cwd, { 'pod.yaml': 'args: [--leader-elect-lease-duration=45s]\n' });
  const system = 'kubernetes:renew-deadline=30s';
  const { stdout } = await flatline(['tune', '--system', system, '--settings', 'pod.yaml'], { cwd });
  expect(stdout.replaceAll(/\s+/g, ' ')).toContain(
    'From --system: renew-deadline 30s. Defaults for 1 other setting.',
  );
});

test('a value that is not understood has no headline', async () => {
  const cwd = await project({ 'a.conf': `akka.cluster.failure-detector.threshold = \${LEVEL}\n` });
  const args = ['tune', 'a.fltrace', '--system', 'akka', '--settings', 'a.conf'];
  expect(await flatline(args, { cwd })).toMatchObject({
    exitCode: 64,
    stdout: '',
    stderr: expect.stringMatching(
      /\$\{LEVEL\}.*\[invalid-file\]\n +at: a\.conf:1\n +fix: .*--system akka:threshold=8/,
    ),
  });
});

test('a change can be tried on the product itself, with the command that is printed', async () => {
  const cwd = await project({});
  const { stdout } = await flatline(['tune', 'a.fltrace', '--system', 'redis-sentinel', ...TARGETS], { cwd });
  const [, command] = /(run steady --system redis-sentinel redis-sentinel:.*)/.exec(stdout) ?? [];
  const { stdout: listed, stderr } = await flatline([...(command ?? '').split(' '), '--list'], { cwd });
  expect(listed, stderr).toMatch(/2 configurations/);
});
