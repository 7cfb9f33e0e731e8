/** Probes of TCP on a healthy link: opening, closing, resets, timeouts and full buffers. */
import { once } from 'node:events';
import net from 'node:net';
import { ignore, type KernelProbes, type ProbeEnd } from '../probe-end.ts';

const MEBIBYTE = 1 << 20;
/** More than the buffers of both kernels hold. */
const FLOOD_BYTES = 32 * MEBIBYTE;
const PAUSED = { pauseOnConnect: true };

function resetAtSecond2(end: ProbeEnd): net.Socket {
  const socket = end.dial();
  end.at(2, () => socket.resetAndDestroy());
  return socket;
}

function floodAtSecond2(end: ProbeEnd): net.Socket {
  const socket = end.dial();
  end.at(2, () => end.write(socket, Buffer.alloc(FLOOD_BYTES)));
  return socket;
}

function readFromSecond4(end: ProbeEnd): void {
  end.serveQuietly((socket) => end.at(4, () => socket.resume()), PAUSED);
}

export const TCP_PROBES: KernelProbes = {
  'closed-port': { client: (end) => end.dial() },
  end: {
    server: (end) => end.serve(),
    client: (end) => end.dial().end('x'),
  },
  'write-after-fin': {
    server: (end) => end.serve((socket) => socket.end()),
    client: (end) => {
      const socket = end.dial();
      end.at(3, () => end.write(socket, 'x'));
    },
  },
  'half-open': {
    server: (end) => end.serve((socket) => socket.end()),
    client: (end) => {
      const socket = end.dial({ allowHalfOpen: true });
      end.at(3, () => end.write(socket, 'x'));
      end.at(4, () => socket.end());
    },
  },
  'write-to-destroyed-peer': {
    server: (end) => end.serve((socket) => socket.destroy()),
    client: (end) => {
      const socket = end.dial({ allowHalfOpen: true });
      end.at(3, () => end.write(socket, 'x'));
      end.at(4, () => end.write(socket, 'y'));
    },
  },
  'rst-unread-data': {
    server: (end) => end.serveWithoutReading((socket) => end.at(3, () => socket.destroy())),
    client: (end) => end.dial().write('x'),
  },
  'reset-and-destroy': {
    server: (end) => end.serve((socket) => end.at(3, () => socket.resetAndDestroy())),
    client: (end) => end.dial(),
  },
  'data-then-rst': {
    server: (end) =>
      end.serve((socket) => {
        end.at(2, () => socket.write('bye'));
        end.at(3, () => socket.resetAndDestroy());
      }),
    client: (end) => {
      const socket = end.logEvents(end.dialQuietly()).pause();
      end.at(4, () => end.logData(socket).resume());
    },
  },
  'rst-while-not-reading': {
    server: (end) =>
      end.serveWithoutReading((socket) => {
        end.at(3, () => end.write(socket, 'x'));
        end.at(4, () => end.write(socket, 'y'));
      }),
    client: resetAtSecond2,
  },
  'data-and-rst-unread': {
    server: (end) => end.serveWithoutReading((socket) => end.at(4, () => end.logData(socket).resume())),
    client: (end) => resetAtSecond2(end).write('bye'),
  },
  'end-after-rst': {
    server: (end) => end.serveWithoutReading((socket) => end.at(3, () => socket.end())),
    client: resetAtSecond2,
  },
  'destroy-while-connecting': {
    server: (end) => end.serveQuietly(),
    client: (end) => {
      const socket = end.dial();
      end.write(socket, 'x');
      socket.destroy();
    },
  },
  'socket-timeout': {
    server: (end) => end.serve((socket) => end.at(2, () => socket.write('x'))),
    client: (end) => end.dial({ timeout: 3000 }),
  },
  'timeout-refreshed-by-write': {
    server: (end) => end.serveQuietly(),
    client: (end) => {
      const socket = end.dial({ timeout: 3000 });
      end.at(3, () => socket.write('x'));
    },
  },
  'byte-counters': {
    server: (end) => end.serveQuietly((socket) => socket.pipe(socket)),
    client: (end) => {
      const socket = end.dial();
      socket.write('hello');
      end.at(3, () => {
        end.log(`${socket.bytesRead} ${socket.bytesWritten} ${socket.readyState}`);
        socket.destroy();
      });
      end.at(4, () => end.log(`${socket.bytesRead} ${socket.bytesWritten}`));
    },
  },
  drain: {
    server: readFromSecond4,
    client: (end) => {
      const socket = end.dial();
      end.at(2, () => end.log(`write returns ${end.write(socket, Buffer.alloc(FLOOD_BYTES))}`));
    },
  },
  'one-megabyte-unread': {
    server: readFromSecond4,
    client: (end) => {
      const socket = end.dialQuietly();
      end.at(2, () => end.write(socket, Buffer.alloc(MEBIBYTE)));
    },
  },
  'timeout-with-full-buffer': {
    server: (end) => end.serveQuietly(ignore, PAUSED),
    client: (end) => {
      const socket = end.dial();
      end.at(2, () => {
        socket.write(Buffer.alloc(FLOOD_BYTES));
        socket.setTimeout(3000);
      });
    },
  },
  'destroy-with-full-buffer': {
    server: (end) => end.serveQuietly(ignore, PAUSED),
    client: (end) => {
      const socket = floodAtSecond2(end);
      end.at(4, () => socket.destroy());
    },
  },
  'rst-with-full-buffer': {
    server: (end) => end.serveQuietly((socket) => end.at(4, () => socket.destroy()), PAUSED),
    client: floodAtSecond2,
  },
  'max-connections': {
    server: (end) => {
      const server = end.serveQuietly().on('drop', () => end.log('drop'));
      server.maxConnections = 1;
    },
    client: (end) => {
      end.dialQuietly();
      end.at(2, () => end.dial());
    },
  },
  'server-close': {
    server: (end) => {
      const server = end.serve();
      end.at(2, () => server.close(() => end.log('server closed')));
    },
    client: (end) => {
      const socket = end.dial();
      end.at(3, () => end.dial());
      end.at(4, () => socket.end());
    },
  },
  'port-in-use': {
    server: (end) => {
      end.serveQuietly();
      end.serveQuietly().on('error', end.logOutcome('error'));
    },
  },
  'bound-to-loopback': {
    server: (end) => net.createServer((socket) => socket.end()).listen(end.port, '127.0.0.1'),
    client: (end) => end.dial(),
  },
  nagle: {
    server: (end) =>
      end.serveQuietly((socket) =>
        socket.on('data', () => {
          if (socket.bytesRead % 2 === 0) socket.write('r');
        }),
      ),
    client: async (end) => {
      const socket = end.dialQuietly();
      await once(socket, 'connect');
      for (let request = 0; request < 100; request++) {
        socket.write('a');
        socket.write('b');
        await once(socket, 'data');
      }
      end.log('100 requests');
    },
  },
};
