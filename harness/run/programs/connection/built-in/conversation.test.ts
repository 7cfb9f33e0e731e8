import { expect, test } from 'vitest';
import { guessAnswer } from './conversation.ts';

test.each([
  ['ping', 'pong'],
  ['PING', 'PONG'],
  ['{"type":"Ping","name":"é"}', '{"type":"Pong","name":"é"}'],
  ['{"event":"ping:ping"}', '{"event":"ping:pong"}'],
  ['{"type":"ping","state":"typing"}', '{"type":"pong","state":"typing"}'],
  ['{"type":"heartbeat"}', '{"type":"pong"}'],
  ['{"type":"typing"}', undefined],
])('answers %s with %s', (message, expected) => {
  expect(guessAnswer(Buffer.from(message), 'text-pong')?.toString()).toBe(expected);
});

test('keeps the other bytes of a binary ping, and sends {} only for a heartbeat', () => {
  const frame = (word) => Buffer.concat([Buffer.from([0xff, 0x00]), Buffer.from(word)]);
  expect(guessAnswer(frame('ping'), 'binary-pong')).toEqual(frame('pong'));
  expect(guessAnswer(Buffer.from('ping'), 'empty-object')!.toString()).toBe('{}');
  expect(guessAnswer(Buffer.from('hello'), 'empty-object')).toBeUndefined();
});
