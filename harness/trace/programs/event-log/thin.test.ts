import { expect, test } from 'vitest';
import { thinEvents } from './thin.ts';

const sent = (at) => ({ at, kind: 'sent', node: 'client', peer: 'server', message: at, bytes: 5 });
const listMessages = (from, count) => Array.from({ length: count }, (_, i) => sent(from + i));
const countMessages = (events) =>
  events.reduce(
    (total, event) => total + (event.kind === 'omitted' ? event.messages : Number(event.kind === 'sent')),
    0,
  );
const DOWN = { at: 5000, kind: 'down', node: 'client', report: 0, reason: '' };

test('a log within the limit stays whole', () => {
  const events = listMessages(0, 100);
  expect(thinEvents(events, 100)).toBe(events);
});

test('keeps what is near a landmark, and counts the rest, also when it is thinned again', () => {
  const thinned = thinEvents([...listMessages(0, 5000), DOWN, ...listMessages(5001, 5000)], 1000);
  const position = thinned.indexOf(DOWN);
  expect(thinned.slice(position - 120, position + 121)).toEqual([
    ...listMessages(4880, 120),
    DOWN,
    ...listMessages(5001, 120),
  ]);
  expect(thinned[position - 121]).toEqual({
    kind: 'omitted',
    at: 121,
    until: 4879,
    events: 4759,
    messages: 4759,
    attempts: 0,
  });
  const again = thinEvents(thinned, 200);
  expect(again.length).toBeLessThanOrEqual(200);
  expect([countMessages(thinned), countMessages(again)]).toEqual([10_000, 10_000]);
});

test('keeps the last change of each timer that outlasts the omitted events', () => {
  const change = (at, kind, timer) => ({
    at,
    kind: `timer-${kind}`,
    node: 'client',
    timer,
    delay: 9,
    repeats: false,
  });
  const lasting = [
    change(500.1, 'set', 2),
    change(500.4, 'refreshed', 2),
    change(500.6, 'ref-changed', 2),
    change(500.7, 'cleared', 1),
  ];
  const passing = [change(500.2, 'refreshed', 2), change(500.3, 'set', 3), change(500.5, 'fired', 3)];
  const first = change(-1, 'set', 1);
  const events = [first, ...listMessages(0, 1000), ...lasting, ...passing].sort((a, b) => a.at - b.at);
  expect(thinEvents(events, 100).filter((event) => 'timer' in event)).toEqual([first, ...lasting]);
});

test('too many landmarks leave the first and the last', () => {
  const downs = Array.from({ length: 1000 }, (_, at) => ({ ...DOWN, at }));
  expect(thinEvents(downs, 4).map(({ kind, at }) => `${kind} ${at}`)).toEqual([
    'down 0',
    'down 1',
    'omitted 2',
    'down 998',
    'down 999',
  ]);
});
