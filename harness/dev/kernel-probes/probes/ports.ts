/** Probes of ports that are strings, as they come from `process.env` or from `'host:port'.split(':')`. */
import net from 'node:net';
import type { KernelProbe, KernelProbes } from '../probe-end.ts';

function probeDatagramPort(convert: (port: number) => unknown): KernelProbe {
  return {
    server: (end) => {
      const socket = end.createUdpSocket().on('message', () => end.log('message'));
      socket.bind(convert(end.port) as number);
    },
    client: (end) => end.createUdpSocket().send('x', end.port, end.host),
  };
}

export const PORT_PROBES: KernelProbes = {
  'udp-number': probeDatagramPort(Number),
  'udp-string': probeDatagramPort(String),
  'tcp-string': {
    server: (end) => net.createServer(() => end.log('connection')).listen(String(end.port)),
    client: (end) => end.dial({ port: String(end.port) as never }),
  },
};
