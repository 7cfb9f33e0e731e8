import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Clock, Ms } from '../../../base/model/cluster.ts';
import { VirtualClock } from '../../../dev/testing/heartbeats.ts';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import { ReadBackRecorder } from '../../../run/programs/read-back.ts';
import { WriteLoop } from '../../../run/programs/write-loop.ts';
import { JournalReader, JournalWriter, RECORD_KIND } from '../../../trace/journal.ts';
import type { RecordedOutageTries, RecordedOutageTry } from '../trace/format.ts';
import { judgeMaxDowntime, type OutageTryResult, summarizeOutageTries } from './tries.ts';

const STRUCK = 10_000;
const END = 60_000;
const PACE = 20;

/**
 * A fake server. For a write that begins at the given time, it returns how long the answer takes and whether
 * the write is stored.
 */
type Server = (at: Ms) => readonly [after: Ms, isStored: boolean];

/** Measures one try in virtual time, with the fault injected after 10 s. */
async function tryWith(
  server: Server,
  {
    patience = 5000,
    well = 0,
    milestones = [],
    ...about
  }: Partial<RecordedOutageTry & RecordedOutageTries> = {},
) {
  const clock = new VirtualClock();
  const path = join(createTestFolder(), 'writes.journal');
  const journal = new JournalWriter(path);
  const loop = new WriteLoop({
    clock,
    journal,
    pace: PACE,
    patience,
    atOnce: 20,
    write: async () => {
      const [after, isStored] = server(clock.now());
      await elapsed(clock, after);
      if (!isStored) throw new Error('refused');
    },
  });
  loop.start();
  for (let at = 0; at <= END; at += 5) {
    clock.advance(at);
    // Pending promises must settle before the virtual clock advances again.
    await new Promise((resolve) => setImmediate(resolve));
  }
  loop.stop();
  journal.close();
  const one: RecordedOutageTry = { setting: 0, struck: STRUCK, broken: STRUCK, end: END, ...about };
  const recorded = { pace: PACE, patience, well, tries: [one], milestones, end: END, reasons: [] };
  const { settings, before } = summarizeOutageTries(recorded, new JournalReader(path), [undefined]);
  return { ...settings[0]!.tries[0]!, before };
}

function elapsed(clock: Clock, time: Ms): Promise<void> {
  return new Promise((resolve) => void (Number.isFinite(time) && clock.at(clock.now() + time, resolve)));
}

const silent =
  (from: Ms, until: Ms): Server =>
  (at) =>
    at >= from && at < until ? [Number.POSITIVE_INFINITY, false] : [2, true];

test('an outage of 7 s, although writes hang for longer than that', async () => {
  const { failed, error, gaps, stuck, isLonger } = await tryWith(silent(10_000, 17_000), {
    patience: 30_000,
  });
  expect(Math.abs(failed - 7000)).toBeLessThanOrEqual(error);
  expect(error).toBeLessThan(60);
  expect(gaps).toHaveLength(1);
  expect(isLonger).toBeUndefined();
  // A client that waits for its answer is stuck until its 30 s timeout.
  expect(stuck).toBeCloseTo(30_000, -2);
});

test('a slow moment is no outage, although a write of an earlier one is given up in it', async () => {
  const server: Server = (at) =>
    at >= 14_900 && at < 15_250 ? [15_250 - at, true] : silent(10_000, 10_300)(at);
  const { gaps } = await tryWith(server);
  expect(gaps).toHaveLength(1);
});

test('writes that succeed late do not hide that nobody got an answer', async () => {
  const late: Server = (at) => (at >= 10_000 && at < 15_000 ? [15_000 - at, true] : [2, true]);
  const { failed, refused } = await tryWith(late, { patience: 30_000 });
  expect(failed).toBeGreaterThanOrEqual(4980);
  expect(failed).toBeLessThan(5060);
  expect(refused).toBe(0);
});

test('of several outages after one fault, the longest counts, and all are kept', async () => {
  const { failed, gaps } = await tryWith((at) =>
    (at >= 10_000 && at < 11_000) || (at >= 13_000 && at < 14_500) ? [1, false] : [2, true],
  );
  expect(gaps).toHaveLength(2);
  expect(failed).toBeGreaterThanOrEqual(1500);
  expect(failed).toBeLessThan(1560);
  expect(gaps[1]!.until).toBeCloseTo(4500, -2);
});

test('if every second write fails, there is no outage, but trouble', async () => {
  const { failed, trouble } = await tryWith((at) =>
    at >= 10_000 && at < 17_000 && Math.round(at / PACE) % 2 === 0 ? [1, false] : [2, true],
  );
  expect(failed).toBe(0);
  expect(trouble).toBeCloseTo(7000, -2);
});

test('an outage at the very first write is no part of the first try, and is not hidden', async () => {
  const { failed, before } = await tryWith(silent(0, 4000), { well: 4010 });
  expect(failed).toBe(0);
  expect(before).toBeGreaterThanOrEqual(4000);
});

test('phases count from the last good write, because the command that breaks needs some time itself', async () => {
  const milestones = [{ what: 'noticed', at: 15_000, log: 0, line: '' }] as const;
  const { began, noticed, gaps } = await tryWith(silent(12_000, 17_000), { milestones });
  expect(began).toBeCloseTo(2000, -2);
  expect(noticed).toBeCloseTo(3000, -2);
  expect(gaps[0]!.from).toBe(0);
});

test('one that never ends would have taken longer', async () => {
  const { failed, isLonger } = await tryWith(silent(10_000, Number.POSITIVE_INFINITY));
  expect(failed).toBeCloseTo(50_000, -2);
  expect(isLonger).toBe(true);
});

test('one that only a repair ended would have taken longer too', async () => {
  const { failed, isLonger, healed } = await tryWith(silent(10_000, 31_000), { healed: 30_000 });
  expect(failed).toBeCloseTo(20_000, -2);
  expect(isLonger).toBe(true);
  expect(healed).toEqual({ at: 20_000, failed: 0 });
});

test('an outage that begins with the repair is no work of the fault', async () => {
  const { failed, healed } = await tryWith(silent(30_010, 32_000), { healed: 30_000 });
  expect(failed).toBe(0);
  expect(healed!.failed).toBeCloseTo(2000, -2);
});

test('an outage that begins when the try was over is kept apart', async () => {
  const { failed, later } = await tryWith(silent(30_010, 32_000), { end: 20_000 });
  expect(failed).toBe(0);
  expect(later).toBeCloseTo(2000, -2);
});

test.each([
  [[4000, 5000, 6000], 'pass', /63.2%/],
  [[4000, 5000, 11_000], 'fail', /1 of 3/],
  [[4000, 5000, 10_050], 'inconclusive', /close/],
  [[0, 0, 0], 'inconclusive', /--break/],
])('limits tries of %j to 10 s: %s', (times, verdict, why) => {
  const tries = times.map((failed) => ({ failed, trouble: failed, error: 100, later: 0 }) as OutageTryResult);
  expect(judgeMaxDowntime(tries, 10_000)).toEqual({ verdict, why: expect.stringMatching(why) });
});

test.each([
  [[0, 0, 0], 'pass'],
  [[0, 900, 0], 'fail'],
])('tries of %j, where no downtime is expected: %s', (times, verdict) => {
  const tries = times.map((failed) => ({ failed, trouble: failed, error: 100, later: 0 }) as OutageTryResult);
  expect(judgeMaxDowntime(tries, 0).verdict).toBe(verdict);
});

test('each try has its own lost writes, and not those of later tries', () => {
  const path = join(createTestFolder(), 'writes.journal');
  const journal = new JournalWriter(path);
  const isLost = (at: Ms): boolean => (at > 10_000 && at <= 11_000) || (at > 30_000 && at <= 33_000);
  const times = Array.from({ length: END / 100 }, (_, i) => 100 * (i + 1));
  for (const at of times) journal.write({ kind: RECORD_KIND.wrote, flag: 1, seq: at, at, other: at - 1 });
  new ReadBackRecorder(journal).found(
    times.filter((at) => !isLost(at)),
    END,
  );
  journal.close();
  const tries = [10_000, 30_000].map((struck) => ({
    setting: 0,
    struck,
    broken: struck,
    end: struck + 5000,
  }));
  const recorded = { pace: 100, patience: 5000, well: 0, tries, milestones: [], end: END, reasons: [] };
  const { settings, lost } = summarizeOutageTries(recorded, new JournalReader(path), [undefined]);
  expect(settings[0]!.tries.map(({ forgotten }) => forgotten)).toEqual([1000, 3000]);
  expect(lost).toBe(40);
});

test('if some writes fail, a moment in which flatline stood still is no outage', () => {
  const path = join(createTestFolder(), 'writes.journal');
  const journal = new JournalWriter(path);
  // These writes were recorded while every second write failed. Each is [acknowledged, start, answer].
  const writes = [
    [1, 68, 100],
    [0, 86, 125],
    [1, 102, 333],
    [0, 263, 417],
  ] as const;
  for (const [i, [flag, other, at]] of writes.entries())
    journal.write({ kind: RECORD_KIND.wrote, flag, seq: i + 1, at, other });
  journal.close();
  const tries = [{ setting: 0, struck: 50, broken: 50, end: 420 }];
  const recorded = { pace: PACE, patience: 5000, well: 0, tries, milestones: [], end: 420, reasons: [] };
  const { settings } = summarizeOutageTries(recorded, new JournalReader(path), [undefined]);
  expect(settings[0]!.tries[0]).toMatchObject({ failed: 0, refused: 2 });
});
