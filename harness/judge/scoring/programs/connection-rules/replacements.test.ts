import { expect, test } from 'vitest';
import {
  buildConnectionTrial,
  connectAt,
  disconnectAt,
  impairAt,
  judgeLiteralTrial,
  resetAt,
} from '../../../../dev/testing/connection-trials.ts';
import { measureReconnects } from '../reconnects.ts';

/** After a reset, the client opens a connection every 8 s, and the one before it ends `overlap` later. */
function overlapBy(overlap, { count = 5, ...overrides } = {}) {
  const later = Array.from({ length: count }, (_, i) => [
    ...connectAt(29_000 + 8000 * i, i + 3),
    ...disconnectAt(29_000 + 8000 * i + overlap, i + 2),
  ]);
  const events = [...connectAt(0, 1), ...disconnectAt(20_000, 1), ...connectAt(21_000, 2), ...later.flat()];
  return {
    end: 90_000,
    faults: [resetAt(20_000)],
    ...overrides,
    events: [...events, ...(overrides.events ?? [])],
  };
}

const ENDLESS =
  'violated: the client lost and replaced 4 overlapping connections within 32 s on a healthy link';
const PLANNED = [21_000, 29_000, 37_000, 45_000].map((upAt) => ({
  node: 'server',
  peer: 'client',
  upAt,
  at: upAt + 15_000,
}));
const SILENT = [2, 3, 4, 5].map((connection) => ({
  kind: 'dropped-in-silence',
  node: 'server',
  peer: 'client',
  connection,
  at: 0,
}));

test.each([
  ['each loss is replaced after a second', overlapBy(7000), ENDLESS],
  ['only two are', overlapBy(7000, { count: 3 }), 'held'],
  ['a rotation', overlapBy(500), 'held'],
  ['a rotation that drains for long', overlapBy(5000), 'held'],
  ['the same times, with drops by the server', overlapBy(5000, { events: SILENT }), ENDLESS],
  ['planned closes', overlapBy(7000, { plannedCloses: PLANNED }), 'held'],
  [
    'closes by the built-in server',
    overlapBy(7000, { plannedCloses: PLANNED, system: { setup: { builtInPeer: 'server' } } }),
    ENDLESS,
  ],
  [
    'two polls at once from the start',
    overlapBy(7000, { events: [...connectAt(1, 99), ...disconnectAt(20_000, 99)] }),
    'held',
  ],
  ['a lossy link', overlapBy(7000, { faults: [impairAt({ loss: 0.5 }, 20_000, 70_000)] }), 'held'],
])('overlapping connections: %s', (_, trial, expected) => {
  expect(judgeLiteralTrial('one-connection', trial)).toBe(expected);
});

test('replacements count as reconnects, and rotations do not', () => {
  expect(measureReconnects(buildConnectionTrial(overlapBy(7000)))).toEqual([1000, 1000, 1000, 1000, 1000]);
  expect(measureReconnects(buildConnectionTrial(overlapBy(500)))).toEqual([1000]);
});
