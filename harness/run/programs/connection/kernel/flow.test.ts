import { expect, test } from 'vitest';
import { buildTcpPacket, parseTcpSegment, TCP_FLAGS } from '../../real/tcp-segment.ts';
import { LinkWatch } from '../link-watch.ts';
import { TcpFlow } from './flow.ts';

const { syn, ack, fin, reset } = TCP_FLAGS;
const ADDRESSES = {
  client: { host: Buffer.of(10, 0, 0, 2), port: 4711 },
  server: { host: Buffer.of(10, 0, 0, 1), port: 80 },
};
/** The client's sequence numbers wrap around after its second byte. */
const FIRST = 2 ** 32 - 3;

function buildSegment(sender, flags, offset, text = '') {
  const [from, to] = sender === 'client' ? ['client', 'server'] : ['server', 'client'];
  const segment = { from: ADDRESSES[from], to: ADDRESSES[to], sequence: FIRST + offset, ack: 0, flags };
  return parseTcpSegment(buildTcpPacket({ ...segment, data: Buffer.from(text) }));
}

function beginFlow() {
  const events = [];
  const watch = new LinkWatch(false, ({ role, action }) =>
    events.push([role, ...Object.values(action).filter((value) => typeof value !== 'object')].join(' ')),
  );
  const first = buildSegment('client', syn, 0);
  const { client, server } = new TcpFlow(first, watch).ends;
  client.recordSent(first);
  return { client, server, events, first };
}

function openFlow() {
  const { client, server, events, first } = beginFlow();
  server.recordArrival(first);
  server.recordSent(buildSegment('server', syn | ack, 0));
  client.recordArrival(buildSegment('server', syn | ack, 0));
  server.recordArrival(buildSegment('client', ack, 1));
  expect(events.splice(0)).toEqual(['client connect', 'client open', 'server open']);
  return { client, server, events };
}

test('a retransmission is no message, and data behind a lost segment waits for it', () => {
  const { client, server, events } = openFlow();
  const [lost, next] = [buildSegment('client', ack, 1, 'abc'), buildSegment('client', ack | fin, 4, 'de')];
  expect([lost, next, lost].map((segment) => client.recordSent(segment))).toEqual([3, 2, 0]);
  server.recordArrival(next);
  expect(events.splice(0)).toEqual([
    'client sent 1 3',
    'client sent 2 2',
    'client fin-sent',
    'client closed',
  ]);
  server.recordArrival(lost);
  server.recordArrival(lost);
  expect(events).toEqual(['server delivered 1', 'server delivered 2', 'server fin-received']);
});

test('a repeated SYN is one attempt, and an RST refuses it', () => {
  const { client, events, first } = beginFlow();
  client.recordSent(first);
  client.recordArrival(buildSegment('server', reset | ack, 0));
  expect(events).toEqual(['client connect', 'client socket-error ECONNREFUSED', 'client closed']);
});
