/** Probes of UDP on a healthy link. */
import type { KernelProbes } from '../probe-end.ts';

export const UDP_PROBES: KernelProbes = {
  'udp-closed-port': {
    client: (end) => {
      const socket = end.createUdpSocket();
      socket.connect(end.port, end.host, () => socket.send('x', end.logOutcome('sent')));
    },
  },
  'udp-unconnected': {
    client: (end) => end.createUdpSocket().send('x', end.port, end.host, end.logOutcome('sent')),
  },
  'udp-too-large': {
    client: (end) =>
      end.createUdpSocket().send(Buffer.alloc(70_000), end.port, end.host, end.logOutcome('sent')),
  },
  'udp-reuse-addr': {
    server: (end) => {
      for (const number of [1, 2])
        end.createUdpSocket({ reuseAddr: true }).bind(end.port, () => end.log(`bound ${number}`));
    },
  },
};
