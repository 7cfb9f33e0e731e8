import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createTestFolder } from '../dev/testing/projects.ts';
import {
  buildSteadyHeartbeats,
  buildTestObservation,
  buildTestTrace,
  writeTestTrace,
} from '../dev/testing/traces.ts';
import { runWatchWithRandomFaults } from '../dev/testing/troubled-watch.ts';
import { buildReplayInput } from '../judge/tuning/replay-input.ts';
import { listSilencesLongestFirst } from '../operations/tune/judge/silences.ts';
import { computeTraceInfo } from './info/info.ts';
import { findRecordingGaps, mergeWatchTrace } from './one-recording.ts';
import { readTraceParts } from './parts.ts';
import { removeWatchPauses } from './without-pauses.ts';

const START = Date.UTC(2026, 11, 7);

/**
 * Writes a directory as earlier versions of `flatline watch` did, without a log of when it was recording.
 * Each trace has the heartbeats with the given numbers, one every 100 ms.
 */
function earlierFolder(...traces: readonly { at: number; numbers: readonly number[] }[]) {
  const folder = createTestFolder();
  for (const { at, numbers } of traces) {
    const beats = numbers.map((seq) => ({
      seq,
      sentAt: 100 * (seq - numbers[0]!),
      at: 100 * (seq - numbers[0]!),
    }));
    const about = { watched: true, startedAt: START + at } as const;
    const name = new Date(START + at).toISOString().slice(0, 19).replaceAll(':', '-');
    writeTestTrace(
      join(folder, `${name}.fltrace`),
      buildTestTrace([buildTestObservation(beats, { until: beats.at(-1)!.at })], { about }),
    );
  }
  return readTraceParts(folder, 1000);
}

const numbers = (from: number, until: number) =>
  buildSteadyHeartbeats(until, 100)
    .map(({ seq }) => seq)
    .slice(from);

test('a peer has one life across a gap, unless its numbers begin again', () => {
  const trace = earlierFolder(
    { at: 0, numbers: numbers(0, 50) },
    { at: 60_000, numbers: numbers(600, 650) },
    { at: 120_000, numbers: numbers(0, 50) },
  );
  const recording = mergeWatchTrace(trace);
  expect(findRecordingGaps(recording)).toEqual([
    { from: 4900, until: 60_000 },
    { from: 64_900, until: 120_000 },
  ]);
  const [{ heard }] = removeWatchPauses(trace).trials[0]!.observations as [
    (typeof recording.trials)[0]['observations'][0],
  ];
  expect([...heard.at]).toEqual(numbers(0, 150).map((row) => 100 * row));
  expect([...heard.seq]).toEqual([...numbers(0, 100), ...numbers(0, 50)]);
  expect(heard.incarnation!.indexOf(1)).toBe(100);
});

test('no heartbeat is lost where the clock was set back', () => {
  const trace = earlierFolder({ at: 0, numbers: numbers(0, 100) }, { at: 7000, numbers: numbers(99, 200) });
  const { trials, clock } = mergeWatchTrace(trace);
  expect([...trials[0].observations[0]!.heard.seq]).toEqual(numbers(0, 200));
  expect(clock).toEqual([{ from: 9901, by: -2901 }]);
});

test('tune names a silence after a gap by the clock', () => {
  const later = [...numbers(600, 650), ...numbers(660, 700)];
  const trace = removeWatchPauses(
    earlierFolder({ at: 0, numbers: numbers(0, 50) }, { at: 60_000, numbers: later }),
  );
  const input = buildReplayInput(trace, 'watch', { warmup: 0 });
  expect(listSilencesLongestFirst(input)).toMatchObject([{ at: 64_900, length: 1100 }]);
});

test('trace info has a row for each peer, names the gaps, and counts none of them as a silence', async () => {
  const folder = createTestFolder();
  const { watch } = await runWatchWithRandomFaults(folder, {
    seed: 4,
    detector: 'fixed:timeout=4s',
    troubles: ['stop', 'kill'],
  });
  const info = computeTraceInfo(readTraceParts(folder, 1000));
  expect([info.trials, info.links.length]).toEqual([1, 3]);
  expect(info.notRecorded!.length).toBeGreaterThan(2);
  for (const { link, silentAtEnd } of info.links) {
    const { lastDate } = watch.peers.get(link.split('-')[0]!)!;
    expect(silentAtEnd).toBeCloseTo(watch.dateOf(watch.judgedUntil) - lastDate, 1);
  }
  const quiet = computeTraceInfo(
    earlierFolder({ at: 0, numbers: numbers(0, 50) }, { at: 60_000, numbers: numbers(600, 650) }),
  );
  expect(quiet.all).toMatchObject({ gaps: { count: 98, max: 100 }, observedTime: 9800, silentAtEnd: 0 });
  expect(quiet.notRecorded).toEqual([{ from: START + 4900, until: START + 60_000 }]);
});

test('a trace of an earlier version lasts at least until the last event', () => {
  const { all, notes } = computeTraceInfo(earlierFolder({ at: 0, numbers: numbers(0, 50) }), START + 8900);
  expect([all.silentAtEnd, notes.length]).toEqual([4000, 1]);
});
