import { appendFileSync, readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createTestFolder } from '../dev/testing/projects.ts';
import { fc, prop } from '../dev/testing/scenarios.ts';
import { JournalReader, JournalWriter, RECORD_BYTES, RECORD_KIND } from './journal.ts';

function readJournal(path: string) {
  const journal = new JournalReader(path);
  return Array.from({ length: journal.length }, (_, i) => ({
    kind: journal.kind(i),
    flag: journal.flag(i),
    peer: journal.peer(i),
    seq: journal.seq(i),
    incarnation: journal.incarnation(i),
    size: journal.size(i),
    at: journal.at(i),
    other: journal.other(i),
  }));
}

const record = fc.record({
  kind: fc.constantFrom(RECORD_KIND.sent, RECORD_KIND.heard, RECORD_KIND.opinions, RECORD_KIND.usage),
  flag: fc.integer({ min: 0, max: 255 }),
  peer: fc.integer({ min: 0, max: 65_535 }),
  seq: fc.integer({ min: 0, max: 4_294_967_295 }),
  incarnation: fc.integer({ min: 0, max: 4_294_967_295 }),
  size: fc.integer({ min: 0, max: 4_294_967_295 }),
  at: fc.double({ noNaN: true }),
  other: fc.double({ noNaN: true }),
});

prop.prop([fc.array(record, { maxLength: 20 })])('reads back every field exactly', (records) => {
  const path = join(createTestFolder(), 'n1.journal');
  const writer = new JournalWriter(path);
  for (const record of records) writer.write(record);
  expect(readJournal(path)).toEqual(records);
});

test('reads on after records that were read before', () => {
  const path = join(createTestFolder(), 'n1.journal');
  const writer = new JournalWriter(path);
  for (let seq = 0; seq < 5; seq++) writer.write({ kind: RECORD_KIND.heard, seq, at: seq });
  const rest = new JournalReader(path, 3);
  expect(Array.from({ length: rest.length }, (_, i) => rest.seq(i))).toEqual([3, 4]);
  expect(new JournalReader(path, 5)).toHaveLength(0);
});

test('finds records by kind and peer, in order', () => {
  const path = join(createTestFolder(), 'n1.journal');
  const writer = new JournalWriter(path);
  const kinds = [RECORD_KIND.sent, RECORD_KIND.heard, RECORD_KIND.sent, RECORD_KIND.heard, RECORD_KIND.heard];
  kinds.forEach((kind, i) => writer.write({ kind, peer: i % 2, at: i }));
  const journal = new JournalReader(path);
  expect([...journal.indexesOf(RECORD_KIND.heard)]).toEqual([1, 3, 4]);
  expect([...journal.indexesOf(RECORD_KIND.heard, 1)]).toEqual([1, 3]);
});

test('drops an incomplete record at the end and keeps all others', () => {
  const path = join(createTestFolder(), 'n1.journal');
  const writer = new JournalWriter(path);
  for (let seq = 0; seq < 5; seq++) writer.write({ kind: RECORD_KIND.sent, seq, at: seq });
  truncateSync(path, readFileSync(path).length - 7);
  expect(readJournal(path).map(({ seq }) => seq)).toEqual([0, 1, 2, 3]);
  appendFileSync(path, Buffer.alloc(3));
  expect(readJournal(path).length).toBe(4);
});

test('reads a journal with an incomplete header as empty', () => {
  const path = join(createTestFolder(), 'n1.journal');
  new JournalWriter(path);
  for (const length of [RECORD_BYTES - 1, 1, 0]) {
    truncateSync(path, length);
    expect(readJournal(path)).toEqual([]);
  }
});

test('rejects other files and other format versions', () => {
  const path = join(createTestFolder(), 'n1.journal');
  writeFileSync(path, 'some other file that is long enough to contain a record');
  const invalid = expect.objectContaining({ code: 'invalid-file', where: path });
  expect(() => readJournal(path)).toThrow(invalid);
  const header = Buffer.alloc(RECORD_BYTES);
  header.writeUInt8(RECORD_KIND.header, 0);
  header.writeUInt32LE(9, 4);
  writeFileSync(path, header);
  expect(() => readJournal(path)).toThrow(invalid);
});

test('never overwrites a journal', () => {
  const path = join(createTestFolder(), 'n1.journal');
  new JournalWriter(path);
  expect(() => new JournalWriter(path)).toThrow('EEXIST');
});
