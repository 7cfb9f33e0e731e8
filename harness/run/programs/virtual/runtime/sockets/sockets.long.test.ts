/** The details of the virtual sockets, as programs see them through Node's own modules. */
import { beforeAll, expect, test } from 'vitest';
import { makeCertificate } from '../../../../../dev/testing/socket-probes/certificate.ts';
import type { ProbeOrder, ProbeResult } from '../../../../../dev/testing/socket-probes/probe.ts';
import { runProbes } from '../../../../../dev/testing/socket-probes/run-probes.ts';

const partition = (from: number, until = 2_000_000) => ({ kind: 'partition', from, until }) as const;
const stall = (from: number, until: number) => ({ kind: 'stall', from, until }) as const;

const CASES: (ProbeOrder & { title: string; lines: string[] })[] = [
  {
    title: 'writes keep their order and encoding, and their buffers may be reused',
    name: 'encodings',
    lines: ['client 0 s: 5', 'server 0 s: aébc'],
  },
  {
    title: 'a half-closed connection still carries the answer',
    name: 'halfClose',
    lines: ['client 5 s: late'],
  },
  { title: 'a closed port refuses', name: 'closedPort', lines: ['client 0 s: connect ECONNREFUSED'] },
  { title: 'a port has one listener', name: 'portInUse', lines: ['client 0 s: listen EADDRINUSE'] },
  { title: 'a reset fails the read', name: 'reset', lines: ['client 2 s: read ECONNRESET'] },
  {
    title: 'a connect into a partition hangs, and then times out',
    name: 'silent',
    fault: partition(0),
    lines: ['client 131 s: connect ETIMEDOUT'],
  },
  {
    title: 'a write into a partition arrives with the first retransmission after the heal',
    name: 'lateWrite',
    // The timeout starts at the round trip plus 200 ms, and doubles: 2 s + 255 × 202 ms.
    fault: partition(1000, 31_000),
    lines: ['server 54 s: arrived'],
  },
  {
    title: 'keepalive ends a silent connection after the idle time and ten probes',
    name: 'keepAlive',
    fault: partition(1000),
    lines: ['client 15 s: read ETIMEDOUT'],
  },
  { title: 'socket.setTimeout runs in virtual time', name: 'idleTimeout', lines: ['client 7 s: timeout'] },
  {
    title: 'a large write waits until the peer reads',
    name: 'backpressure',
    lines: ['client 5 s: written', 'server 5 s: 20000000'],
  },
  {
    title: 'after a stall, a timer runs before input that arrived earlier',
    name: 'timerAndInput',
    fault: stall(1000, 5000),
    lines: ['client 5 s: timer', 'client 5 s: input'],
  },
  {
    title: 'an unreferenced socket lets its process exit',
    name: 'unref',
    lines: ['server 3 s: client has gone'],
  },
  {
    title: 'listen() without a host is dual-stack',
    name: 'dualStack',
    lines: ['server 0 s: IPv6 ::', 'server 0 s: IPv6 ::ffff:10.0.0.2'],
  },
  {
    title: 'each name of loopback is the node itself',
    name: 'loopback',
    lines: Array(3).fill('client 0 s: own'),
  },
  {
    title: 'nodes have names and IPv4 addresses',
    name: 'names',
    lines: ['client 0 s: client 10.0.0.2 10.0.0.1', 'client 0 s: getaddrinfo ENOTFOUND'],
  },
  {
    title: 'a connected UDP socket hears only its peer',
    name: 'connectedUdp',
    lines: [
      'client 0 s: IPv4 10.0.0.2 10.0.0.1',
      'server 0 s: ping IPv6 ::ffff:10.0.0.2',
      'client 0 s: pong',
    ],
  },
  {
    title: 'a datagram has at most 65,507 bytes',
    name: 'largeDatagram',
    lines: ['client 0 s: 65507', 'client 0 s: send EMSGSIZE'],
  },
  {
    title: 'a stalled process keeps only the datagrams that fit into its receive buffer',
    name: 'datagramFlood',
    fault: stall(1000, 5000),
    lines: ['client 10 s: 10'],
  },
  // An HTTP server looks for expired requests every 30 s.
  {
    title: 'headersTimeout ends a request after 60 s',
    name: 'slowHeaders',
    lines: ['client 90 s: HTTP/1.1 408 Request Timeout'],
  },
  {
    title: 'requestTimeout ends a request after 300 s',
    name: 'slowBody',
    lines: ['client 330 s: HTTP/1.1 408 Request Timeout'],
  },
  {
    title: 'the timeouts start again with each request, and spare an idle connection',
    name: 'slowSecondRequest',
    lines: ['client 0 s: HTTP/1.1 200 OK', 'client 480 s: HTTP/1.1 408 Request Timeout'],
  },
  {
    title: 'fetch works, and the Date header follows virtual time',
    name: 'fetch',
    lines: ['client 0 s: body 0', 'client 100 s: body 100'],
  },
  { title: 'WebSocket works', name: 'webSocket', lines: ['client 30 s: hi'] },
  {
    title: 'an HTTP/2 ping reports its virtual round-trip time',
    name: 'http2Ping',
    fault: partition(1000, 4000),
    lines: ['client 0 s: body', 'client 5 s: true true'],
  },
  {
    title: 'cancelled HTTP/2 streams do not add up to a flood in real time',
    name: 'http2Cancels',
    lines: ['client 200 s: done'],
  },
  { title: 'a certificate that was just made is accepted', name: 'https', lines: ['client 0 s: body'] },
  { title: 'HTTP/2 works over TLS', name: 'secureHttp2', lines: ['client 0 s: 1000000'] },
  { title: 'a reset reaches a TLS socket', name: 'tlsReset', lines: ['client 2 s: read ECONNRESET'] },
  {
    title: 'an expired certificate is rejected',
    name: 'expiredCertificate',
    lines: ['client 0 s: CERT_HAS_EXPIRED'],
  },
];

const REFUSED_CASES = [
  { name: 'virtualCertificate', subject: 'a certificate that is valid on the virtual clock' },
  { name: 'ipv6Only', subject: 'an IPv6-only socket' },
  { name: 'localPort', subject: 'localPort' },
];

let results: Record<string, ProbeResult>;

beforeAll(async () => {
  const env = { CREDENTIALS: JSON.stringify(makeCertificate(Date.now())) };
  results = await runProbes('model-programs', [...CASES, ...REFUSED_CASES, { name: 'ecdsa' }], env);
});

test.each(CASES)('$title', ({ name, lines }) => {
  expect(results[name]).toEqual({ lines });
});

test.each(REFUSED_CASES)('$name is refused, because the model lacks it', ({ name, subject }) => {
  expect(results[name]!.refusal).toContain(subject);
});

test('an ECDSA certificate works, with a warning that its handshakes vary in size', () => {
  expect(results['ecdsa']).toEqual({
    lines: ['client 0 s: connected'],
    warnings: [expect.stringContaining('ECDSA')],
  });
});
