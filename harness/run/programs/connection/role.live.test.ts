import { once } from 'node:events';
import { mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execaNode } from 'execa';
import { afterAll, afterEach, describe, expect, test } from 'vitest';
import { packageRoot } from '../../../base/util/host.ts';
import { findSurvivingProcesses, listDescendantProcesses } from '../../../dev/testing/processes.ts';
import { PortTakenError } from '../../cluster/live/processes.ts';
import { startOrphanReaper } from '../../cluster/live/reaper.ts';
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

async function launch(file, role, settings = {}, options = {}) {
  const events = [];
  const logPath = join(folder, `${fileCount++}.log`);
  const onEvent = (event) => events.push(event);
  const process = await launchRole({ file, role, settings, logPath, reaper, onEvent, ...options });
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

  test('sends traffic until it is stopped, and reports its CPU time and memory', async () => {
    const file = writeModule('export const client = ({ up }) => up(1, (text) => console.log(text));');
    const client = await launch(file, 'client');
    const readMessages = () => readFileSync(client.logPath, 'utf8').split('\n').slice(0, -1);
    await client.start({ host: HOST, port: 1 });
    await client.startTraffic({ bytes: 10, burst: 3 });
    await expect.poll(() => readMessages().map(({ length }) => length)).toEqual([10, 10, 10]);

    const stopTraffic = await client.startTraffic({ bytes: 10, perSecond: 100 });
    await expect.poll(() => readMessages().length).toBeGreaterThan(8);
    await stopTraffic();
    const sent = readMessages();
    await client.stall(50).ended;
    const { usage } = await client.readCounters();
    expect(readMessages()).toEqual(sent);
    expect(usage.rss).toBeGreaterThan(10e6);
    expect(usage.cpuTime).toBeGreaterThan(0);
  });

  test('drops a frozen peer, whose freeze is not lag', async () => {
    const { server, client } = await connectPair({ interval: 1500, timeout: 1500 }, QUIET);
    client.signal('SIGSTOP');
    await expect.poll(() => server.events[1]).toMatchObject({ kind: 'down', reason: 'heartbeat timeout' });
    client.signal('SIGCONT');
    await expect.poll(() => client.events[2]).toMatchObject({ kind: 'up', connection: 1 });
    expect(await readLongestDelay(client)).toBeLessThan(2000);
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
    expect(await readLongestDelay(healthy)).toBeLessThan(2000);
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
    expect(await readLongestDelay(client)).toBeGreaterThan(400);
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

describe('a role that is a command', () => {
  const ANY_ADDRESS = { host: HOST, port: 1 };

  function launchCommand(role, definition, settings = {}) {
    return launch(writeModule(`export const ${role} = ${definition};`), role, settings);
  }

  test('gets its address and settings, and keeps other braces', async () => {
    const client = await launchCommand(
      'client',
      `{ command: 'port=x; echo {host}:{port} {interval} {timeout:s} {other} $' + '{port}; sleep 600', up: /:/, down: /lost/ }`,
      { timeout: 250 },
    );
    await client.start(ANY_ADDRESS);
    await expect
      .poll(() => readFileSync(client.logPath, 'utf8'))
      .toContain('127.0.0.1:1 1500 0.25 {other} x\n');
  });

  test.runIf(process.platform === 'linux')(
    'is measured with its children, also short-lived ones',
    async () => {
      // Each child uses the CPU for a quarter of a second.
      const burn = `${JSON.stringify(process.execPath)} -e "while (process.cpuUsage().user < 250000);"`;
      const script = `read line; ${burn}; ${burn}; echo lost; sleep 600`;
      const client = await launchCommand(
        'client',
        `{ command: ${JSON.stringify(`echo ready; ${script}`)}, up: /ready/, down: /lost/, send: 'stdin' }`,
      );
      await client.start(ANY_ADDRESS);
      await expect.poll(() => client.events).toHaveLength(1);
      expect((await client.readCounters()).usage.cpuTime).toBe(0);
      await client.startTraffic({ bytes: 5, burst: 1 });
      await expect.poll(() => client.events).toHaveLength(2);
      const { cpuTime, rss } = (await client.readCounters()).usage;
      expect(cpuTime).toBeGreaterThan(400);
      expect(rss).toBeLessThan(20e6);
    },
  );

  test.runIf(process.platform === 'linux')('shows that it has waited for a core', async () => {
    // Beside a busy process on the same core, one of the lowest priority rarely gets a turn.
    const loop = 'sh -c "while :; do :; done"';
    const core = /Cpus_allowed_list:\s*(\d+)/.exec(readFileSync('/proc/self/status', 'utf8'))[1];
    const script = `taskset -c ${core} ${loop} & echo ready; taskset -c ${core} chrt --idle 0 ${loop}`;
    const client = await launchCommand('client', `{ command: '${script}', up: /ready/, down: /lost/ }`);
    await client.start(ANY_ADDRESS);
    await expect.poll(async () => await readLongestDelay(client), { interval: 250 }).toBeGreaterThan(200);
  });

  test.runIf(process.platform === 'linux').each([
    ["require('node:net').createServer().listen(0, '127.0.0.1')", /it listens on port \d+ instead/],
    [
      "require('node:dgram').createSocket('udp4').bind(PORT, '127.0.0.1')",
      /UDP, which Toxiproxy cannot carry/,
    ],
  ])('names the cause if it never listens: %s', async (program, cause) => {
    const address = await findFreeAddress();
    const command = JSON.stringify([process.execPath, '-e', program.replace('PORT', '{port}')]);
    const server = await launchCommand('server', `{ command: ${command} }`);
    await expect(server.start(address, 4000)).rejects.toThrow(cause);
  });

  test.each([
    ['no peer', '/connected/', '/disconnected/', ['up 0', 'down 0', 'up 1']],
    ['peers', '/(?<peer>.) connected/', '/(?<peer>.) disconnected/', ['up 0', 'up 1', 'down 1', 'up 2']],
    [
      'a peer only for up',
      '/(?<peer>.) connected/',
      '/disconnected/',
      ['up 0', 'up 1', 'down 0', 'down 1', 'up 2'],
    ],
  ])('reads lines that name %s', async (_, up, down, expected) => {
    const script =
      'for line in "a connected" "b connected" "b disconnected" "c connected"; do echo $line >&2; done';
    const client = await launchCommand(
      'client',
      `{ command: '${script}; sleep 600', up: ${up}, down: ${down} }`,
    );
    await client.start(ANY_ADDRESS);
    await expect
      .poll(() => client.events.map(({ kind, connection }) => `${kind} ${connection}`))
      .toEqual(expected);
    expect(client.events.find(({ kind }) => kind === 'down')).toMatchObject({
      reason: 'b disconnected',
      canSend: false,
    });
  });

  test('is restarted if its exit means down', async () => {
    const client = await launchCommand(
      'client',
      "{ command: 'echo ready; exit 7', up: /ready/, down: 'exit' }",
    );
    await client.start(ANY_ADDRESS);
    await expect.poll(() => client.events.length).toBeGreaterThan(2);
    expect(client.events.slice(0, 3)).toMatchObject([
      { kind: 'up', connection: 0 },
      { kind: 'down', connection: 0, reason: 'exit code 7' },
      { kind: 'up', connection: 1 },
    ]);
  });

  test('waits until a server listens, and does not report the probe', async () => {
    writeFileSync(
      join(folder, 'server.cjs'),
      `const server = require('node:net').createServer((socket) => {
        console.log('accepted');
        socket.on('error', () => {}).on('close', () => console.log('lost')).resume();
        socket.write('hello\\n');
      });
      setTimeout(() => server.listen(Number(process.argv[2]), '${HOST}'), 300);`,
    );
    const command = JSON.stringify([process.execPath, 'server.cjs', '{port}']);
    const server = await launchCommand('server', `{ command: ${command}, up: /accepted/, down: /lost/ }`);
    const client = await launch(HEARTBEAT, 'client', { ...QUIET, neverReconnects: true });
    const address = await findFreeAddress();
    await server.start(address);
    expect(server.events).toEqual([]);
    await client.start(address);
    await expect.poll(() => client.events).toMatchObject([{ kind: 'up' }]);
    await expect.poll(() => server.events.at(-1)).toMatchObject({ kind: 'up' });
  });

  test('gets time to shut down', async () => {
    const script = 'trap "echo bye; exit" TERM; echo ready; while :; do sleep 0.1; done';
    const client = await launchCommand(
      'client',
      `{ command: ['sh', '-c', '${script}'], up: /ready/, down: /bye/ }`,
    );
    await client.start(ANY_ADDRESS);
    await expect.poll(() => client.events).toHaveLength(1);
    await client.stop(600_000);
    expect(readFileSync(client.logPath, 'utf8')).toContain('bye');
  });

  test.each([
    ["{ command: ['/dev/null'], up: /a/, down: /b/ }", 'is not executable'],
    ["{ command: ['flatline-no-such-program'], up: /a/, down: /b/ }", 'flatline-no-such-program'],
    ["{ command: 'echo no token; exit 2', up: /ready/, down: /lost/ }", 'exit code 2: no token'],
    ["{ command: 'echo no token; exit 2', up: /ready/, down: 'exit' }", 'matches up: no token'],
  ])('fails for %s', async (definition, part) => {
    const client = await launchCommand('client', definition);
    await expect(client.start(ANY_ADDRESS).then(() => client.failure)).rejects.toMatchObject({
      code: 'detector-failed',
      message: expect.stringContaining(part),
    });
    expect(await findSurvivors(client)).toEqual([]);
  });
});

test.each(['SIGINT', 'SIGKILL'])(
  'a frozen role and its programs end when the harness gets %s',
  async (signal) => {
    const file = writeModule(
      "export const client = { command: 'echo ready; sleep 600', up: /ready/, down: 'exit' };",
    );
    const options = { file, role: 'client', settings: {}, logPath: `${file}.log` };
    const script = writeModule(
      `import { launchRole } from '${new URL('./role.ts', import.meta.url)}';`,
      `import { startOrphanReaper } from '${new URL('../../cluster/live/reaper.ts', import.meta.url)}';`,
      'const reaper = await startOrphanReaper();',
      "const onEvent = () => { role.signal('SIGSTOP'); process.send('frozen'); };",
      `const role = await launchRole({ ...${JSON.stringify(options)}, reaper, onEvent });`,
      `await role.start({ host: '${HOST}', port: 1 });`,
    );
    const harness = execaNode(script, { reject: false });
    await harness.getOneMessage();
    const processes = await listDescendantProcesses(harness.pid);
    // The reaper, the host of the role, and the command.
    expect(processes.length).toBeGreaterThanOrEqual(3);
    harness.kill(signal);
    expect(await findSurvivingProcesses(processes, 60_000)).toEqual([]);
  },
);

describe('a role that does not answer', () => {
  const BLOCKS_FOR_GOOD = 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)';

  async function startClient(body) {
    const file = writeModule(`export function client() { ${body} }`);
    const client = await launch(file, 'client', {}, { maxAnswerTime: 2000 });
    await client.start({ host: HOST, port: 1 });
    return client;
  }

  async function startBlockedClient() {
    const client = await startClient(
      `process.on('SIGHUP', () => { console.log('blocks'); ${BLOCKS_FOR_GOOD}; });`,
    );
    process.kill(client.pid, 'SIGHUP');
    await expect.poll(() => readFileSync(client.logPath, 'utf8')).toContain('blocks');
    return client;
  }

  test.each([
    ['its counters', (client) => client.readCounters()],
    ['a stall', (client) => client.stall(10).began],
  ])('is named and killed if it owes %s', async (_, ask) => {
    const client = await startBlockedClient();
    await ask(client);
    await expect(client.failure).rejects.toMatchObject({
      code: 'detector-failed',
      message: 'the client stopped answering: its event loop has been blocked for 2s',
    });
    expect(await findSurvivors(client)).toEqual([]);
  });

  test('is not waited for once it is frozen', async () => {
    const client = await startBlockedClient();
    const counters = client.readCounters();
    client.signal('SIGSTOP');
    await counters;
    expect(() => process.kill(client.pid, 0)).not.toThrow();
  });

  test('may take longer than the limit for a stall that was ordered', async () => {
    const client = await startClient('');
    const [stall] = await Promise.allSettled([Promise.race([client.stall(3000).ended, client.failure])]);
    expect(stall.status).toBe('fulfilled');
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

async function readLongestDelay(role) {
  const { recentDelays } = await role.readCounters();
  return Math.max(0, ...recentDelays.map(({ from, until }) => until - from));
}
