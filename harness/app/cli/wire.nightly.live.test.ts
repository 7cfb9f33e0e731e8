/**
 * Compares the bytes on the wire that flatline reports with the kernel's counters, each time in a new network
 * namespace.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { describe, expect, test } from 'vitest';
import type { Transport } from '../../base/model/cluster.ts';
import { computeWireCost, MTU } from '../../base/wire.ts';
import { JSON_REPORTER_ONLY_FLAGS, readLatestResult } from '../../dev/testing/cli.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';

const TOLERANCE = 0.05;
/**
 * Each heartbeat crosses the loopback interface twice: from the sender to the proxy, and from the proxy to
 * the observer.
 */
const HOPS = 2;

/**
 * A shell script that runs a command and then prints the kernel's network counters. It turns off segmentation
 * offload, so that the counters see the packets that a real link would carry.
 */
const SCRIPT = `ip link set lo mtu ${MTU} gso_max_segs 1 up && { "$@" >&2; cat /proc/net/dev; }`;

const API_CLIENT = new URL('../../run/cluster/live/toxiproxy/client.ts', import.meta.url);
/** flatline polls Toxiproxy's version to notice stalls. This preload keeps those requests out of the count. */
const WITHOUT_POLLING = `
  import { ToxiproxyApiClient } from '${API_CLIENT}';
  const { version } = ToxiproxyApiClient.prototype;
  ToxiproxyApiClient.prototype.version = async function () {
    this.knownVersion ??= await version.call(this);
    return this.knownVersion;
  };`;

const inNamespace = (command: readonly string[], cwd = '.') =>
  execa('unshare', ['--map-root-user', '--net', 'sh', '-c', SCRIPT, 'sh', ...command], {
    cwd,
    reject: false,
  });

/** Runs a command in a new network namespace, and returns the total bytes of its IP packets. */
async function kernelBytes(command: readonly string[], cwd?: string): Promise<number> {
  const { stdout } = await inNamespace(command, cwd);
  return Number(/lo:\s*(\d+)/.exec(stdout)![1]);
}

async function liveRun(transport: Transport, bytes: number, duration: string) {
  const cwd = createTestFolder();
  const scenario = {
    topology: { shape: 'star', senders: 2 },
    heartbeat: { interval: '50ms', transport, bytes },
    warmup: '500ms',
    duration,
  };
  writeFileSync(join(cwd, 'quiet.yaml'), JSON.stringify(scenario));
  const bin = fileURLToPath(new URL('bin.ts', import.meta.url));
  const args = ['run', './quiet.yaml', '-d', 'fixed:timeout=1s', '-o', 'out', ...JSON_REPORTER_ONLY_FLAGS];
  writeFileSync(join(cwd, 'preload.mjs'), WITHOUT_POLLING);
  const nodeOptions = ['--conditions=flatline-source', `--import=${join(cwd, 'preload.mjs')}`];
  const kernel = await kernelBytes([process.execPath, ...nodeOptions, bin, ...args], cwd);
  const { figures, metrics } = readLatestResult(cwd).scenarios[0]!.rows[0]!;
  const { wireBytes, seconds } = figures.traffic!;
  // Each sender has one link, so the traffic per node equals the traffic per link.
  expect(metrics['wire_bytes_sent']!.value).toBe(wireBytes);
  return { kernel, reported: wireBytes * seconds! };
}

const hasNamespaces = !(await inNamespace(['true'])).failed;

describe.skipIf(!hasNamespaces)('bytes on the wire are within 5 % of the kernel’s counters', () => {
  test.for([
    ['oneshot', 64],
    ['oneshot', 6400],
    ['stream', 64],
    ['stream', 6400],
  ] as const)('a run with transport %s and heartbeats of %i bytes', async ([transport, bytes]) => {
    // Subtracting a short run from a long run cancels out the calls to Toxiproxy's API.
    const short = await liveRun(transport, bytes, '500ms');
    const long = await liveRun(transport, bytes, '6s');
    const counted = (long.kernel - short.kernel) / HOPS;
    const reported = long.reported - short.reported;
    expect(Math.abs(reported / counted - 1), `${reported} reported, ${counted} counted`).toBeLessThan(
      TOLERANCE,
    );
  });

  test.for([64, 6400])('a datagram of %i bytes', async (bytes) => {
    const send = `
      const socket = require('node:dgram').createSocket('udp4').on('message', () => socket.close());
      socket.bind(0, '127.0.0.1', () => socket.send(Buffer.alloc(${bytes}), socket.address().port, '127.0.0.1'));`;
    expect(await kernelBytes([process.execPath, '-e', send])).toBe(computeWireCost('datagram', bytes).bytes);
  });
});
