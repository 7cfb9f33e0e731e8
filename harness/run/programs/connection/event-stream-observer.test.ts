import { Socket } from 'node:net';
import { expect, test } from 'vitest';
import { watchResponses } from './event-stream-observer.ts';

const HEAD =
  'HTTP/1.1 200 OK\r\nContent-Type: text/event-stream; charset=utf-8\r\nTransfer-Encoding: chunked\r\n\r\n';
const EVENT = 'b\r\ndata: 0\r\n\r\n\r\n';
const END = '0\r\n\r\n';

test.each([
  ['an open stream', [HEAD + EVENT], ['up']],
  ['two streams on one socket', [HEAD + EVENT + END, HEAD], ['up', 'down', 'up']],
  ['a stream after a login', ['HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}', HEAD], ['up']],
  ['an error', [HEAD.replace('200', '502') + END], []],
  ['another type', [HEAD.replace('event-stream', 'plain') + EVENT + END], []],
  ['a complete answer', [HEAD.replace('Transfer-Encoding: chunked', 'Content-Length: 0')], []],
])('reads %s, whole or byte by byte', (_, responses, expected) => {
  for (const chunks of [responses, [...responses.join('')]]) {
    const socket = new Socket();
    const reports: string[] = [];
    watchResponses(socket, 'client', { up: () => reports.push('up'), down: () => reports.push('down') });
    for (const chunk of chunks) socket.push(chunk);
    expect(reports).toEqual(expected);
  }
});

test.each([
  ['POST', [HEAD + EVENT + END], []],
  ['POST', [HEAD, EVENT, END], ['up', 'planned']],
  ['GET', [HEAD, EVENT, END], ['up', 'lost']],
])('only the answer to a GET is lost by finishing: %s %#', (method, chunks, expected) => {
  const socket = new Socket();
  const reports = [];
  const reporter = {
    up: () => reports.push('up'),
    down: (_socket, _reason, isPlanned) => reports.push(isPlanned ? 'planned' : 'lost'),
  };
  watchResponses(socket, 'client', reporter, new WeakMap([[socket, method]]));
  for (const chunk of chunks) socket.push(chunk);
  expect(reports).toEqual(expected);
});
