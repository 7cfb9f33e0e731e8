/** Probes of a link that drops what travels to the client from second 5 to second 12. */
import type { KernelProbes } from '../probe-end.ts';

export const LOST_REPLY_PROBES: KernelProbes = {
  'lost-syn-ack': {
    server: (end) => end.serve(() => end.log('connection')),
    client: (end) => end.at(6, () => end.dial()),
  },
  'lost-refusal': { client: (end) => end.at(6, () => end.dial()) },
  'lost-pong': {
    server: (end) => end.serve((socket) => socket.on('data', () => socket.write('pong'))),
    client: (end) => {
      const socket = end.dial();
      end.at(7, () => socket.write('ping'));
    },
  },
  'lost-fin': {
    server: (end) => end.serve(),
    client: (end) => {
      const socket = end.dial();
      end.at(7, () => socket.end());
    },
  },
  'lost-udp-refusal': {
    client: (end) => {
      const socket = end.createUdpSocket();
      socket.connect(end.port, end.host);
      for (const second of [3, 7, 14]) end.at(second, () => socket.send('beat', end.logOutcome('sent')));
    },
  },
};
