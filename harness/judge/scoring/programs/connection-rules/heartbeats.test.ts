import { describe, expect, test } from 'vitest';
import type { TrialEvent } from '../../../../base/event-log.ts';
import type { Ms } from '../../../../base/model/cluster.ts';
import type { FaultEffect } from '../../../../base/model/fault.ts';
import {
  closeSocketAt,
  connectAt,
  countEachSecond,
  disconnectAt,
  exitAt,
  findLiteralSymptom,
  forgetAt,
  impairAt,
  judgeLiteralTrial,
  type LiteralConnectionTrial,
  type LiteralCounts,
  omitDuring,
  resetAt,
  sendDuring,
} from '../../../../dev/testing/connection-trials.ts';
import { buildTestFaultEvent } from '../../../../dev/testing/literal-trials.ts';

const HOUR: Ms = 3_600_000;
const SHORT = 'not judged: short-silence';
const UNSEEN = 'not judged: no-heartbeats-seen';
const VIOLATED = expect.stringMatching(/^violated/);

function judge(trial: LiteralConnectionTrial): string {
  return judgeLiteralTrial('heartbeats-continue', trial);
}

function beatAt(at: Ms, gap: Ms = 1000, node = 'client'): TrialEvent {
  return { kind: 'beat', node, peer: node === 'server' ? 'client' : 'server', at, gap };
}

function beatEvery(gap: Ms, count: number): TrialEvent[] {
  return Array.from({ length: count }, (_, i) => beatAt((i + 1) * gap, gap));
}

/** The server hears nothing, and neither does the client. */
function silenceFrom(at: Ms, until?: Ms): [TrialEvent, TrialEvent] {
  const span = { kind: 'quiet', at, ...(until !== undefined && { until }) } as const;
  return [
    { ...span, node: 'server', peer: 'client' },
    { ...span, node: 'client', peer: 'server' },
  ];
}

function countAt(at: Ms, counts: LiteralCounts): TrialEvent {
  return { kind: 'counts', node: 'client', at, upCalls: 1, messages: 0, bytes: 0, ...counts };
}

const FIRST_BEAT = [...connectAt(0, 1), beatAt(1000)];
const RECONNECT = [...disconnectAt(1500, 1), ...connectAt(2000, 2)];

/** After one heartbeat, a reset at 1.5 s leads to a new connection at 2 s. */
function reconnect(end: Ms, ...events: TrialEvent[]): LiteralConnectionTrial {
  return { end, faults: [resetAt(1500)], events: [...FIRST_BEAT, ...RECONNECT, ...events] };
}

describe('after a reconnect', () => {
  test.each([
    [10_000, 'violated: the client sent no heartbeat for 8 s after the reconnect at 2.000 s'],
    [9999, SHORT],
  ])('a silence until the end at %d', (end, expected) => {
    expect(judge(reconnect(end, ...silenceFrom(2000)))).toBe(expected);
  });

  test('heartbeats that go on hold the rule, and so does a late one', () => {
    expect(judge(reconnect(20_000, ...silenceFrom(19_500)))).toBe('held');
    expect(judge(reconnect(20_000, ...silenceFrom(2000, 19_500), ...silenceFrom(19_500)))).toBe('held');
  });

  test.each([
    [22_000, VIOLATED],
    [21_999, SHORT],
  ])('an end that has paused for 2.5 s gets 10 s, until %d', (end, expected) => {
    const events = [...connectAt(0, 1), beatAt(1000), ...silenceFrom(1000, 3500), ...disconnectAt(11_000, 1)];
    events.push(...connectAt(12_000, 2), ...silenceFrom(12_000));
    expect(judge({ end, faults: [resetAt(11_000)], events })).toEqual(expected);
  });

  test('a reset that lasts spares the new connection', () => {
    const faults = [impairAt({ reset: true }, 1500, 2500)];
    expect(judge({ ...reconnect(10_000, ...silenceFrom(2000)), faults })).toEqual(VIOLATED);
  });

  test('a page that lost its connection while hidden has not shown that it resumes them', () => {
    const hideFrom = (from: Ms): LiteralConnectionTrial => ({
      ...reconnect(20_000),
      faults: [buildTestFaultEvent({ kind: 'page', node: 'client', condition: 'hidden' }, from, 5000)],
    });
    expect(judge(hideFrom(1200))).toBe('not judged: lost-while-hidden');
    expect(judge(hideFrom(3000))).toBe('held');
  });

  test('data of the peer may replace heartbeats', () => {
    expect(judge(reconnect(HOUR, silenceFrom(2000)[0]))).toBe('not judged: peer-sends');
  });

  test('a connection that a middlebox has cut proves nothing', () => {
    const trial = { ...reconnect(HOUR, ...silenceFrom(2000)), faults: [resetAt(1500), forgetAt(2100)] };
    expect(judge(trial)).toBe('not judged: connection-cut');
  });

  test('a summary that lacks sockets proves nothing', () => {
    const omitted = { ...omitDuring(1600, 1700), lacksSockets: true } as const;
    expect(judge(reconnect(HOUR, omitted, ...silenceFrom(2000)))).toBe('not judged: events-omitted');
  });
});

describe('a peer that drops each silent connection after 3 s', () => {
  const dropped = [2, 3, 4].flatMap((connection) => {
    const at = 2000 + 3100 * (connection - 2);
    const silence = silenceFrom(at, at + 3000);
    return [...connectAt(at, connection), ...silence, ...disconnectAt(at + 3001, connection)];
  });
  const drop = (...events: TrialEvent[]): string =>
    judge({ ...reconnect(12_000), events: [...FIRST_BEAT, ...disconnectAt(1500, 1), ...dropped, ...events] });

  test('adds the silences up', () => {
    expect(drop()).toBe('violated: the client sent no heartbeat for 9.2 s after the reconnect at 2.000 s');
  });

  test.each([
    [1300, VIOLATED],
    [1301, SHORT],
  ])('excuses an end whose earlier gap of %d ms was overdue', (gap, expected) => {
    expect(drop(beatAt(1400, gap))).toEqual(expected);
  });

  test('excuses an end whose heartbeat timer may only be longer', () => {
    const timers = { timers: 1, intervals: 0 };
    expect(drop(countAt(1400, timers), countAt(7000, timers))).toBe(SHORT);
    expect(drop(countAt(7000, timers))).toBe(SHORT);
  });

  test.each([
    [2301, SHORT],
    [2300, VIOLATED],
  ])('excuses an end whose heartbeat was overdue before a fault at %d', (at, expected) => {
    const later = dropped.map((event) => {
      const until = event.kind === 'quiet' ? { until: event.until! + 1000 } : {};
      return { ...event, ...until, at: event.at + 1000 };
    });
    const events = [...FIRST_BEAT, ...silenceFrom(1000, 3000), ...disconnectAt(at, 1), ...later];
    expect(judge({ end: 13_000, faults: [resetAt(at)], events })).toEqual(expected);
  });
});

describe('on a lasting connection', () => {
  const stop = (end: Ms, ...events: TrialEvent[]): string =>
    judge({ end, events: [...FIRST_BEAT, ...silenceFrom(1000), ...events] });

  test.each<[string, LiteralCounts, Ms]>([
    ['no timer', { timers: 0, intervals: 0 }, 2500],
    ['an interval less', { timers: 1, intervals: 0 }, 8000],
    ['another timer in place of its interval', { timers: 2, intervals: 0 }, HOUR],
    ['timers that are not seen', {}, HOUR],
  ])('an end with %s', (_, counts, limit) => {
    const counted = [countAt(900, { timers: 2, intervals: 1 }), countAt(3000, counts)];
    expect(stop(1000 + limit, ...counted)).toMatch(/^violated: .* after its first one at 1\.000 s, although/);
    expect(stop(999 + limit, ...counted)).toBe(SHORT);
  });

  test.each<[string, FaultEffect]>([
    ['stalls', { kind: 'stalled', node: 'client' }],
    ['sleeps', { kind: 'paused', node: 'client', asleep: true }],
    ['is hidden', { kind: 'page', node: 'client', condition: 'hidden' }],
    ['is frozen', { kind: 'page', node: 'client', condition: 'frozen' }],
    ['is offline', { kind: 'page', node: 'client', condition: 'offline' }],
    ['is closed', { kind: 'down', node: 'client', callsClose: true, grace: HOUR }],
  ])('an end may be silent while it %s, but not for 5 minutes afterwards', (_, effect) => {
    const faults = [buildTestFaultEvent(effect, 1500, HOUR)];
    const events = [...FIRST_BEAT, ...silenceFrom(1000), countAt(HOUR + 1000, { timers: 0, intervals: 0 })];
    expect(judge({ end: HOUR, faults, events })).toBe('not judged: ends-too-soon');
    expect(judge({ end: HOUR + 299_999, faults, events })).toBe(SHORT);
    expect(judge({ end: HOUR + 300_000, faults, events })).toMatch(
      /^violated: .* after the fault that ended/,
    );
  });

  test('a client whose close() was called need not report it', () => {
    const faults = [buildTestFaultEvent({ kind: 'call', node: 'client', callee: 'close' }, 1500, 1501)];
    const events = [...FIRST_BEAT, closeSocketAt(1500, 1), ...silenceFrom(1000)];
    expect(judge({ end: HOUR, faults, events })).toBe('not judged: ends-too-soon');
  });

  test('a process that has exited is not silent', () => {
    expect(stop(2 * HOUR, exitAt(1500))).toBe('not judged: ends-too-soon');
  });
});

describe('after a failed request', () => {
  const fail = (end: Ms, more: Partial<LiteralConnectionTrial> = {}): string =>
    judge({
      end,
      faults: [impairAt({ cut: 'refuse' }, 1500, 5000)],
      ...more,
      events: [...FIRST_BEAT, closeSocketAt(1100, 1), ...silenceFrom(1000), ...(more.events ?? [])],
    });

  test('a client may back off for as long as it may take to reconnect', () => {
    expect(fail(304_999)).toBe(SHORT);
    expect(fail(305_000)).toMatch(/^violated: .* after a failed request, although .* from 5\.000 s$/);
    expect(fail(305_000, { system: { recoveryLimit: 400_000 } })).toBe(SHORT);
  });

  test('the keepalive of a socket that is gone excuses nothing', () => {
    expect(fail(305_000, { events: [countAt(500, { keepalive: 1000 })] })).toEqual(VIOLATED);
  });

  test('a client without a timer will never ask again', () => {
    expect(fail(7500, { events: [countAt(6000, { timers: 0, intervals: 0 })] })).toEqual(VIOLATED);
  });
});

describe('what counts as a heartbeat', () => {
  const stopAfter = (
    beats: TrialEvent[],
    more: Partial<LiteralConnectionTrial> = {},
  ): LiteralConnectionTrial => ({
    end: 2 * HOUR,
    events: [...connectAt(0, 1), ...beats, ...silenceFrom(20_000)],
    ...more,
  });

  test.each<[string, TrialEvent[], unknown]>([
    ['no message', [], UNSEEN],
    ['one after 0.7 intervals', [beatAt(700, 700)], VIOLATED],
    ['one a little sooner', [beatAt(699, 699)], UNSEEN],
    ['one after 1.3 intervals', [beatAt(1300, 1300)], VIOLATED],
    ['one a little later', [beatAt(1301, 1301)], UNSEEN],
    ['a series at another pace that ends by itself', beatEvery(500, 8), UNSEEN],
    ['an attempt before the first connection', [beatAt(-10)], UNSEEN],
  ])('%s', (_, beats, expected) => {
    expect(judge(stopAfter(beats))).toEqual(expected);
  });

  test.each([
    [1300, UNSEEN],
    [1301, VIOLATED],
  ])('a series that ends by itself, with TCP keepalive after %d ms', (keepalive, expected) => {
    expect(judge(stopAfter([countAt(0, { keepalive }), ...beatEvery(1000, 8)]))).toEqual(expected);
  });

  test.each([
    [100_999, UNSEEN],
    [101_000, VIOLATED],
  ])('a series beside TCP keepalive that lasts until %d', (at, expected) => {
    const events = [...connectAt(0, 1), countAt(0, { keepalive: 1000 }), ...beatEvery(1000, 8)];
    expect(judge({ end: 2 * HOUR, events: [...events, ...silenceFrom(at)] })).toEqual(expected);
  });

  test.each<[string, TrialEvent[], unknown]>([
    ['six at another pace', beatEvery(500, 6), VIOLATED],
    ['five at another pace', beatEvery(500, 5), UNSEEN],
    ['six with TCP keepalive', [countAt(0, { keepalive: 1000 }), ...beatEvery(1000, 6)], VIOLATED],
    ['five with TCP keepalive', [countAt(0, { keepalive: 1000 }), ...beatEvery(1000, 5)], UNSEEN],
  ])('before a reconnect, %s', (_, beats, expected) => {
    const events = [...connectAt(0, 1), ...beats, ...disconnectAt(6500, 1), ...connectAt(7000, 2)];
    const trial = { end: HOUR, faults: [resetAt(6500)], events: [...events, ...silenceFrom(7000)] };
    expect(judge(trial)).toEqual(expected);
  });

  test("no message during the application's traffic", () => {
    expect(judge(stopAfter([beatAt(1000)], { faults: [sendDuring(0, 2000)] }))).toBe(UNSEEN);
  });

  test.each([[{ builtInPeer: 'client' }], [{ measured: { kind: 'no-ping', watchedFor: 1 } }]] as const)(
    'no message with the setup %j',
    (setup) => {
      expect(judge(stopAfter([beatAt(1000)], { system: { setup } }))).toBe(UNSEEN);
    },
  );

  test('a late answer does not put the blame on the end that only answers', () => {
    const beats = [beatAt(1000, 1000, 'server'), beatAt(1300, 1300), beatAt(2000, 1000, 'server')];
    const trial = stopAfter(beats);
    expect(findLiteralSymptom('heartbeats-continue', trial)).toMatchObject({
      node: 'server',
      peer: 'client',
    });
    expect(judgeLiteralTrial('heartbeats-continue', trial, 'client')).toBe(UNSEEN);
  });
});

test('a stall of a live host is no silence', () => {
  const counts = countEachSecond('client', 12_000);
  const judgeLive = (events: TrialEvent[]): string =>
    judge({ ...reconnect(12_000, ...silenceFrom(2000), ...events), system: { mode: 'live' } });
  expect(judgeLive(counts)).toEqual(VIOLATED);
  expect(judgeLive(counts.filter(({ at }) => at < 3000 || at > 10_000))).toBe(SHORT);
});
