/**
 * Checks that later analyses of a watch's traces agree with the events that `flatline watch` reported live,
 * even if the watch was disrupted.
 */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { DAY } from '../../base/util/units.ts';
import { resolveCandidateByName } from '../../candidates/loading/resolve.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { runWatchWithRandomFaults, TEST_MIDNIGHT_EPOCH_MS } from '../../dev/testing/troubled-watch.ts';
import { explainTraceEvent } from '../../judge/explain/recording.ts';
import { describeCandidateToExplain } from '../../judge/explain/settings.ts';
import { buildReplayInput } from '../../judge/tuning/replay-input.ts';
import { readWeekSummary } from '../../operations/letter/week.ts';
import { listSilencesLongestFirst } from '../../operations/tune/judge/silences.ts';
import { joinTraceParts, readTraceParts, TracePartsFolder } from '../../trace/parts.ts';
import type { WatchEvent } from '../../trace/watch/events.ts';
import { EVENTS_FILE, readWatchEvents } from '../../trace/watch/events.ts';
import { removeWatchPauses } from '../../trace/without-pauses.ts';
import { explainTrace } from './explain.ts';

/**
 * The number of random seeds to test. More seeds find rarer bugs: `FLATLINE_SEEDS=100 npx vitest run
 * explain-watch`.
 */
const SEEDS = Number(process.env.FLATLINE_SEEDS ?? 3);
const WEEK = { from: TEST_MIDNIGHT_EPOCH_MS - DAY, until: TEST_MIDNIGHT_EPOCH_MS + DAY };

const LETTERS: Record<string, string> = {
  suspected: 's',
  'false positive': 'e',
  restarted: 'e',
  'came back': 'e',
  gone: 'g',
};

const explain = (recording: string, options = {}) => explainTrace([recording], { ...options, recording });
const count = (events: readonly WatchEvent[], what: string) =>
  events.filter((event) => event.what === what).length;
const sum = <T>(all: readonly T[], of: (item: T) => number) =>
  all.reduce((total, item) => total + of(item), 0);

describe.each([
  ['fixed:timeout=4s', ['stop', 'pause']],
  ['phi', ['stop', 'pause']],
  ['chen', ['stop', 'pause']],
  ['fixed:timeout=4s', ['stop', 'kill', 'pause', 'clock', 'no disk']],
  ['phi', ['stop', 'kill', 'pause', 'clock']],
] as const)('with %s after %j', (detector, troubles) => {
  const isWhole = !troubles.some((trouble) => trouble === 'kill');
  test.each(Array.from({ length: SEEDS }, (_, seed) => seed))('seed %i', async (seed) => {
    const folder = join(createTestFolder(), 'watch');
    const forget = seed % 3 === 2 ? 45_000 : DAY;
    const { told, watch, settings } = await runWatchWithRandomFaults(folder, {
      seed,
      detector,
      troubles,
      forget,
    });
    const events = readWatchEvents(folder);
    expect(events.map(({ what }) => what)).toEqual(told.map(({ what }) => what));
    const wrong = events.filter(({ what }) => what === 'false positive');
    expect(wrong.length).toBeGreaterThan(0);
    // No event is reported twice.
    for (const [peer, own] of Map.groupBy(events, (event) => event.peer)) {
      const letters = own.map(({ what }) => LETTERS[what] ?? '').join('');
      expect(`${peer} ${letters}`).toMatch(forget === DAY ? / (se)*s?$/ : / (s+e|s*g)*s*$/);
    }

    const { outcomes } = await explain(folder);
    expect(outcomes.find(({ isToday }) => isToday)!.falsePositives).toBe(wrong.length);
    const setting = { interval: 1000, settings };
    expect(sum(readWeekSummary(folder, WEEK, setting)!.peers, (row) => row.falsePositives)).toBe(
      wrong.length,
    );
    if (!isWhole) return;

    for (const event of [wrong[0]!, wrong[wrong.length >> 1]!, wrong.at(-1)!]) {
      const { peer } = event;
      const { at } = events.findLast(
        (other) => other.peer === peer && other.what === 'suspected' && other.at <= event.at,
      )!;
      const { incident, startedAt, suspectedAt } = await explain(folder, {
        peer,
        at: new Date(at).toISOString(),
      });
      expect(incident).toMatchObject({ kind: 'false positive', peer });
      expect(Math.abs(startedAt! + (suspectedAt ?? incident!.at + incident!.allowed!) - at)).toBeLessThan(3);
    }
    // The counts in the interactive view match the events.
    if (forget === DAY)
      expect(sum([...watch.peers.values()], (state) => state.falsePositives[state.today]!)).toBe(
        wrong.length,
      );
    if (detector.startsWith('fixed') && forget === DAY) {
      // The heartbeats that `tune` would replay have one gap above the timeout for each false positive.
      const input = buildReplayInput(removeWatchPauses(readTraceParts(folder)), folder, { warmup: 0 });
      expect(listSilencesLongestFirst(input).filter(({ length }) => length > 4000)).toHaveLength(
        wrong.length,
      );
    }
    // Without the events file, the weekly summary derives the same counts from the heartbeats alone.
    rmSync(join(folder, EVENTS_FILE));
    const { peers } = readWeekSummary(folder, WEEK, setting)!;
    expect(sum(peers, (row) => row.falsePositives)).toBe(wrong.length);
    expect(sum(peers, (row) => row.nearMisses)).toBe(count(events, 'near miss'));
    // Restart counts match only if no peer is forgotten. For a peer that is new to it, a watch infers
    // restarts from the clock.
    if (forget === DAY) expect(sum(peers, (row) => row.restarts)).toBe(count(events, 'restarted'));
  });
});

test('a recording that is too large to be read at once has the same events', async () => {
  const folder = createTestFolder();
  const detector = 'fixed:timeout=4s';
  const { told } = await runWatchWithRandomFaults(folder, {
    seed: 1,
    detector,
    troubles: ['stop'],
    length: 900_000,
    calm: 100_000,
  });
  const files = new TracePartsFolder(folder);
  const setting = await describeCandidateToExplain(
    await resolveCandidateByName(detector, 1000, 'test'),
    1000,
  );
  const sizes: number[] = [];
  const recording = {
    parts: files.all.map((part) => ({ ...part, run: undefined, heard: 15_000_000 })),
    read(parts: readonly { path: string }[]) {
      sizes.push(parts.length);
      return joinTraceParts(
        files,
        files.all.filter(({ path }) => parts.some((part) => part.path === path)),
        1000,
      );
    },
    told,
    isAsWatched: true,
    inUse: async () => ({ setting, interval: 1000 }),
  };
  for (const { peer, at } of told.filter(({ what }) => what === 'suspected').filter((_, i) => i % 4 === 0)) {
    const { incident, startedAt, suspectedAt } = await explainTraceEvent(recording, {
      peer,
      at: new Date(at).toISOString(),
    });
    expect(Math.abs(startedAt! + (suspectedAt ?? incident!.at + incident!.allowed!) - at)).toBeLessThan(3);
  }
  expect([files.all.length > 6, Math.max(...sizes)]).toEqual([true, 4]);
});
