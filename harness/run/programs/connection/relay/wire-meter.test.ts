import { expect, test } from 'vitest';
import { WireMeter } from './wire-meter.ts';

const HEADERS = 52;

/** Returns what an end sends in 100 periods of 100 ms, after 100 periods in which its ACKs have settled. */
function measure(exchange) {
  const totals = { messages: 0, payloadBytes: 0, wireBytes: 0 };
  const meter = new WireMeter(totals);
  for (let i = 0; i < 100; i++) exchange(meter, i * 100);
  const before = { ...totals };
  for (let i = 100; i < 200; i++) exchange(meter, i * 100);
  return Object.fromEntries(Object.entries(totals).map(([key, total]) => [key, (total - before[key]) / 100]));
}

test('a reply carries the ACK of its request', () => {
  const sent = measure((meter, now) => {
    meter.recordReceived(now, 5);
    meter.recordSent(now + 1, 5);
  });
  expect(sent).toEqual({ messages: 1, payloadBytes: 5, wireBytes: 5 + HEADERS });
});

test('a reply is acknowledged by a packet of its own', () => {
  const sent = measure((meter, now) => {
    meter.recordSent(now, 5);
    meter.recordReceived(now + 1, 5);
  });
  expect(sent).toEqual({ messages: 1, payloadBytes: 5, wireBytes: 5 + 2 * HEADERS });
});

test('a large write has headers for each segment', () => {
  const sent = measure((meter, now) => meter.recordSent(now, 3000));
  expect(sent).toEqual({ messages: 1, payloadBytes: 3000, wireBytes: 3000 + 3 * HEADERS });
});
