/** Probes of peers that leave and come back, on a healthy link. */
import type { KernelProbes, ProbeEnd } from '../probe-end.ts';

function stayConnected(end: ProbeEnd): void {
  end.dial().on('close', () => setTimeout(stayConnected, 800, end));
}

export const RESTART_PROBES: KernelProbes = {
  'server-restarts': {
    server: (end) => {
      const server = end.serveQuietly((socket) =>
        end.at(2, () => {
          server.close();
          socket.destroy();
        }),
      );
      end.at(4, () => end.serveQuietly());
    },
    client: stayConnected,
  },
  'goodbye-with-unread-input': {
    server: (end) =>
      end.serveQuietly(
        (socket) =>
          end.at(3, () => {
            socket.write('bye');
            socket.destroy();
          }),
        { pauseOnConnect: true },
      ),
    client: (end) => end.dial().write('ping'),
  },
  'addresses-after-reset': {
    server: (end) =>
      end.serveQuietly((socket) => {
        socket.resume().on('error', () => end.log(`error from ${socket.remoteAddress}`));
      }),
    client: (end) => {
      const socket = end.dialQuietly();
      end.at(2, () => socket.resetAndDestroy());
    },
  },
  'udp-peer-restarts': {
    server: (end) => {
      const first = end.createUdpSocket().bind(end.port);
      end.at(2.25, () => first.close());
      end.at(4.25, () =>
        end
          .createUdpSocket()
          .once('message', () => end.log('message'))
          .bind(end.port),
      );
    },
    client: (end) => {
      const socket = end.createUdpSocket();
      socket.connect(end.port, end.host, () => setInterval(() => socket.send('beat'), 500));
    },
  },
  'udp-successor-shares-port': {
    server: (end) => {
      const bind = (name: string): { close(): unknown } =>
        end
          .createUdpSocket({ reuseAddr: true })
          .on('message', () => end.log(name))
          .bind(end.port);
      bind('old');
      end.at(2.5, () => {
        const successor = bind('new');
        end.at(3.5, () => successor.close());
      });
    },
    client: (end) => {
      const socket = end.createUdpSocket();
      for (const second of [2, 3, 4]) end.at(second, () => socket.send('beat', end.port, end.host));
    },
  },
};
