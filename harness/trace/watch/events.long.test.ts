import { appendFileSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createTestFolder } from '../../dev/testing/projects.ts';
import type { WatchEvent } from './events.ts';
import { appendWatchEvents, deleteOldEvents, readWatchEvents, serializeWatchEvent } from './events.ts';

const DAY = 86_400_000;
const NOON = Date.UTC(2026, 11, 1, 12);

const nearMiss = (at: number, peer = 'db1'): WatchEvent => ({
  what: 'near miss',
  peer,
  at,
  silence: 3120,
  left: 880,
  missing: 2,
});

test('events are read back as they were, from a time on', () => {
  const folder = createTestFolder();
  const note: WatchEvent = {
    what: 'note',
    peer: 'flatline',
    at: NOON + 2,
    silence: 0,
    left: 0,
    missing: 0,
    text: 'recording again',
  };
  const all = [nearMiss(NOON), nearMiss(NOON + 1), note];
  expect(readWatchEvents(folder)).toEqual([]);
  appendWatchEvents(folder, all);
  expect(readWatchEvents(folder)).toEqual(all);
  expect(readWatchEvents(folder, NOON + 1)).toEqual(all.slice(1));
});

test('a line that a kill or a full disk has cut off is left out, and no other', () => {
  const folder = createTestFolder();
  appendWatchEvents(folder, [nearMiss(NOON)]);
  appendFileSync(join(folder, 'events.jsonl'), '{"time":"2026-12-01T12:00:00.001Z","pe');
  expect(readWatchEvents(folder)).toEqual([nearMiss(NOON)]);
  appendWatchEvents(folder, [nearMiss(NOON + 1)]);
  expect(readWatchEvents(folder)).toEqual([nearMiss(NOON), nearMiss(NOON + 1)]);
  const lines = readFileSync(join(folder, 'events.jsonl'), 'utf8').trimEnd().split('\n');
  expect(lines.map((line) => JSON.parse(line).peer)).toEqual(['db1', 'db1']);
});

test('a last line without its line feed stays, and so does a line that follows a torn one', () => {
  const folder = createTestFolder();
  appendFileSync(
    join(folder, 'events.jsonl'),
    `{"time":"2026-12-01T12:00:00.000Z","pe${serializeWatchEvent(nearMiss(NOON))}`,
  );
  appendWatchEvents(folder, [nearMiss(NOON + 1)]);
  expect(readWatchEvents(folder)).toEqual([nearMiss(NOON), nearMiss(NOON + 1)]);
});

test('the file stays small, also if a watch never ends', () => {
  const folder = createTestFolder();
  const text = 'x'.repeat(10_000);
  const events = Array.from({ length: 3000 }, (_, i) => ({ ...nearMiss(NOON + i), text }));
  for (let i = 0; i < 2; i++) appendWatchEvents(folder, events);
  expect(statSync(join(folder, 'events.jsonl')).size).toBeLessThan(50_000_000);
  expect(readWatchEvents(folder).at(-1)!.at).toBe(events.at(-1)!.at);
});

test('events are kept for a year', () => {
  const folder = createTestFolder();
  appendWatchEvents(
    folder,
    [0, 300, 400].map((day) => nearMiss(NOON + day * DAY)),
  );
  deleteOldEvents(folder, NOON + 400 * DAY);
  expect(readWatchEvents(folder).map(({ at }) => (at - NOON) / DAY)).toEqual([300, 400]);
  expect(readFileSync(join(folder, 'events.jsonl'), 'utf8').split('\n')).toHaveLength(3);
});
