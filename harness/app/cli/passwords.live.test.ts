/** No password reaches the terminal, a report, a stored file or the GitHub job summary. */
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { test as property } from '@fast-check/vitest';
import { expect, onTestFinished, test } from 'vitest';
import { quotePosixArgument } from '../../base/platform/quoting.ts';
import { flatline } from '../../dev/testing/cli.ts';
import { findLeakedPasswordParts, passwordArbitrary } from '../../dev/testing/passwords.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';

/**
 * Starts a server that accepts writes, and answers a Prometheus query with an error that echoes the
 * credentials.
 */
async function startServer() {
  const logins = new Set<string>();
  const server = createServer(({ url, headers }, response) => {
    const login = Buffer.from(headers.authorization?.slice('Basic '.length) ?? '', 'base64').toString();
    logins.add(login);
    if (url!.includes('/api/v1/'))
      response.writeHead(422).end(JSON.stringify({ status: 'error', error: login }));
    else response.end();
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
  });
  return { host: `127.0.0.1:${(server.address() as AddressInfo).port}`, logins };
}

async function runAndCollectOutput(args: string[]) {
  const cwd = createTestFolder();
  const env = { GITHUB_ACTIONS: 'true', GITHUB_STEP_SUMMARY: join(cwd, 'summary.md') };
  const { exitCode, stdout, stderr } = await flatline(args, { cwd, env });
  const files = readdirSync(cwd, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  const stored = files.map(({ parentPath, name }) => readFileSync(join(parentPath, name), 'latin1'));
  return { exitCode, files: files.map(({ name }) => name), output: [stdout, stderr, ...stored].join('\n') };
}

/**
 * Percent-encodes the URL delimiters in a password. Otherwise part of the password could be parsed as a host
 * name, and a test must never contact another host.
 */
function encodeDelimiters(password: string): string {
  return password.replace(/[/?#]|%(?=40)/g, encodeURIComponent);
}

const ONCE = ['--times', '1', '--calm', '100ms'];

property.prop([passwordArbitrary, passwordArbitrary], { seed: 1, numRuns: 6, endOnFailure: true })(
  'outage logs in with any password, and shows it nowhere',
  async (password, other) => {
    const { host, logins } = await startServer();
    const { exitCode, files, output } = await runAndCollectOutput([
      'outage',
      '--write',
      `POST http://me:${encodeDelimiters(password)}@${host}/{n}`,
      '--break',
      `PGPASSWORD=${quotePosixArgument(other)} true`,
      '--read',
      `PGPASSWORD=${quotePosixArgument(other)} sh -c 'printf "%s refused" "$PGPASSWORD"; exit 1'`,
      ...ONCE,
    ]);
    expect(exitCode, output).toBe(0);
    expect([...logins]).toEqual([`me:${password}`]);
    expect(files).toEqual(expect.arrayContaining(['summary.md', 'outage.html', 'tries.json']));
    expect(output).toMatch(/cannot read the writes back: ?••• refused/);
    expect(findLeakedPasswordParts(password + other, output)).toEqual([]);
  },
);

property.prop([passwordArbitrary], { seed: 2, numRuns: 30 })(
  'no error shows a password',
  async (password) => {
    const { host } = await startServer();
    const login = `me:${encodeDelimiters(password)}@`;
    for (const [exit, ...args] of [
      [69, 'tune', '--system', 'etcd', '--prometheus', `http://${login}${host}`],
      [64, 'outage', '--write', `POST http://${login}127.0.0.1:99999`, '--break', 'true'],
      [64, 'outage', `--writ=redis://me:${password}@${host}`, '--break', 'true'],
      [64, 'worker', `redis://me:${password}@${host}/name`],
      [64, 'worker', `redis://me:${password}@${host}`, 'extra'],
    ] as const) {
      const { exitCode, output } = await runAndCollectOutput(args);
      expect([exitCode, findLeakedPasswordParts(password, output)], output).toEqual([exit, []]);
    }
  },
);

test('doctor does not show a password in TOXIPROXY_URL', async () => {
  const { host } = await startServer();
  const { stdout, stderr } = await flatline(['doctor'], {
    env: { TOXIPROXY_URL: `http://me:Kq7wZx9@${host}` },
  });
  expect(stdout + stderr).toContain(`http://me:•••@${host}`);
  expect(stdout + stderr).not.toContain('Kq7wZx9');
});
