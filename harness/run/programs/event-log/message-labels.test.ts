import { expect, test } from 'vitest';
import { MessageLabeller } from './message-labels.ts';

const REQUEST = 'GET /feed?token=abc HTTP/1.1\r\nUpgrade: websocket\r\n\r\n';
const UPGRADE = 'HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\n\r\n';
const PREFACE = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n';

const http2Frame = (type, flags, length) => [0, 0, length, type, flags, 0, 0, 0, 0, ...Array(length).fill(6)];

function label(...writes) {
  const labeller = new MessageLabeller();
  return writes.map(([side, bytes]) => labeller.label(side, Buffer.from(bytes)));
}
const listLabels = (...writes) => label(...writes).map((labelled) => labelled.label);

test('names the control frames of WebSocket, and unmasks a payload', () => {
  const labelled = label(
    ['client', REQUEST],
    ['server', UPGRADE],
    ['server', [0x89, 0]],
    ['client', [0x8a, 0x80, 1, 2, 3, 4]],
    ['client', [0x81, 0x82, 1, 2, 3, 4, 0x69, 0x6b]],
    ['server', [0x81, 1, 0x41, 0x88, 0]],
  );
  expect(labelled.map((write) => write.label)).toEqual([
    'HTTP request',
    'WebSocket upgrade',
    'ping',
    'pong',
    undefined,
    'close frame',
  ]);
  expect(String(labelled[4].payload)).toBe('hi');
});

test('a payload that looks like a ping is none, however the writes split the frame', () => {
  const labels = listLabels(
    ['client', REQUEST],
    ['server', UPGRADE],
    ['server', [0x82, 126]],
    ['server', [0, 4, 0x89, 0]],
    ['server', [0x89, 0]],
    ['server', [0x89, 0]],
  );
  expect(labels.slice(2)).toEqual([undefined, undefined, undefined, 'ping']);
});

test('names the control frames of HTTP/2, also if the server speaks first', () => {
  const labels = listLabels(
    ['server', http2Frame(4, 0, 0)],
    ['client', [...Buffer.from(PREFACE), ...http2Frame(4, 0, 6)]],
    ['client', http2Frame(6, 0, 8)],
    ['server', http2Frame(6, 1, 8)],
    ['server', [...http2Frame(0, 0, 20), ...http2Frame(8, 0, 4)]],
    ['client', http2Frame(7, 0, 8)],
  );
  expect(labels.slice(1)).toEqual(['HTTP/2 preface', 'PING', 'PING ack', undefined, 'GOAWAY']);
});

test('other protocols get no labels', () => {
  expect(listLabels(['client', 'hello\n'], ['server', [0x89, 0]], ['client', REQUEST])).toEqual([
    undefined,
    undefined,
    undefined,
  ]);
});
