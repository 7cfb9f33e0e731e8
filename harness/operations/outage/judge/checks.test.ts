import { expect, test } from 'vitest';
import type { ThresholdCondition } from '../../../base/model/checks.ts';
import {
  isDownAfterEachFault,
  type OutageFixtureOptions,
  writeOutageFixture,
} from '../../../dev/testing/outage-recording.ts';
import { readOutageMeasurement } from './read.ts';

/**
 * Computes the result of a synthetic measurement. The first try lasts from 20 s to 35 s, and the second from
 * 40 s to 55 s.
 */
function resultOf(order: OutageFixtureOptions) {
  return readOutageMeasurement(
    writeOutageFixture({ max: 10_000, isDown: isDownAfterEachFault(2000), ...order }),
  )!.result;
}

const verdictsOf = (order: OutageFixtureOptions): string[] =>
  resultOf(order).checks.map(({ verdict }) => verdict);

test.each([
  [18_900, 'fail', 1],
  [19_000, 'pass', 0],
  [25_000, 'pass', 0],
])('losing the write of %i ms to a fault at 20 s: %s', (lostAt, verdict, old) => {
  const { checks, settings } = resultOf({ readings: [35_000], isMissing: (at) => at === lostAt });
  expect(checks[0]).toMatchObject({ verdict, why: expect.stringContaining('1 acknowledged write was lost') });
  expect(settings[0]!.tries[0]!.lost).toEqual({ total: 1, old });
});

test.each([
  ['was never found', [35_000, 55_000], 0, { total: 1, old: 0 }, { total: 0, old: 0 }],
  ['was read back only after the next try', [55_000], 0, { total: 1, old: 0 }, { total: 0, old: 0 }],
  [
    'vanished before the next fault',
    [35_000, 39_000, 55_000],
    39_000,
    { total: 1, old: 0 },
    { total: 0, old: 0 },
  ],
  [
    'vanished with the next fault',
    [35_000, 39_000, 55_000],
    55_000,
    { total: 0, old: 0 },
    { total: 1, old: 1 },
  ],
])('a write of the first try that %s', (_, readings, missingFrom, first, second) => {
  const isMissing = (at: number, readAt: number): boolean => at === 25_000 && readAt >= missingFrom;
  const { settings } = resultOf({ tries: [{}, {}], readings, isMissing });
  expect(settings[0]!.tries.map(({ lost }) => lost)).toEqual([first, second]);
});

test.each([
  [2, 'fail'],
  [3, 'pass'],
])('three lost writes, old or not, under a limit of %i: %s', (maxLost, verdict) => {
  for (const from of [5000, 25_000]) {
    const isMissing = (at: number): boolean => at >= from && at < from + 300;
    expect(verdictsOf({ maxLost, readings: [35_000], isMissing })).toEqual(['pass', verdict]);
  }
});

test.each([[[]], [[19_000]]])('readings at %j say nothing about losses at 20 s', (readings) => {
  const { lost, settings, checks } = resultOf({ readings, maxLost: 0 });
  expect(lost).toBeNull();
  expect(settings[0]!.tries[0]).toMatchObject({ lost: null, forgotten: null });
  expect(checks[1]).toMatchObject({ verdict: 'inconclusive', why: expect.stringContaining('not checked') });
});

test('a try fails if flatline gave up on it, although its longest outage has ended', () => {
  const isDown = (at: number): boolean => at > 20_000 && at % 3000 > 0;
  expect(verdictsOf({ isDown, tries: [{ gaveUp: { state: 'down', at: 35_000 } }] })).toEqual([
    'fail',
    'fail',
  ]);
  // A measurement by flatline 0.3.0 has no `gaveUp` field, and must fail too.
  expect(verdictsOf({ isDown })).toEqual(['fail', 'fail']);
});

test('a try that was interrupted before the limit is neither passed nor failed', () => {
  expect(verdictsOf({ isDown: (at) => at > 20_000, tries: [{ end: 24_000 }] })).toEqual(['inconclusive']);
});

test.each([
  [3000, 'pass'],
  [11_000, 'fail'],
])('an outage of %i ms right after the repair belongs to the repair: %s', (length, verdict) => {
  const isDown = (at: number): boolean =>
    isDownAfterEachFault(2000)(at) || (at > 23_000 && at < 23_000 + length);
  const { settings, checks } = resultOf({ isDown, tries: [{ healed: 23_050 }] });
  expect(settings[0]!.tries[0]).toMatchObject({ failed: 2000, healed: { failed: length } });
  expect(checks).toMatchObject([{ verdict }]);
});

test('a try that was interrupted before its outage showed does not pass', () => {
  const tries = [{ end: 20_200, isInterrupted: true }] as const;
  expect(verdictsOf({ isDown: (at) => at > 20_000, tries })).toEqual(['inconclusive']);
});

test('lost writes show that the fault had an effect, although no write failed', () => {
  const order = { isDown: () => false, readings: [35_000] };
  expect(verdictsOf(order)).toEqual(['inconclusive']);
  expect(verdictsOf({ ...order, isMissing: (at) => at > 20_000 && at < 31_000 })).toEqual(['pass']);
});

const RECOVERY = 'recovery from each fault';
const DURABILITY = 'durability of acknowledged writes';
const TIME_LIMIT = 'the limit of 10 s for each try';
const losesOldWrites: OutageFixtureOptions = { readings: [35_000], isMissing: (at) => at <= 20_000 };
const partial: OutageFixtureOptions = {
  tries: [{ gaveUp: { state: 'partial', at: 35_000 } }],
  readings: [35_000],
};

test.each<[string, OutageFixtureOptions, string[]]>([
  ['lost writes', losesOldWrites, [DURABILITY]],
  [
    'lost writes and a long outage',
    { ...losesOldWrites, isDown: isDownAfterEachFault(12_000) },
    [DURABILITY, TIME_LIMIT],
  ],
  ['a partial recovery', partial, [RECOVERY]],
  ['a partial recovery under --max-lost alone', { ...partial, max: undefined, maxLost: 0 }, [RECOVERY]],
  ['an endless outage', { isDown: (at) => at > 20_000 }, [RECOVERY, TIME_LIMIT]],
  ['lost writes without limits', { ...losesOldWrites, max: undefined }, []],
])('the failed checks name what failed: %s', (_, order, names) => {
  const failed = resultOf(order).checks.filter(({ verdict }) => verdict === 'fail');
  expect(failed.map(({ text }) => text)).toEqual(names);
});

test.each([1, 2, 3])(
  'a cluster that loses everything at each of %i faults: each try has its own losses',
  (count) => {
    const faults = [20_000, 40_000, 60_000].slice(0, count);
    const { settings, checks } = resultOf({
      tries: faults.map(() => ({})),
      readings: faults.flatMap((fault) => [fault - 500, fault + 15_000]),
      isMissing: (at, readAt) => faults.some((fault) => at <= fault && fault < readAt),
    });
    // The first try loses all writes from the start, and the first write takes 1 ms. Each later try loses all
    // writes since the previous outage ended.
    const first = { forgotten: 19_901, lost: { total: 200, old: 189 } };
    const later = { forgotten: 18_100, lost: { total: 181, old: 170 } };
    expect(settings[0]!.tries).toMatchObject([first, later, later].slice(0, count));
    expect(checks[0]).toMatchObject({ text: DURABILITY, verdict: 'fail' });
  },
);

test.each([
  ['had not reached a lagging replica are lost by the next fault', 40_000, 'fail', [0, 31]],
  ['were discarded before later ones were stored belong to the previous fault', 38_000, 'pass', [11, 0]],
])('writes between two tries that %s', (_, until, verdict, totals) => {
  const { settings, checks } = resultOf({
    tries: [{}, {}],
    readings: [35_000, 39_900, 55_000],
    isMissing: (at) => at >= 37_000 && at <= until,
  });
  expect(settings[0]!.tries.map(({ lost }) => lost?.total)).toEqual(totals);
  expect(checks[0]!.verdict).toBe(verdict);
});

test('writes that a lagging replica lacks before the first fault are not lost', () => {
  expect(resultOf({ readings: [19_000], isMissing: (at) => at > 17_000 }).lost).toBeNull();
});

test.each([
  [35_000, 0],
  [34_900, 21],
])('a read-back 2 s after the last try that has the writes up to %i ms: %i lost', (newest, lost) => {
  expect(resultOf({ readings: [37_000], isMissing: (at) => at > newest }).lost).toBe(lost);
});

const between =
  (from: number, until: number) =>
  (at: number): boolean =>
    at > from && at < until;

/** Simulates an outage in which one write succeeds every 4 s. */
const trickle =
  (from: number, until: number) =>
  (at: number): boolean =>
    between(from, until)(at) && (at - from) % 4000 > 0;

test.each<[string, OutageFixtureOptions, string, string]>([
  ['single writes succeed in 12 s', { isDown: trickle(20_000, 32_000) }, 'fail', 'one outage lasted 12.0 s'],
  [
    'single writes succeed in 8 s',
    { isDown: trickle(20_000, 28_000) },
    'pass',
    '0 of 1 trials exceeded the limit',
  ],
  [
    'single writes succeed in 12 s, under --max-lost',
    { isDown: trickle(20_000, 32_000), maxLost: 1000 },
    'fail',
    'one outage lasted 12.0 s',
  ],
  [
    'single writes succeed in 12 s after the repair',
    { isDown: trickle(22_000, 34_000), tries: [{ healed: 22_050 }] },
    'fail',
    'failed again for 12.0 s after a trial or its repair',
  ],
  [
    'writes work for 0.5 s between two gaps of 6 s',
    { isDown: (at) => between(20_000, 26_000)(at) || between(26_500, 32_500)(at) },
    'fail',
    'one outage lasted 12.0 s',
  ],
  [
    'writes work for 2 s between two gaps of 6 s',
    { isDown: (at) => between(20_000, 26_000)(at) || between(28_000, 34_000)(at) },
    'pass',
    '0 of 1 trials exceeded the limit',
  ],
  [
    'writes are dropped until 12 s',
    { isMissing: between(21_000, 32_000) },
    'fail',
    'no write was stored for 12.0 s',
  ],
  [
    'writes are dropped beyond the repair and the end of the try',
    { isMissing: between(21_000, 32_000), tries: [{ healed: 25_000, end: 28_000 }] },
    'fail',
    'no write was stored for 12.0 s',
  ],
  [
    'all but single writes are dropped until 12 s',
    { isMissing: trickle(20_000, 32_000) },
    'fail',
    'no write was stored for 12.0 s',
  ],
  [
    'a deposed primary acknowledges for 7 s, and then writes fail for 6 s',
    { isMissing: between(20_000, 28_000), isDown: between(27_000, 33_000) },
    'fail',
    'no write was stored for 12.0 s',
  ],
  [
    'writes are dropped until 9 s',
    { isMissing: between(21_000, 29_000) },
    'pass',
    'up to 8.9 s after --break',
  ],
  [
    'writes are dropped until 12 s, under --max-lost',
    { isMissing: between(21_000, 32_000), maxLost: 1000 },
    'pass',
    '0 of 1 trials exceeded the limit',
  ],
  [
    'a replica lacks the last second before an outage of 9.8 s',
    { isMissing: between(19_000, 20_100), isDown: isDownAfterEachFault(9800) },
    'pass',
    'as is usual with asynchronous replication',
  ],
  [
    'a replica lacks the last second before a fault that strikes 3 s after --break started',
    { isMissing: between(22_000, 23_100), isDown: between(23_000, 32_800) },
    'pass',
    '10 acknowledged writes were lost',
  ],
])('--max 10s, where %s', (_, order, verdict, why) => {
  const { checks } = resultOf({ readings: [35_000], ...order });
  expect(checks[0]).toMatchObject({ text: TIME_LIMIT, verdict, why: expect.stringContaining(why) });
});

test('a prolonged outage leaves the longest gap as it is', () => {
  const { settings } = resultOf({ isDown: trickle(20_000, 32_000) });
  expect(settings[0]!.tries[0]).toMatchObject({
    failed: 4000,
    prolonged: [{ kind: 'intermittent', time: 12_000, isLater: false }],
  });
});

test.each([
  [12_000, 'fail'],
  [8000, 'pass'],
])('--threshold, where each fault prolongs an outage to %i ms: %s', (length, verdict) => {
  const tries = Array.from({ length: 6 }, () => ({}));
  const limit: ThresholdCondition = {
    aggregate: { quantile: 0.5 },
    op: '<',
    value: 10_000,
    unit: 'ms',
    confidence: 0.95,
  };
  const threshold = { text: 'p(50) < 10s', limit };
  const order = { tries, threshold, max: undefined, readings: [135_000] };
  const isProlonged = isDownAfterEachFault(length);
  expect(verdictsOf({ ...order, isDown: (at) => isProlonged(at) && at % 4000 > 0 })).toEqual([verdict]);
  expect(verdictsOf({ ...order, isMissing: isProlonged })).toEqual([verdict]);
});

test.each([
  [12_000, 'fail', 'trial 2 did not finish, but its write downtime had reached 12.0 s'],
  [3000, 'inconclusive', 'trial 2 did not finish;'],
])('a measurement that is killed %i ms into an outage cannot pass --max: %s', (killedAfter, verdict, why) => {
  const isDown = (at: number): boolean => (at > 20_000 && at < 22_000) || at > 40_000;
  expect(resultOf({ isDown, killedAfter }).checks).toMatchObject([
    { verdict, why: expect.stringContaining(why) },
  ]);
});

test('a measurement that is killed during a trial cannot pass --max-lost', () => {
  const options = { max: undefined, maxLost: 0, readings: [35_000] };
  expect(verdictsOf(options)).toEqual(['pass']);
  expect(verdictsOf({ ...options, killedAfter: 1000 })).toEqual(['inconclusive']);
});

test('an interrupt is named as the reason why lost writes were not checked', () => {
  const [check] = resultOf({ tries: [{ isInterrupted: true }] }).checks;
  expect(check!.why).toContain('lost writes were not checked, because the measurement was interrupted');
});
