/**
 * Measures the gaps between heartbeats on TCP connections of Linux that lose packets at random, for the table
 * in `simulated/stream-loss.test.ts`. It needs `ip` and `nft`, and a network namespace of its own:
 *
 *     unshare --net --map-root-user node harness/dev/kernel-probes/stream-loss.ts INTERVAL_MS LOSS_PERCENT
 */
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { networkInterfaces } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import type { Ms } from '../../base/model/cluster.ts';

const PORT = 7000;
const DURATION_MS: Ms = 60_000;
const HEARTBEATS_PER_SECOND = 500;
/** How much longer than the interval a gap must be to be counted. These lie between the usual waits. */
const EXCESS_LIMITS_MS: readonly Ms[] = [50, 150, 350, 550];

const [interval = 1000, lossPercent = 10] = process.argv.slice(2).map(Number);
if (Object.keys(networkInterfaces()).length > 0) throw new Error('run this with unshare --net');
await execa('ip', ['link', 'set', 'lo', 'up']);

const gaps: Ms[] = [];
const server = createServer((socket) => {
  let lastArrival: Ms | undefined;
  socket.on('data', () => {
    const now = performance.now();
    if (lastArrival !== undefined) gaps.push(now - lastArrival);
    lastArrival = now;
  });
});
await once(server.listen(PORT, '127.0.0.1'), 'listening');
const sockets = Array.from({ length: (HEARTBEATS_PER_SECOND * interval) / 1000 }, () =>
  connect({ port: PORT, host: '127.0.0.1', noDelay: true }),
);
await Promise.all(sockets.map((socket) => once(socket, 'connect')));

// The sender would learn of a drop in the hook `output`, and retry at once.
const rule = `tcp dport ${PORT} numgen random mod 100 < ${lossPercent} drop`;
await execa('nft', [`table ip loss { chain input { type filter hook input priority 0; ${rule}; }; }`]);

let sent = 0;
const start = performance.now();
await Promise.all(
  sockets.map(async (socket, index) => {
    for (let due = (interval * index) / sockets.length; due < DURATION_MS; due += interval) {
      await sleep(Math.max(0, start + due - performance.now()));
      socket.write(Buffer.alloc(64));
      sent++;
    }
  }),
);
const longGaps = EXCESS_LIMITS_MS.map((limit) => gaps.filter((gap) => gap > interval + limit).length);
process.stdout.write(`${JSON.stringify({ interval, lossPercent, sent, longGaps })}\n`, () => process.exit());
