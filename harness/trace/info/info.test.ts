import { describe, expect, test } from 'vitest';
import { Rng } from '../../base/stats/random.ts';
import { fc, prop } from '../../dev/testing/scenarios.ts';
import {
  buildSteadyHeartbeats,
  buildTestObservation,
  buildTestTrace,
  type TestHeartbeat,
} from '../../dev/testing/traces.ts';
import type { Trace } from '../trace.ts';
import { computeTraceInfo, HISTOGRAM_BIN_COUNT } from './info.ts';

const INTERVAL = 100;
const infoOfBeats = (beats: readonly TestHeartbeat[], given = {}) =>
  computeTraceInfo(buildTestTrace([buildTestObservation(beats, given)]));

const sortByArrival = (beats: readonly TestHeartbeat[]): TestHeartbeat[] =>
  [...beats].sort((a, b) => (a.at ?? Number.POSITIVE_INFINITY) - (b.at ?? Number.POSITIVE_INFINITY));

describe('counts', () => {
  const grid = fc.array(
    fc.record({ seq: fc.nat(6), at: fc.nat(40), incarnation: fc.nat(2), lost: fc.boolean() }),
    { maxLength: 30 },
  );

  prop.prop([grid])(
    'counts stale heartbeats, duplicates and restarts like a simple reference implementation',
    (rows) => {
      const beats = sortByArrival(
        rows.map(({ seq, at, incarnation, lost }) => ({
          seq,
          sentAt: at,
          incarnation,
          ...(!lost && { at }),
        })),
      );
      const heard = beats.filter(({ at }) => at !== undefined);
      const counts = { stale: 0, duplicates: 0, restarts: 0 };
      const news = [] as number[];
      let last: TestHeartbeat | undefined;
      heard.forEach((beat, i) => {
        const same = (other: TestHeartbeat): boolean =>
          other.seq === beat.seq && other.incarnation === beat.incarnation;
        const behind =
          last &&
          (beat.incarnation! < last.incarnation! ||
            (beat.incarnation === last.incarnation && beat.seq <= last.seq));
        if (heard.slice(0, i).some(same)) counts.duplicates++;
        else if (behind) counts.stale++;
        if (behind) return;
        if (last && beat.incarnation! > last.incarnation!) counts.restarts++;
        last = beat;
        news.push(beat.at!);
      });
      const { heartbeats, gaps } = infoOfBeats(beats).all;
      const lost = beats.length - heard.length;
      expect(heartbeats).toEqual({
        sent: beats.length - counts.duplicates,
        heard: heard.length,
        lost,
        ...counts,
      });
      const between = news.slice(1).map((at, i) => at - news[i]!);
      expect(gaps.count).toBe(between.length);
      expect(gaps.max).toBe(between.length === 0 ? null : Math.max(...between));
    },
  );

  test('gives loss a confidence interval, and counts a duplicate as sent once', () => {
    const beats = buildSteadyHeartbeats(100, INTERVAL, (seq) => (seq % 20 === 7 ? null : 1));
    const twice = { ...beats[3]!, at: 9999 };
    const { loss, heartbeats } = infoOfBeats([...beats, twice]).all;
    expect(heartbeats).toMatchObject({ sent: 100, heard: 96, lost: 5, duplicates: 1, stale: 0 });
    expect(loss!.value).toBe(0.05);
    expect(loss!.low).toBeCloseTo(0.0215, 3);
    expect(loss!.high).toBeCloseTo(0.1118, 3);
  });

  test('tells apart slots with a distance of 2^16 and more', () => {
    const slots = [0, 65_536, 2 ** 32 - 1, 65_536, 0, 8, 2 ** 32 - 1];
    const beats = slots.map((seq, i) => ({ seq, sentAt: i, at: i }));
    expect(infoOfBeats(beats).all.heartbeats).toMatchObject({ stale: 1, duplicates: 3 });
  });
});

describe('gaps and delays', () => {
  test('have quantiles, and gaps longer than 2, 5, 10 and 100 intervals are counted', () => {
    const beats = buildSteadyHeartbeats(1000, INTERVAL, (seq) =>
      [200, 400, 401, 402, 403, 404].includes(seq) ? null : seq / 1000,
    );
    const { gaps, delays } = infoOfBeats(beats).all;
    expect(gaps).toMatchObject({ count: 993, min: 100.001, p50: 100.001, max: 600.006, binned: false });
    expect(gaps.beyond).toEqual([
      { intervals: 2, count: 2 },
      { intervals: 5, count: 1 },
      { intervals: 10, count: 0 },
      { intervals: 100, count: 0 },
    ]);
    const exactlyTwo = infoOfBeats(buildSteadyHeartbeats(10, INTERVAL, (seq) => (seq === 4 ? null : 1))).all;
    expect(exactlyTwo.gaps.beyond[0]!.count).toBe(0);
    // Rounding errors make some of these gaps slightly longer than two intervals.
    const fractions = infoOfBeats(
      buildSteadyHeartbeats(4000, INTERVAL, (seq) => (seq % 2 === 1 ? null : 0.7)),
    ).all;
    expect(fractions.gaps.beyond[0]!.count).toBe(0);
    expect(delays).toMatchObject({ count: 994, min: 0, max: 0.999, p90: 0.9 });
  });

  test('have no delays without send times, and a note says so', () => {
    const { all, notes } = computeTraceInfo(
      buildTestTrace([buildTestObservation(buildSteadyHeartbeats(10, 100))], {
        about: { sendTimes: 'unknown' },
      }),
    );
    expect(all.delays).toBeNull();
    expect(notes[0]).toMatch(/^send times are unknown/);
  });

  test('are all in the histogram', () => {
    const random = new Rng(3, 'histogram');
    const beats = sortByArrival(buildSteadyHeartbeats(3000, INTERVAL, () => random.exponential(300)));
    const { histogram, all } = infoOfBeats(beats);
    expect(histogram.length).toBe(HISTOGRAM_BIN_COUNT);
    expect(histogram.reduce((sum, { count }) => sum + count, 0)).toBe(all.gaps.count);
    expect(histogram.at(-1)!.count).toBeGreaterThan(0);
    histogram.slice(1).forEach(({ from }, i) => expect(from).toBe(histogram[i]!.until));
  });
});

describe('over time', () => {
  const between = (beats: readonly TestHeartbeat[], seconds: readonly [number, number]): TestHeartbeat[] =>
    beats.filter(({ at }) => at! < 1000 * seconds[0] || at! >= 1000 * seconds[1]);

  test('counts a silence in every slice that it touches, including one at the end', () => {
    const beats = between(buildSteadyHeartbeats(640, INTERVAL), [20, 30]).filter(
      ({ seq }) => seq < 600 && seq !== 55,
    );
    const { worst } = infoOfBeats(beats, { until: 64_000 }).all;
    expect(worst.slice(0, 19)).toEqual(Array.from({ length: 19 }, (_, i) => (i === 5 ? 200 : 100)));
    expect(worst.slice(20, 30)).toEqual(Array.from({ length: 10 }, () => 10_100));
    expect(worst.slice(31, 59).every((silence) => silence === 100)).toBe(true);
    expect(worst.slice(60)).toEqual([4099, 4099, 4099, 4099]);
    expect(infoOfBeats(beats, { until: 64_000 }).all.silentAtEnd).toBe(4099);
  });

  test('has null for slices without an observer, and the longest silence of any link for all links', () => {
    const early = buildTestObservation(buildSteadyHeartbeats(320, INTERVAL), { until: 32_000 });
    const late = buildTestObservation(
      buildSteadyHeartbeats(640, INTERVAL, (seq) => (seq % 4 === 0 ? 1 : null)).filter(
        ({ seq }) => seq >= 160,
      ),
      { link: { from: 'n2', to: 'observer' }, from: 16_000, until: 64_000 },
    );
    const { links, all } = computeTraceInfo(buildTestTrace([early, late]));
    expect([links[0]!.worst[30], links[0]!.worst[40]]).toEqual([100, null]);
    expect([links[1]!.worst[10], links[1]!.worst[30]]).toEqual([null, 400]);
    expect([all.worst[10], all.worst[30], all.worst[40]]).toEqual([100, 400, 400]);
  });
});

describe('several observations', () => {
  const busy: Trace = buildTestTrace(
    [
      buildTestObservation(buildSteadyHeartbeats(100, INTERVAL), {
        opinions: [[{ state: 'trust', at: 1, exact: 1, late: 0 }]],
      }),
      buildTestObservation(
        buildSteadyHeartbeats(50, INTERVAL, (seq) => (seq === 5 ? null : 3)),
        {
          link: { from: 'n2', to: 'observer' },
          until: 5100,
        },
      ),
      buildTestObservation(
        buildSteadyHeartbeats(20, INTERVAL).map((beat) => ({
          ...beat,
          sentAt: beat.sentAt + 20_000,
          at: beat.at! + 20_000,
        })),
        { from: 20_000 },
      ),
    ],
    {
      truth: [
        { cause: 'crash', node: 'n1', from: 0, until: 1 },
        { cause: 'stall', node: 'n1', from: 0, until: 1 },
        { cause: 'crash', node: 'n2', from: 0, until: 1 },
      ],
      marks: [{ at: 0, text: 'phase a' }],
    },
  );

  test('are combined by link, and all links are summed', () => {
    const { links, all } = computeTraceInfo(busy);
    expect(links.map(({ link, observations, heartbeats }) => [link, observations, heartbeats.heard])).toEqual(
      [
        ['n1-observer', 2, 120],
        ['n2-observer', 1, 49],
      ],
    );
    expect(all).toMatchObject({ link: 'all links', observations: 3, heartbeats: { heard: 169, lost: 1 } });
    // The time between two incarnations of the observer is not a gap.
    expect(all.gaps).toMatchObject({ count: 99 + 19 + 48, max: 200 });
    expect(all.observedTime).toBe(9901 + 5100 + 1901);
  });

  test('cover the time from the first start to the last end, and events are counted', () => {
    expect(computeTraceInfo(busy)).toMatchObject({
      from: 0,
      until: 21_901,
      truth: { crash: 2, stall: 1, partition: 0 },
      marks: 1,
      opinions: 1,
      unfinished: false,
    });
  });

  test('get a note if a single link has another interval', () => {
    const links = Array.from({ length: 5 }, (_, i) =>
      buildTestObservation(buildSteadyHeartbeats(300, i === 3 ? 103 : INTERVAL), {
        link: { from: `n${i}`, to: 'o' },
      }),
    );
    const { notes, all } = computeTraceInfo(buildTestTrace(links));
    expect(all.interval).toBeCloseTo(100, 6);
    expect(notes.join()).toMatch(/^the measured interval is 103ms on n3-o, not 100ms/);
  });

  test('may be missing or empty, and an unfinished trace gets a note', () => {
    const none = computeTraceInfo({ ...buildTestTrace([]), unfinished: true });
    expect(none).toMatchObject({ from: 0, until: 0, links: [], histogram: [] });
    expect(none.all.loss).toBeNull();
    expect(none.notes).toEqual([expect.stringMatching(/^the trace is unfinished/)]);
    const silent = computeTraceInfo(buildTestTrace([buildTestObservation([], { until: 1000 })]));
    expect(silent.all.gaps).toMatchObject({ count: 0, mean: null, max: null });
    expect(silent.all.silentAtEnd).toBe(1000);
  });
});
