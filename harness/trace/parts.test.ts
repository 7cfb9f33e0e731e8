import { readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createTestFolder } from '../dev/testing/projects.ts';
import { observationToPlainObject } from '../dev/testing/traces.ts';
import { type SimulatedWatchOptions, writeSimulatedWatchFolder } from '../dev/testing/watched.ts';
import { openTraces } from './find.ts';
import { readTraceParts, TracePartsFolder } from './parts.ts';
import type { Trace } from './trace.ts';

const MINUTE = 60_000;
const START = Date.UTC(2026, 11, 7);

/**
 * A recording of 20 minutes in files of 5 minutes. Peer `a` is silent at the end of the first file, `b` is
 * replaced in the third, and `c` is gone in the last.
 */
const watched: SimulatedWatchOptions = {
  startedAt: START,
  length: 20 * MINUTE,
  every: 5 * MINUTE,
  peers: ['a', 'b', 'c'],
  outages: [{ peer: 'a', at: 5 * MINUTE - 4000, length: 9000 }],
  restarts: [
    { peer: 'b', at: 11 * MINUTE, length: 30_000 },
    { peer: 'c', at: 14 * MINUTE, length: 9 * MINUTE },
  ],
};

function folderOf(...times: readonly SimulatedWatchOptions[]): string {
  const folder = createTestFolder();
  for (const time of times) writeSimulatedWatchFolder(folder, time);
  return folder;
}

function observationsOf({ trials }: Trace) {
  return trials.map(({ observations }) => observations.map(observationToPlainObject));
}

test('parts are the recording that one file would have, with each gap between them once', () => {
  const [parts] = openTraces(folderOf(watched), '.');
  const [whole] = openTraces(folderOf({ ...watched, every: 60 * MINUTE }), '.');
  expect(parts!.parts).toEqual({ read: 4, of: 4 });
  expect(parts!.about).toEqual({ ...whole!.about, name: parts!.about.name });
  const [[a, b, c]] = observationsOf(parts!) as [
    [ReturnType<typeof observationToPlainObject>, never, ReturnType<typeof observationToPlainObject>],
  ];
  const [[wholeA, wholeB, wholeC]] = observationsOf(whole!) as [[typeof a, typeof b, typeof c]];
  expect([a, b]).toEqual([wholeA, wholeB]);
  expect(c.heard).toEqual(wholeC.heard);
  // It is unknown when `c` stopped, so its observation ends at its last heartbeat.
  expect(c.until).toBe(c.heard.at(-1)!.at);
});

test('time in which nothing was recorded separates trials', () => {
  const later = { ...watched, startedAt: START + 60 * MINUTE };
  const trace = readTraceParts(folderOf(watched, later));
  const [first, second] = trace.trials.map(({ startedAt }) => startedAt!);
  expect(second! - first!).toBe(60 * MINUTE);
  expect(trace.trials.map(({ observations }) => observations[0]!.heard.at.length)).toEqual([1191, 1191]);
});

test('the newest parts are read if all are too large, or have another interval', () => {
  const folder = folderOf(watched);
  expect(readTraceParts(folder, { most: 1 }).parts).toEqual({ read: 1, of: 4 });
  writeSimulatedWatchFolder(folder, { ...watched, startedAt: START - 60 * MINUTE, interval: 2000 });
  const { trials, parts } = readTraceParts(folder);
  expect([trials.length, parts]).toEqual([1, { read: 4, of: 8 }]);
});

test('can read a part of the time', () => {
  const from = START + 6 * MINUTE;
  const until = START + 8 * MINUTE;
  const { trials, parts } = readTraceParts(folderOf(watched), { from, until });
  expect(parts).toEqual({ read: 1, of: 1 });
  const [{ startedAt, observations }] = trials as [Trace['trials'][number]];
  const arrivals = observations.flatMap(({ heard }) => [...heard.at]).map((at) => startedAt! + at);
  expect(Math.max(...arrivals)).toBeLessThan(until);
  expect(arrivals.length).toBeGreaterThan(3 * 170);
});

test('includes the part that is being written', () => {
  const folder = folderOf(watched);
  const last = join(folder, readdirSync(folder).sort().at(-1)!);
  renameSync(last, `${last}.part`);
  // A full disk leaves files that end before their metadata is complete.
  for (const [hour, text] of ['', 'fltr', 'fltrace\x02\x01'].entries())
    writeFileSync(join(folder, `2026-12-08T0${hour}-00-00.fltrace.part`), text);
  const trace = readTraceParts(folder);
  expect(trace).toMatchObject({ parts: { read: 4, of: 4 } });
  expect(trace.damaged).toBeUndefined();
});

test('a part that is completed meanwhile is still read', () => {
  const folder = folderOf(watched);
  const last = join(folder, readdirSync(folder).sort().at(-1)!);
  renameSync(last, `${last}.part`);
  const parts = new TracePartsFolder(folder);
  renameSync(`${last}.part`, last);
  expect(parts.read(`${last}.part`)!.trials).toHaveLength(1);
  expect(parts.damaged).toEqual([]);
});

test('damaged parts are named, and the others are read', () => {
  const folder = folderOf(watched);
  const heardIn = ({ trials }: Trace) =>
    trials.flatMap(({ observations }) => observations.map(({ heard }) => heard.at.length));
  const all = readTraceParts(folder);
  const files = readdirSync(folder).sort();
  const damage = (name: string, at: number, as = name) => {
    const bytes = readFileSync(join(folder, name));
    bytes[at < 0 ? bytes.length + at : at]! ^= 1;
    rmSync(join(folder, name));
    writeFileSync(join(folder, as), bytes);
  };
  // A power failure leaves an unfinished file of which only the beginning is readable.
  damage(files[3]!, -1, `${files[3]}.part`);
  const whole = readTraceParts(folder);
  expect(heardIn(whole)).toEqual(heardIn(all));
  expect(whole.damaged).toMatchObject([
    { file: `${files[3]}.part`, problem: expect.stringContaining('wrong checksum') },
  ]);
  damage(files[1]!, -1);
  // Changing byte 7 gives the file another format version.
  damage(files[0]!, 7);
  const rest = readTraceParts(folder);
  expect(rest.damaged!.map(({ file }) => file).sort()).toEqual([files[0], files[1], `${files[3]}.part`]);
  expect(rest.trials.map(({ startedAt }) => startedAt! - START >= 9 * MINUTE)).toEqual([true]);
  damage(files[2]!, 7);
  damage(`${files[3]}.part`, 7);
  expect(() => readTraceParts(folder)).toThrow(/format version/);
});
