import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { isProcessRunning } from '../../base/platform/signals.ts';
import { spawnFlatline } from '../../dev/testing/cli.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { readOutageMeasurement } from '../../operations/outage/judge/read.ts';
import { WRITES_JOURNAL_FILE } from '../../operations/outage/trace/format.ts';
import { TRIES_FILE } from '../../trace/format.ts';
import { JournalReader } from '../../trace/journal.ts';
import { measureOutages, type OutageOptions } from './outage.ts';

/** For how many ms the test server stops responding after a fault is injected. */
const SILENT = 1500;

let server: Server;
let silentUntil = 0;
const asked: string[] = [];

async function address(): Promise<string> {
  silentUntil = 0;
  asked.length = 0;
  server = createServer((request, response) => {
    const now = performance.now();
    if (request.url !== '/write') {
      asked.push(request.url!);
      if (request.url === '/break') silentUntil = now + SILENT;
      response.end();
    } else if (now >= silentUntil) response.end();
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

afterEach(() => {
  server.closeAllConnections();
  server.close();
});

/**
 * Returns a shell command that fetches a URL. The command uses Node.js, because curl may not be installed.
 */
const get = (url: string): string => `"${process.execPath}" -e "fetch('${url}')"`;

const measure = async (own: Partial<OutageOptions>) =>
  measureOutages({
    break: 'exit 0',
    before: [],
    logs: [],
    times: 1,
    patience: 500,
    calm: 300,
    limit: 10_000,
    spread: 1,
    seed: 1,
    env: {},
    folder: createTestFolder(),
    date: new Date(0),
    stop: new AbortController().signal,
    say: () => undefined,
    ...own,
  });

test('a server that is silent for 1.5 s', async () => {
  const url = await address();
  const folder = createTestFolder();
  const { result } = await measure({
    write: `${url}/write`,
    folder,
    break: get(`${url}/break`),
    heal: get(`${url}/heal`),
  });
  const { failed, error, isLonger } = result.settings[0]!.tries[0]!;
  expect(failed).toBeGreaterThan(SILENT - error - 1);
  expect(isLonger).toBeUndefined();
  expect(asked).toEqual(['/break', '/heal']);
  expect(readOutageMeasurement(folder)!.result).toEqual(result);
});

test('heals the cluster when it is stopped, and leaves no process', async () => {
  const url = await address();
  const stop = new AbortController();
  const file = join(createTestFolder(), 'pid');
  const client = `"${process.execPath}" -e "fs.writeFileSync('${file}', String(process.pid)); process.stdin.pipe(process.stdout)"`;
  const measured = measure({
    client,
    break: get(`${url}/break`),
    heal: get(`${url}/heal`),
    calm: 1000,
    stop: stop.signal,
    before: [get(`${url}/before`)],
  });
  const timer = setInterval(() => asked.includes('/break') && stop.abort(), 20);
  const { result } = await measured;
  clearInterval(timer);
  expect(result.settings).toMatchObject([{ tries: [{ isInterrupted: true }] }]);
  expect(asked).toEqual(['/before', '/break', '/heal']);
  const pid = Number(readFileSync(file, 'utf8'));
  // The init process may need a moment to reap the orphaned process.
  await expect.poll(() => isProcessRunning(pid), { timeout: 10_000 }).toBe(false);
});

test('heals the cluster when flatline is killed, after the command that breaks it has ended', async () => {
  const url = await address();
  const slow = `"${process.execPath}" -e "fetch('${url}/break').then(() => setTimeout(() => fetch('${url}/broken'), 1000))"`;
  const run = spawnFlatline(
    ['outage', '--write', `${url}/write`, '--break', slow, '--heal', get(`${url}/heal`), '--calm', '300ms'],
    { cwd: createTestFolder() },
  );
  await expect.poll(() => asked, { timeout: 60_000 }).toContain('/break');
  run.kill('SIGKILL');
  await run;
  await expect.poll(() => asked, { timeout: 30_000 }).toEqual(['/break', '/broken', '/heal']);
});

test('heals the cluster if the command that breaks it fails halfway, and keeps what was measured', async () => {
  const url = await address();
  const broken = measure({ write: `${url}/write`, break: 'exit 3', heal: get(`${url}/heal`) });
  await expect(broken).rejects.toMatchObject({ code: 'command-failed' });
  expect(asked).toEqual(['/heal']);
});

test('breaks nothing if no write succeeds, and says why', async () => {
  const url = await address();
  const folder = createTestFolder();
  // Freeze the clock until the shell command has finished, so that no timeout expires first on a busy
  // machine.
  const start = process.hrtime.bigint();
  const clock = vi.spyOn(process.hrtime, 'bigint').mockReturnValue(start);
  onTestFinished(() => clock.mockRestore());
  const measured = measure({
    write: 'echo no such table >&2; exit 3',
    ok: /./,
    limit: 1500,
    break: get(`${url}/break`),
    folder,
  });
  await expect.poll(() => new JournalReader(join(folder, WRITES_JOURNAL_FILE)).length).toBe(1);
  clock.mockReturnValue(start + 2_000_000_000n);
  await expect(measured).rejects.toMatchObject({
    code: 'invalid-run',
    message: expect.stringContaining('no such table'),
  });
  expect(asked).toEqual([]);
});

test('a folder can be used again until it has a measurement', async () => {
  const url = await address();
  const folder = createTestFolder();
  const unwell = measure({ write: 'exit 3', ok: /./, limit: 100, folder });
  await expect(unwell).rejects.toMatchObject({ code: 'invalid-run' });
  const { result } = await measure({ write: `${url}/write`, folder });
  await expect(measure({ write: `${url}/write`, folder })).rejects.toMatchObject({ code: 'invalid-value' });
  expect(readOutageMeasurement(folder)!.result).toEqual(result);
});

test('a running measurement keeps others out of its folder, and a killed one does not', async () => {
  const url = await address();
  const folder = createTestFolder();
  const write = `${url}/write`;
  const first = spawnFlatline([
    'outage',
    '--write',
    write,
    '--break',
    'exit 0',
    '--calm',
    '10m',
    '-o',
    folder,
  ]);
  onTestFinished(() => void first.kill('SIGKILL'));
  await expect.poll(() => existsSync(join(folder, WRITES_JOURNAL_FILE))).toBe(true);
  await expect(measure({ write, folder })).rejects.toMatchObject({ code: 'file-exists' });
  expect(existsSync(join(folder, WRITES_JOURNAL_FILE))).toBe(true);
  first.kill('SIGKILL');
  await first;
  const { result } = await measure({ write, folder });
  expect(result.settings[0]!.tries).toHaveLength(1);
  expect(readdirSync(folder).sort()).toEqual(['outage.running', TRIES_FILE, WRITES_JOURNAL_FILE].sort());
});

test('two measurements that start at the same time get folders of their own', async () => {
  const url = await address();
  const options = { write: `${url}/write`, folder: join(createTestFolder(), 'now'), uniqueFolder: true };
  const both = await Promise.all([measure(options), measure(options)]);
  expect(both.map(({ folder }) => folder)).toEqual([options.folder, `${options.folder}-2`]);
  for (const { folder, result } of both) expect(readOutageMeasurement(folder)!.result).toEqual(result);
});
