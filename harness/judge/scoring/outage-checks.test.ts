import { expect, test } from 'vitest';
import { outageOf, type RecordingOrder, recordOutage } from '../../dev/testing/outage-recording.ts';
import { readOutage } from '../stored/index.ts';

/** The first fault strikes at 20 s, and its try ends at 35 s. The second: 40 s and 55 s. */
function resultOf(order: RecordingOrder) {
  return readOutage(recordOutage({ max: 10_000, isDown: outageOf(2000), ...order }))!.result;
}

const verdictsOf = (order: RecordingOrder): string[] => resultOf(order).checks.map(({ verdict }) => verdict);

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
    'inconclusive',
  ]);
  // as flatline 0.3.0 recorded it
  expect(verdictsOf({ isDown })).toEqual(['fail', 'inconclusive']);
});

test('a try that was interrupted before the limit is neither passed nor failed', () => {
  expect(verdictsOf({ isDown: (at) => at > 20_000, tries: [{ end: 24_000 }] })).toEqual(['inconclusive']);
});

test.each([
  [3000, 'pass'],
  [11_000, 'fail'],
])('an outage of %i ms right after the repair belongs to the repair: %s', (length, verdict) => {
  const isDown = (at: number): boolean => outageOf(2000)(at) || (at > 23_000 && at < 23_000 + length);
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
const losesOldWrites: RecordingOrder = { readings: [35_000], isMissing: (at) => at <= 20_000 };
const partial: RecordingOrder = { tries: [{ gaveUp: { state: 'partial', at: 35_000 } }], readings: [35_000] };

test.each<[string, RecordingOrder, string[]]>([
  ['lost writes', losesOldWrites, [DURABILITY]],
  [
    'lost writes and a long outage',
    { ...losesOldWrites, isDown: outageOf(12_000) },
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
    // the first write takes 1 ms; later tries lose all since the end of the previous outage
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
