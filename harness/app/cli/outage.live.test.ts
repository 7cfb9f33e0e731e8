import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { flatline } from '../../dev/testing/cli.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';

let server: Server;
let refusesUntil = 0;

/** Starts a test server. After a request for `/break/<ms>`, the server refuses writes for that many ms. */
beforeAll(async () => {
  server = createServer(({ url = '' }, response) => {
    const now = performance.now();
    const [, length] = /^\/break\/(\d+)/.exec(url) ?? [];
    if (length !== undefined) refusesUntil = now + Number(length);
    response.writeHead(length === undefined && now < refusesUntil ? 503 : 200).end();
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
});

afterAll(() => void server.close());

async function measure(cwd: string, out: string, length: number, ...more: string[]) {
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const breaks = `"${process.execPath}" -e "fetch('${url}/break/${length}')"`;
  const common = ['--times', '4', '--calm', '300ms', '-o', out];
  return flatline(['outage', '--write', `${url}/write`, '--break', breaks, ...common, ...more], { cwd });
}

test('limits decide the exit code, and other commands read the recording', async () => {
  const cwd = createTestFolder();
  expect(await measure(cwd, 'long', 2000, '--max', '1s')).toMatchObject({ exitCode: 1 });
  const short = await measure(cwd, 'short', 500, '--max', '10s', '--compare', 'long', '--json');
  expect(short.exitCode).toBe(0);
  expect(JSON.parse(short.stdout)).toMatchObject({
    checks: [{ verdict: 'pass' }],
    comparisons: [{ a: { name: 'before' }, b: { name: 'now' }, chance: 2 / 70 }],
  });
  expect((await flatline(['compare', 'long', 'short'], { cwd })).exitCode).toBe(0);
  expect((await flatline(['compare', 'short', 'long'], { cwd })).exitCode).toBe(1);
  expect(await measure(cwd, 'longer', 2000, '--compare', 'short')).toMatchObject({ exitCode: 1 });
  expect((await flatline(['explain', 'long'], { cwd })).stdout).toContain('writes recovered');
  const report = await flatline(['report', 'long', '--json'], { cwd });
  expect(JSON.parse(report.stdout).settings[0].tries).toHaveLength(4);
});

test('a fault without effect exits 2, unless no downtime is expected', async () => {
  const cwd = createTestFolder();
  // At this pace, a busy machine is not mistaken for an outage.
  const once = ['--times', '1', '--pace', '500ms'];
  const [unexpected, expected] = await Promise.all([
    measure(cwd, 'unexpected', 0, ...once, '--max', '10s'),
    measure(cwd, 'expected', 0, ...once, '--max', '0'),
  ]);
  expect([unexpected.exitCode, expected.exitCode], expected.stderr).toEqual([2, 0]);
});
