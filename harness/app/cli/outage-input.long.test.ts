/** Checks what `flatline outage` says about the mistakes of a new user. */
import { readdirSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { flatline } from '../../dev/testing/cli.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';

const SUCCEEDING_WRITE = ['--write', 'exit 0', '--ok', '.*'];

function measure(flags: readonly string[], cwd = createTestFolder()): ReturnType<typeof flatline> {
  return flatline(['outage', '--break', 'exit 0', '--times', '1', '--calm', '200ms', ...flags], { cwd });
}

/** Starts a server that sends `reply` to each client, and returns its host and port. */
async function startServer(reply: string): Promise<string> {
  const server = createServer((socket) => {
    socket.on('error', () => undefined).once('data', () => socket.end(reply));
  });
  onTestFinished(() => void server.close());
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test('a connection string is refused even with --ok, and its password is not shown', async () => {
  const cwd = createTestFolder();
  const { exitCode, stderr } = await measure(['--write', 'host=db password=hunter2', '--ok', '.*'], cwd);
  expect(exitCode).toBe(64);
  expect(stderr).toContain('postgres://');
  expect(stderr).not.toContain('hunter2');
  expect(readdirSync(cwd)).toEqual([]);
});

test('the advice for an address that fails is not about a command', async () => {
  const server = await startServer('HTTP/1.1 503 Service Unavailable\r\n\r\n');
  const { exitCode, stderr } = await measure(['--write', `http://${server}`, '--limit', '100ms']);
  expect(exitCode).toBe(3);
  expect(stderr).toContain('fix: check the address');
});

test('--threshold accepts the name write_downtime, and the JSON keeps its text', async () => {
  const cwd = createTestFolder();
  const flags = [...SUCCEEDING_WRITE, '--threshold', 'write_downtime: p(50) < 10s', '-o', 'out'];
  expect((await measure(flags, cwd)).stdout).toContain('Inconclusive: write_downtime p(50) < 10s');
  const { stdout } = await flatline(['report', 'out', '--json'], { cwd });
  expect(JSON.parse(stdout).checks).toMatchObject([{ text: 'write_outage p(50) < 10s' }]);
});

test.each([
  ['write_outage: p(50) < 10s', /limits only write_downtime, not write_outage/],
  ['writes_lost <= 0', /fix: .*--max-lost/],
  ['write_downtime < 10s', /write_downtime needs an aggregate/],
])('--threshold %j names the problem', async (threshold, problem) => {
  const { exitCode, stderr } = await measure([...SUCCEEDING_WRITE, '--threshold', threshold]);
  expect(exitCode).toBe(64);
  expect(stderr).toMatch(problem);
});
