import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { JournalReader, JournalWriter, RECORD_KIND } from '../journal.ts';
import { summarizeClientWrites } from './writes.ts';

/** Builds the journal of a client that writes every 20 ms, with writes numbered from 1. */
function journalOf(isStored: (at: number) => boolean, readBack?: (seq: number) => boolean): JournalReader {
  const path = join(createTestFolder(), 'client.journal');
  const journal = new JournalWriter(path);
  const numbers = Array.from({ length: 500 }, (_, i) => i + 1);
  for (const seq of numbers)
    journal.write({ kind: RECORD_KIND.wrote, seq, at: 20 * seq, flag: isStored(20 * seq) ? 1 : 0 });
  for (const seq of numbers)
    if (readBack?.(seq) && isStored(20 * seq)) journal.write({ kind: RECORD_KIND.readBack, seq, at: 10_100 });
  if (readBack) journal.write({ kind: RECORD_KIND.readBack, at: 10_100 });
  journal.close();
  return new JournalReader(path);
}

test('writes failed from the last success to the next one', () => {
  const journal = journalOf(
    (at) => at < 2000 || at > 5000,
    () => true,
  );
  expect(summarizeClientWrites(journal, 10_000)).toEqual({
    failed: [{ from: 1980, until: 5020 }],
    forgotten: [],
    confirmed: 349,
    lost: 0,
  });
});

test('writes that were confirmed and are gone at the end did not fail', () => {
  const journal = journalOf(
    () => true,
    (seq) => seq < 100 || seq > 200,
  );
  expect(summarizeClientWrites(journal, 10_000)).toEqual({
    failed: [],
    forgotten: [{ from: 1980, until: 4000 }],
    confirmed: 500,
    lost: 101,
  });
});

test('what was lost is unknown if nobody could read at the end', () => {
  expect(
    summarizeClientWrites(
      journalOf(() => true),
      10_000,
    ),
  ).toEqual({ failed: [], forgotten: [], confirmed: 500, lost: null });
});

test('everything is lost if the answer at the end is empty', () => {
  const { forgotten, lost } = summarizeClientWrites(
    journalOf(
      () => true,
      () => false,
    ),
    10_000,
  );
  expect(forgotten).toEqual([{ from: 0, until: 10_000 }]);
  expect(lost).toBe(500);
});

test('what could be read once can be lost later', () => {
  const path = join(createTestFolder(), 'client.journal');
  const journal = new JournalWriter(path);
  const numbers = Array.from({ length: 100 }, (_, i) => i + 1);
  for (const seq of numbers) journal.write({ kind: RECORD_KIND.wrote, seq, at: 100 * seq, flag: 1 });
  // These writes went to a node that had already been replaced.
  const isDoomed = (seq: number): boolean => seq > 20 && seq <= 30;
  for (const seq of numbers.slice(0, 50))
    if (!isDoomed(seq)) journal.write({ kind: RECORD_KIND.readBack, seq, at: 5000 });
  journal.write({ kind: RECORD_KIND.readBack, at: 5000 });
  for (const seq of [1, 2, 3]) journal.write({ kind: RECORD_KIND.readBack, flag: 1, seq, at: 6000 });
  journal.write({ kind: RECORD_KIND.readBack, at: 6000 });
  journal.close();
  const { forgotten, lost } = summarizeClientWrites(new JournalReader(path), 10_000);
  expect(forgotten).toEqual([
    { from: 0, until: 300 },
    { from: 2000, until: 3000 },
    // None of the writes in this period could be read back.
    { from: 5000, until: 6000 },
  ]);
  expect(lost).toBe(10 + 3 + 10);
});

test('writes after the last reading are unread, not known to be stored', () => {
  const path = join(createTestFolder(), 'client.journal');
  const journal = new JournalWriter(path);
  for (const seq of [1, 2, 3]) journal.write({ kind: RECORD_KIND.wrote, seq, at: 100 * seq, flag: 1 });
  journal.write({ kind: RECORD_KIND.readBack, seq: 1, at: 100 });
  journal.write({ kind: RECORD_KIND.readBack, at: 100 });
  journal.close();
  expect(summarizeClientWrites(new JournalReader(path), 300)).toMatchObject({
    confirmed: 3,
    lost: 0,
    unread: 2,
  });
});
