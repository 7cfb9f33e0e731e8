/** Probes of a client that is stopped from second 5 to second 15. */
import type { Socket } from 'node:net';
import { promisify } from 'node:util';
import type { KernelProbes, ProbeEnd } from '../probe-end.ts';

/** Returns a server that acts on each connection at the given seconds. */
function serveSteps(steps: Record<number, (socket: Socket) => unknown>): (end: ProbeEnd) => void {
  return (end) =>
    end.serveQuietly((socket) => {
      for (const [second, step] of Object.entries(steps)) end.at(Number(second), () => step(socket));
    });
}

/** Runs `work` in the immediate of a timer that becomes due during the pause. */
function afterOverdueTimer(end: ProbeEnd, work: () => void): void {
  end.at(10, () => setImmediate(work));
}

function writeWhenOverdue(end: ProbeEnd): void {
  const socket = end.dial();
  end.at(10, () => end.write(socket, 'x'));
}

export const PAUSE_PROBES: KernelProbes = {
  'timer-before-input': {
    server: serveSteps({ 7: (socket) => socket.write('x') }),
    client: (end) => {
      end.dial();
      end.at(10, () => {
        end.log('timer');
        setImmediate(() => end.log('immediate'));
      });
    },
  },
  'data-and-fin': {
    server: serveSteps({ 7: (socket) => socket.write('x'), 8: (socket) => socket.destroy() }),
    client: (end) => end.dial(),
  },
  'data-and-rst': {
    server: serveSteps({ 7: (socket) => socket.write('x'), 8: (socket) => socket.resetAndDestroy() }),
    client: (end) => end.dial(),
  },
  'late-ping-after-close': {
    server: serveSteps({ 8: (socket) => socket.destroy() }),
    client: writeWhenOverdue,
  },
  'late-ping-after-rst': {
    server: serveSteps({ 8: (socket) => socket.resetAndDestroy() }),
    client: writeWhenOverdue,
  },
  'data-fin-immediate': {
    server: serveSteps({ 7: (socket) => socket.end('x') }),
    client: (end) => {
      end.dial();
      afterOverdueTimer(end, () => end.log('immediate'));
    },
  },
  'backlog-before-immediate': {
    server: serveSteps({ 7: (socket) => socket.write(Buffer.alloc(100_000)) }),
    client: (end) => {
      const socket = end.dialQuietly().resume();
      afterOverdueTimer(end, () => end.log(`read more than 64 KiB: ${socket.bytesRead > 65_536}`));
    },
  },
  'promise-before-immediate': {
    server: serveSteps({ 7: (socket) => socket.write('x') }),
    client: async (end) => {
      afterOverdueTimer(end, () => end.log('immediate'));
      for await (const data of end.dialQuietly()) end.log(`data ${data}`);
    },
  },
  'interval-no-catch-up': {
    client: (end) => {
      let ticks = 0;
      const timer = setInterval(() => ticks++, 1500);
      end.at(17, () => {
        end.log(`ticks ${ticks}`);
        clearInterval(timer);
      });
    },
  },
  'udp-overflow': {
    server: (end) => {
      const socket = end.createUdpSocket().bind(end.port);
      const send = promisify<string, number, string>(socket.send.bind(socket));
      socket.on('message', (_data, sender) =>
        end.at(7, async () => {
          for (let sent = 0; sent < 1000; sent++) await send('beat', sender.port, sender.address);
        }),
      );
    },
    client: (end) => {
      let received = 0;
      const socket = end.createUdpSocket().on('message', () => received++);
      socket.send('x', end.port, end.host);
      afterOverdueTimer(end, () => end.log(`before the immediate ${received}`));
      end.at(17, () => end.log(`received about ${Math.round(received / 100) * 100}`));
    },
  },
};
