import { once } from 'node:events';
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, describe, expect, test } from 'vitest';
import { packageRoot } from '../../../base/util/host.ts';
import { findSurvivingProcesses } from '../../../dev/testing/processes.ts';
import { PortTakenError } from '../live/processes.ts';
import { startOrphanReaper } from '../live/reaper.ts';
import { launchRole } from './role.ts';

const HEARTBEAT = join(packageRoot(), 'harness/dev/testing/subjects/heartbeat.js');
const HOST = '127.0.0.1';
/** With these settings, no heartbeat is sent or missed during a test. */
const QUIET = { interval: 600_000, timeout: 600_000 };

const folder = realpathSync(mkdtempSync(join(tmpdir(), 'flatline-role-')));
const reaper = await startOrphanReaper();
const running = [];
let fileCount = 0;

afterEach(() => Promise.all(running.splice(0).map((role) => role.stop())));
afterAll(async () => {
  await reaper.close();
  rmSync(folder, { recursive: true });
});

function writeModule(...lines) {
  const file = join(folder, `${fileCount++}.mjs`);
  writeFileSync(file, [...lines, 'export const settings = { interval: 1500, timeout: 500 };'].join('\n'));
  return file;
}

async function launch(file, role, settings = {}) {
  const events = [];
  const logPath = join(folder, `${fileCount++}.log`);
  const onEvent = (event) => events.push(event);
  const process = await launchRole({ file, role, settings, logPath, reaper, onEvent });
  running.push(process);
  return Object.assign(process, { events, logPath });
}

async function findFreeAddress() {
  const probe = createServer().listen(0, HOST);
  await once(probe, 'listening');
  const { port } = probe.address();
  await once(probe.close(), 'close');
  return { host: HOST, port };
}

async function connectPair(serverSettings, clientSettings = serverSettings) {
  const server = await launch(HEARTBEAT, 'server', serverSettings);
  const client = await launch(HEARTBEAT, 'client', clientSettings);
  const address = await findFreeAddress();
  await server.start(address);
  await client.start(address);
  await expect.poll(() => Math.min(server.events.length, client.events.length)).toBeGreaterThan(0);
  return { server, client };
}

const findSurvivors = ({ pid }) => findSurvivingProcesses([{ pid, command: 'role' }]);

describe('a role that is a function', () => {
  test('reports a connection and its end, on the shared clock', async () => {
    const { server, client } = await connectPair(QUIET);
    const killedAt = process.hrtime.bigint();
    server.kill();
    await expect.poll(() => client.events.length).toBe(2);
    expect(client.events).toMatchObject([
      { kind: 'up', connection: 0, canSend: true },
      { kind: 'down', connection: 0, reason: 'closed' },
    ]);
    expect(client.events.map(({ at }) => at > killedAt)).toEqual([false, true]);
  });

  test('sends traffic, and counts its bytes and writes', async () => {
    const { server, client } = await connectPair(QUIET);
    await client.startTraffic({ bytes: 10, burst: 3 });
    // "hello\n", and three times "data ", 10 bytes and a line break.
    await expect.poll(() => server.readCounters()).toMatchObject({ bytesReceived: 54, bytesSent: 6 });
    expect(await client.readCounters()).toMatchObject({ bytesSent: 54, writes: 4, bytesReceived: 6 });

    const stopTraffic = await client.startTraffic({ bytes: 10, perSecond: 100 });
    await expect.poll(async () => (await client.readCounters()).writes).toBeGreaterThan(8);
    await stopTraffic();
    const { writes, rss, cpuTime } = await client.readCounters();
    await client.stall(50).ended;
    expect((await client.readCounters()).writes).toBe(writes);
    expect(rss).toBeGreaterThan(10e6);
    expect(cpuTime).toBeGreaterThan(0);
  });

  test('drops a frozen peer, whose freeze is not lag', async () => {
    const { server, client } = await connectPair({ interval: 1500, timeout: 1500 }, QUIET);
    client.signal('SIGSTOP');
    await expect.poll(() => server.events[1]).toMatchObject({ kind: 'down', reason: 'heartbeat timeout' });
    client.signal('SIGCONT');
    await expect.poll(() => client.events[2]).toMatchObject({ kind: 'up', connection: 1 });
    expect((await client.readCounters()).longestLag).toBeLessThan(2000);
  });

  test('runs late timers before it reads sockets after a stall, which is not lag', async () => {
    const settings = { interval: 200, timeout: 2000 };
    const pinging = { ...QUIET, interval: 200 };
    const pairs = await Promise.all([
      connectPair(pinging, settings),
      connectPair(pinging, { ...settings, checksBeforeReading: 1 }),
    ]);
    const [healthy, buggy] = pairs.map(({ client }) => client);
    await Promise.all([healthy.stall(3000).ended, buggy.stall(3000).ended]);
    await expect.poll(() => buggy.events[1]).toMatchObject({ kind: 'down', reason: 'heartbeat timeout' });
    expect((await healthy.readCounters()).longestLag).toBeLessThan(2000);
    expect(healthy.events).toHaveLength(1);
  });

  test('measures a delay that nobody ordered', async () => {
    const file = writeModule(
      'export function client({ up, down }) {',
      '  up(1);',
      '  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 500);',
      '}',
    );
    const client = await launch(file, 'client');
    await client.start({ host: HOST, port: 1 });
    expect(client.events).toMatchObject([{ kind: 'up', canSend: false }]);
    expect((await client.readCounters()).longestLag).toBeGreaterThan(400);
  });

  test('steps only the wall clock', async () => {
    const settings = { interval: 600_000, timeout: 500 };
    const { server, client } = await connectPair(settings, { ...settings, usesWallClock: true });
    await server.stepWallClock(3_600_000);
    await client.stepWallClock(3_600_000);
    await expect.poll(() => client.events[1]).toMatchObject({ kind: 'down', reason: 'heartbeat timeout' });
    await expect.poll(() => server.events[1]).toMatchObject({ kind: 'down', reason: 'closed' });
  });
});

describe('a role that fails', () => {
  test.each([
    ['throws', "  throw new Error('oops');", ':2:9'],
    ['throws in a timer', "  setTimeout(() => { throw new Error('oops'); });", ':2:28'],
    ['rejects', "  return Promise.reject(new Error('oops'));", ':2:25'],
    ['throws inside Node.js', "  new URL('oops');", ':2:3'],
  ])('names the line that %s, and exits', async (_, line, position) => {
    const file = writeModule('export function client() {', line, '}');
    const client = await launch(file, 'client');
    const failed = client.start({ host: HOST, port: 1 }).then(() => client.failure);
    await expect(failed).rejects.toMatchObject({ code: 'detector-failed', where: `${file}${position}` });
    expect(await findSurvivors(client)).toEqual([]);
  });

  test('shows the last output of a role that exits', async () => {
    const file = writeModule("export function client() { console.error('no token'); process.exit(3); }");
    const client = await launch(file, 'client');
    await expect(client.start({ host: HOST, port: 1 })).rejects.toThrow('(exit code 3): no token');
  });

  test('gives up on a server that never listens', async () => {
    const file = writeModule('export function server() {}');
    const server = await launch(file, 'server');
    const address = await findFreeAddress();
    await expect(server.start(address, 300)).rejects.toMatchObject({
      code: 'detector-failed',
      message: expect.stringContaining(`listen on ${HOST}:${address.port}`),
      where: file,
    });
    expect(await findSurvivors(server)).toEqual([]);
  });

  test('reports a port that is in use', async () => {
    const other = createServer().listen(0, HOST);
    await once(other, 'listening');
    const server = await launch(HEARTBEAT, 'server');
    await expect(server.start({ host: HOST, port: other.address().port })).rejects.toThrow(PortTakenError);
    other.close();
  });
});
