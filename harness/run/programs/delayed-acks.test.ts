import { expect, test } from 'vitest';
import { ACK_DELAY_MS, type AckTiming, DelayedAcks } from './delayed-acks.ts';

const FULL_SEGMENT_BYTES = 1448;

/** Returns an end that has replied to input at time 0. */
function createReplyingEnd(): DelayedAcks {
  const end = new DelayedAcks();
  end.recordReceived(0, 8);
  end.recordSent(0, true);
  return end;
}

test('a pong carries the ACK of its ping, and is acknowledged at once', () => {
  const client = new DelayedAcks();
  const server = new DelayedAcks();
  const exchanges = [0, 100, 200].map((now): AckTiming[] => {
    client.recordSent(now, true);
    const ackOfPing = server.recordReceived(now + 1, 8);
    server.recordSent(now + 1, true);
    return [ackOfPing, client.recordReceived(now + 2, 8)];
  });
  expect(exchanges).toEqual([
    ['now', 'now'],
    ['delayed', 'now'],
    ['delayed', 'now'],
  ]);
  expect(server.isAckPending).toBe(false);
});

test.each([
  { after: ACK_DELAY_MS - 1, hasData: true, timing: 'delayed' },
  { after: ACK_DELAY_MS, hasData: true, timing: 'now' },
  { after: 1, hasData: false, timing: 'now' },
])('only data within the delay is a reply: %j', ({ after, hasData, timing }) => {
  const end = new DelayedAcks();
  end.recordReceived(0, 8);
  end.recordSent(after, hasData);
  expect(end.recordReceived(1000, 8)).toBe(timing);
});

test('an ACK that went out alone ends ping-pong mode', () => {
  const end = createReplyingEnd();
  expect(end.recordReceived(100, 8)).toBe('delayed');
  expect(end.isAckPending).toBe(true);
  end.recordTimeout();
  expect(end.recordReceived(200, 8)).toBe('now');
});

test('a second segment is acknowledged at once, even in ping-pong mode', () => {
  const end = createReplyingEnd();
  expect([end.recordReceived(100, 8), end.recordReceived(101, 8)]).toEqual(['delayed', 'now']);
});

test('a transfer gets 16 quick ACKs and then one for each second segment, and again after a silence', () => {
  const end = new DelayedAcks();
  const countAcks = (now: number): number =>
    Array.from({ length: 116 }, () => end.recordReceived(now, FULL_SEGMENT_BYTES)).filter(
      (timing) => timing === 'now',
    ).length;
  expect([countAcks(0), countAcks(200), countAcks(401)]).toEqual([16 + 50, 58, 16 + 50]);
});
