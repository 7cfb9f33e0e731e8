import { expect, test } from 'vitest';
import { createTestDetector } from '../harness/dev/testing/heartbeats.ts';
import missedDetector from './missed.ts';
import { getWrappedDetector } from './wrappers/built-in.ts';

function deadlines(params: Record<string, unknown>, arrivals: number[], phase = 0) {
  const missed = createTestDetector('missed', params, 100, phase);
  return arrivals.map((at, seq) => missed.heartbeat(at, seq, at));
}

test('a timer suspects grace + misses·period after the last heartbeat', () => {
  expect(deadlines({ misses: 3, period: '50ms', grace: '20ms' }, [1000, 1333], 0.25)).toEqual([1170, 1503]);
});

test('the level is the number of periods missed since the grace ended', () => {
  const missed = createTestDetector('missed', { period: '50ms', grace: '20ms' });
  missed.heartbeat(1000, 0, 1000);
  expect([1020, 1145].map((now) => missed.suspicion!(now))).toEqual([0, 2.5]);
});

test.each(['slot', 'bitmap'])('%s counts from the first check after the heartbeat, without grace', (mode) => {
  // The detector checks at 975, 1075, 1175 ms and so on.
  expect(deadlines({ mode, misses: 3, grace: '20ms' }, [1000, 1074, 1075], 0.25)).toEqual([1375, 1375, 1475]);
});

// The checks after these heartbeats are at 1100, 1200, 1500, 1500 and 1800 ms. Two periods are missed before
// the heartbeat at 1450, and two more before 1750.
test.each([
  ['on-success', [0, 0, 0, 0, 0]],
  ['never', [0, 0, 2, 2, 4]],
  ['leaky-bucket', [0, 0, 1, 0, 1]],
])('with reset=%s, the counts %j remain after the heartbeats', (reset, kept) => {
  expect(deadlines({ mode: 'slot', misses: 5, reset }, [1000, 1150, 1450, 1460, 1750])).toEqual(
    [1100, 1200, 1500, 1500, 1800].map((slotEnd, i) => slotEnd + (5 - kept[i]!) * 100),
  );
});

test('with round trips, a kept count grows with a lost reply, but not with a late one', () => {
  const params = missedDetector.params.parse({ mode: 'slot', misses: 5, reset: 'never' });
  const missed = missedDetector.create(params, { interval: 100, roundTrip: true });
  // The reply at 1210 ms leaves the slot from 1100 ms empty, and the reply to ping 3 is lost.
  const replies = [
    [1000, 0],
    [1210, 1],
    [1220, 2],
    [1420, 4],
  ];
  expect(replies.map(([at, seq]) => missed.heartbeat(at, seq, 1000 + 100 * seq))).toEqual([
    1600, 1800, 1800, 1900,
  ]);
});

test('rise=3 trusts a new or suspected peer at the third heartbeat in a row', () => {
  const missed = createTestDetector('missed', { misses: 2, grace: '50ms', rise: 3 });
  // One loss neither makes a trusted peer suspected, nor counts towards the run of a suspected one.
  const heard = [0, 1, 2, 4, 7, 8, 10, 11, 12, 13];
  const trusted = heard.filter((seq) => missed.heartbeat(100 * seq, seq, 100 * seq) > 100 * seq);
  expect(trusted).toEqual([2, 4, 12, 13]);
  expect(missed.heartbeat(1400, 14, 1400)).toBe(1650);
});

test('with rise, a pause of the observer postpones a deadline, but restores no trust', () => {
  const params = missedDetector.params.parse({ mode: 'ping', misses: 2, grace: '30ms', rise: 2 });
  const counter = missedDetector.create(params, { interval: 100, roundTrip: true });
  counter.heartbeat(940, 0, 900);
  expect(counter.stalled!(950, 990)).toBeLessThan(940);
  counter.heartbeat(1040, 1, 1000);
  expect(counter.stalled!(1050, 5000)).toBe(5130);
});

function createPingCounter(roundTrip: true | undefined) {
  const params = missedDetector.params.parse({ mode: 'ping', misses: 2, grace: '30ms' });
  return missedDetector.create(params, { interval: 100, roundTrip });
}

test('ping gives the second ping after a reply its timeout, however late that reply was', () => {
  expect(createPingCounter(true).heartbeat(1040, 0, 1000)).toBe(1230);
  expect(createPingCounter(true).heartbeat(1140, 0, 1000)).toBe(1330);
});

test('ping ignores the send time of a one-way heartbeat, which is on another clock', () => {
  expect([1000, -7777].map((sentAt) => createPingCounter(undefined).heartbeat(1040, 0, sentAt))).toEqual([
    1270, 1270,
  ]);
});

test.each([
  ['between two pings', 1050, 1090, 1230],
  ['before the first unanswered ping', 1050, 5000, 5130],
  ['before the second', 1150, 5000, 5030],
  ['after the second, whose timeout runs on', 1210, 1290, 1230],
])('ping counts no ping in a pause of the observer %s', (_, from, until, deadline) => {
  const counter = createPingCounter(true);
  counter.heartbeat(1040, 0, 1000);
  expect(counter.stalled!(from, until)).toBe(deadline);
});

test('ping needs a timeout', () => {
  expect(missedDetector.params.safeParse({ mode: 'ping' }).error?.issues[0]?.path).toEqual(['grace']);
});

test('with replyWait, ping sleeps after each timeout, and ignores the pings of that sleep', () => {
  const definition = getWrappedDetector('missed');
  const params = definition.params.parse({
    mode: 'ping',
    misses: 3,
    grace: '5s',
    answerTimeout: '5s',
    replyWait: '100%',
  });
  const getDeadlineAfter = (...answered: number[]) => {
    const missed = definition.create(params, { interval: 5000, roundTrip: true });
    return answered.map((seq) => missed.heartbeat(5000 * seq, seq, 5000 * seq)).at(-1);
  };
  // HAProxy with `inter 5s fall 3` probes a hung backend at 5, 15 and 25 s, and gives up at 30 s.
  expect(getDeadlineAfter(0)).toBe(30_000);
  expect([1, 2, 3, 4, 5].map((seq) => getDeadlineAfter(0, seq))).toEqual([
    35_000, 30_000, 45_000, 30_000, 55_000,
  ]);
});
