/**
 * Compares the wire bytes of connection systems, live and simulated, with the kernel's counters for the same
 * programs without flatline, each in a new network namespace.
 */
import { copyFileSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { createCertificate, hasOpenssl } from '../../../dev/testing/certificates.ts';
import { JSON_REPORTER_ONLY_FLAGS, readLatestResult, spawnFlatline } from '../../../dev/testing/cli.ts';
import { readEventLog } from '../../../trace/programs/event-log/file.ts';

const TRANSPORTS = ['TCP', 'TLS', 'HTTP/2', 'WebSocket'];
const TOLERANCE = 0.1;
const PINGS_PER_SECOND = 10;
const TCP_PING_BYTES = 8;

/**
 * Prints the bytes per ping and node on the loopback interface, once the connection has settled. A busy host
 * stretches intervals, so the pings are counted as the ticks of an interval that runs beside them.
 */
const COUNT_BYTES = `
  import { readFileSync } from 'node:fs';
  import { setTimeout as sleep } from 'node:timers/promises';
  import { client, server, settings } from './ping-pong.mjs';
  const readBytes = () => Number(/lo:\\s*(\\d+)/.exec(readFileSync('/proc/net/dev', 'utf8'))[1]);
  const context = { host: '127.0.0.1', port: 7000, up() {} };
  for (const start of [server, client]) await start(context, { ...settings, transport: Number(process.argv[2]) });
  let ticks = 0;
  setInterval(() => ticks++, settings.interval);
  await sleep(2050);
  const [bytes, firstTick] = [readBytes(), ticks];
  await sleep(8000);
  console.log((readBytes() - bytes) / (ticks - firstTick) / 2);
  process.exit();`;

const cwd = mkdtempSync(join(tmpdir(), 'flatline-wire-'));
afterAll(() => rmSync(cwd, { recursive: true, force: true }));

function runInNamespace(...command) {
  const script = 'ip link set lo mtu 1500 gso_max_segs 1 up && exec "$@"';
  return execa('unshare', ['--map-root-user', '--net', 'sh', '-c', script, 'sh', ...command], {
    cwd,
    reject: false,
  });
}

async function countInKernel(transport) {
  const { stdout, stderr } = await runInNamespace(process.execPath, 'count.mjs', String(transport));
  expect(stderr).toBe('');
  return Number(stdout);
}

async function runAllTransports(seconds, flags) {
  writeFileSync(
    join(cwd, 'quiet.yaml'),
    JSON.stringify({ warmup: '1s', duration: `${seconds}s`, trials: 1 }),
  );
  const system = ['--system', './ping-pong.mjs:transport=0|1|2|3'];
  const output = ['--out', 'out', ...JSON_REPORTER_ONLY_FLAGS];
  const { exitCode, stderr } = await spawnFlatline(['run', './quiet.yaml', ...system, ...flags, ...output], {
    cwd,
  });
  expect(exitCode, stderr).toBe(0);
  return readLatestResult(cwd).scenarios[0].rows.map(({ metrics }) => metrics);
}

/** Counts the pings of the TCP client in the measured time, as its own process recorded them. */
function countLivePings(seconds) {
  const folder = join(cwd, 'out/latest/event-logs');
  const tcpLog = readdirSync(folder).find((name) => name.includes('transport=0'));
  const { warmup, events } = readEventLog(join(folder, tcpLog));
  const isMeasured = ({ at }) => at >= warmup && at < warmup + 1000 * seconds;
  return events.filter(({ kind, node }) => kind === 'timer-fired' && node === 'client').filter(isMeasured)
    .length;
}

function expectClose(name, reported, reference) {
  const figures = `${name}: ${reported.toFixed(1)}, reference ${reference.toFixed(1)}`;
  expect.soft(Math.abs(reported / reference - 1), figures).toBeLessThan(TOLERANCE);
}

const canRun = (await hasOpenssl()) && !(await runInNamespace('true')).failed;

describe.skipIf(!canRun)('the wire bytes of ping and pong are within 10 % of the kernel’s counters', () => {
  let counted = [];
  beforeAll(async () => {
    copyFileSync(
      new URL('../../../dev/testing/subjects/ping-pong.js', import.meta.url),
      join(cwd, 'ping-pong.mjs'),
    );
    writeFileSync(join(cwd, 'count.mjs'), COUNT_BYTES);
    await createCertificate(cwd, 'localhost');
    counted = await Promise.all(TRANSPORTS.map((_, transport) => countInKernel(transport)));
  });

  // The host's load differs between the two measurements, and with it the number of pings in a second.
  test('live', async () => {
    const seconds = 8;
    const rows = await runAllTransports(seconds, ['--keep-logs']);
    for (const [i, transport] of TRANSPORTS.entries()) {
      const perMessage = rows[i].wire_bytes_sent.value / rows[i].messages_sent.value;
      expectClose(`${transport}, bytes per message`, perMessage, counted[i]);
    }
    const payloadPerSecond = (countLivePings(seconds) * TCP_PING_BYTES) / seconds;
    expectClose('TCP, payload per second', rows[0].bytes_sent.value, payloadPerSecond);
  });

  // A simulated trial also counts its handshakes, so it is long enough for them not to matter.
  test('simulated', async () => {
    const rows = await runAllTransports(60, ['--simulate']);
    for (const [i, transport] of TRANSPORTS.entries())
      expectClose(`${transport}, B/s`, rows[i].wire_bytes_sent.value, counted[i] * PINGS_PER_SECOND);
  });
});
