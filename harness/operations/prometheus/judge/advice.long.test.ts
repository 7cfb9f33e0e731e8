import { describe, expect, test } from 'vitest';
import { Rng } from '../../../base/stats/random.ts';
import { systems } from '../../../catalogue/systems/index.ts';
import { getDefaultSettingValues, type SettingValues } from '../../../catalogue/systems/model/define.ts';
import { buildKubeletProbeSeries } from '../../../dev/testing/metrics.ts';
import { parseTargets } from '../../../judge/tuning/targets.ts';
import { recommendFromPrometheusSeries } from './advice.ts';
import type { PrometheusSeries } from './counters.ts';

function ask(name: string, series: PrometheusSeries[], targets: string[] = [], values: SettingValues = {}) {
  const system = systems[name]!;
  const today = { ...getDefaultSettingValues(system), ...values };
  const request = { name, system, today, metrics: system.metrics!, source: '', series };
  const result = recommendFromPrometheusSeries({ ...request, targets: parseTargets(targets) });
  return { ...result, now: result.options.find(({ changes }) => Object.keys(changes).length === 0)! };
}

const DISK = 'etcd_disk_wal_fsync_duration_seconds';
const LEADERS = 'etcd_server_leader_changes_seen_total';

/** Builds a series with one sample per minute. A null value stands for a missing sample. */
const series = (
  name: string,
  labels: PrometheusSeries['labels'],
  values: (number | null)[],
): PrometheusSeries => ({
  name,
  labels,
  samples: values.flatMap((value, i) => (value === null ? [] : [[i * 60_000, value] as const])),
});
const disk = (buckets: Record<string, (number | null)[]>, instance = 'a'): PrometheusSeries[] =>
  Object.entries(buckets).map(([le, values]) => series(`${DISK}_bucket`, { le, instance }, values));

describe('etcd', () => {
  test('a timeout between two edges has bounds, and what was counted before the period is left out', () => {
    const found = ask('etcd', disk({ 0.512: [100, 1060], 1.024: [105, 1093], '+Inf': [107, 1107] }));
    expect(found.now.longer[DISK]).toEqual({ least: 12, most: 40 });
    expect(found.histograms[0]).toMatchObject({
      count: { least: 1000, most: 1000 },
      typical: { least: 0, most: 512 },
      longest: { least: 1024, most: null },
    });
    // The longest timeout lies beyond the last bucket boundary, so the lower bound is 0.
    expect(found.options.at(-1)!.longer[DISK]).toEqual({ least: 0, most: 12 });
  });

  test('a restart and a gap are said, and add nothing that did not happen', () => {
    const found = ask(
      'etcd',
      disk({ 1: [90, 99, 10, 20, null, null, null, 60], '+Inf': [90, 102, 11, 21, null, null, null, 63] }),
    );
    expect(found).toMatchObject({ restarts: 1, longestGap: 240_000 });
    expect(found.now.longer[DISK]).toEqual({ least: 6, most: 6 });
  });

  test('le="1" goes on as le="1.0" after an upgrade of Prometheus', () => {
    const found = ask('etcd', disk({ 1: [10, 19, null], '1.0': [null, 20, 28], '+Inf': [10, 21, 30] }));
    expect(found).toMatchObject({ restarts: 0, now: { longer: { [DISK]: { least: 2, most: 2 } } } });
  });

  test('what a new member counted before its first sample may belong to the period', () => {
    const late = [null, null, null, null];
    const found = ask('etcd', [
      ...disk({ 1: [1, 2, 3, 4, 5, 6], '+Inf': [1, 2, 3, 4, 5, 6] }),
      ...disk({ 1: [...late, 5, 6], '+Inf': [...late, 8, 10] }, 'b'),
    ]);
    expect(found.now.longer[DISK]).toEqual({ least: 1, most: 4 });
  });

  test('members count the same election, and the first leader after a restart is no change', () => {
    const found = ask('etcd', [
      series(LEADERS, { instance: 'a' }, [4, 5, 5, 5, 5, 7]),
      series(LEADERS, { instance: 'b' }, [4, 5, 0, 1, 1, 3]),
      ...disk({ 0.512: [0, 9, 19, 29, 39, 49], '+Inf': [0, 10, 20, 30, 40, 50] }),
    ]);
    expect(found.leaderChanges).toBe(3);
    expect(found.histograms[0]!.nearLeaderChanges).toEqual({ count: 1, over: 512 });
  });

  test('a quiet week decides nothing, because etcd does not count what fails', () => {
    const week = Array.from({ length: 10_080 }, (_, i) => i);
    const found = ask('etcd', disk({ 0.001: week, '+Inf': week }), ['false_positive_rate < 1/d']);
    expect(found.decision).toBe('too little data');
  });
});

describe('a liveness probe', () => {
  const LIVENESS = 'kubernetes:liveness';
  const RARE = 'false_positive_rate < 1/d';
  const FAST = 'detection_time p(99) < 25s';
  const probes = (days: number, failed: number[] = []) =>
    Array.from({ length: days * 8640 }, (_, i) => (failed.includes(i) ? Infinity : 20));

  test.each([
    ['keep', 'single failures', [RARE], probes(7, [500, 9000, 20_000]), {}],
    ['change', 'a limit on speed', [RARE, FAST], probes(7, [500]), { failureThreshold: 2 }],
    [
      'change',
      'room to spare',
      [RARE, FAST],
      probes(7, [500, 900, 1500, 1900]),
      { failureThreshold: 2, timeoutSeconds: 2000 },
    ],
    ['too little data', 'no targets', [], probes(7), {}],
    ['too little data', 'half a day', [RARE], probes(0.5), {}],
    ['too little data', 'failures that may be in a row', [RARE], probes(1, [500, 502, 504]), {}],
    ['too little data', 'speed that may cost restarts', [FAST], probes(7, [500, 502]), {}],
    ['too little data', 'a limit that today may meet', ['detection_time p(99) < 31.5s'], probes(7), {}],
  ])('%s: %s', (decision, _, targets, answers, changes) => {
    const found = ask(LIVENESS, buildKubeletProbeSeries({ answers }), targets);
    expect([found.decision, found.changes]).toEqual([decision, changes]);
  });

  test('the first failure counts, although its series begins with it', () => {
    const found = ask(LIVENESS, buildKubeletProbeSeries({ answers: probes(1, [500, 501, 502]) }));
    expect([found.probes!.failed, found.now.mostFalsePositives]).toEqual([{ least: 3, most: 3 }, 1]);
  });

  test('probes that come less often than the settings say, or not at all, decide nothing', () => {
    const rare = ask(LIVENESS, buildKubeletProbeSeries({ answers: probes(1), interval: 30_000 }), [RARE]);
    expect(rare).toMatchObject({ decision: 'too little data', probes: { otherInterval: 30_000 } });
    const still = series('prober_probe_total', { result: 'successful' }, new Array(10_080).fill(5));
    expect(ask(LIVENESS, [still], [RARE]).decision).toBe('too little data');
  });

  test('the truth is within the bounds, whatever fails, restarts or is not scraped', () => {
    const seen = { restarts: 0, gaps: 0, alarms: 0, open: 0 };
    for (let seed = 0; seed < 45; seed++) {
      const random = new Rng(seed, 'probes');
      let isBad = false;
      const answers = Array.from({ length: 600 }, (_, i) => {
        isBad = i > 0 && random.float() < (isBad ? 0.7 : 0.01);
        return i === 0 ? 1 : random.exponential(isBad ? 6000 : 300);
      });
      const today = {
        timeoutSeconds: [1000, 3000, 5000][random.below(3)]!,
        failureThreshold: 1 + random.below(4),
      };
      const restarts = seed % 2 ? [200 + random.below(200)] : [];
      const gap = seed % 3 ? Infinity : 100 + random.below(300);
      const every = 1 + random.below(20);
      const scraped = buildKubeletProbeSeries({
        answers,
        timeout: today.timeoutSeconds,
        every,
        restarts,
      }).map((series) => ({
        ...series,
        samples: series.samples.filter(([at]) => at < gap * 10_000 || at > (gap + 80) * 10_000),
      }));
      const found = ask(
        LIVENESS,
        scraped.filter(({ samples }) => samples.length > 0),
        [],
        today,
      );
      for (const { values, longer, mostFalsePositives } of found.options) {
        let run = 0;
        let alarms = 0;
        for (const answer of answers) {
          run = answer > values['timeoutSeconds']! ? run + 1 : 0;
          if (run === values['failureThreshold']) {
            run = 0;
            alarms = alarms + 1;
          }
        }
        const slow = answers.filter((answer) => answer > values['timeoutSeconds']!).length;
        const { least, most } = longer['prober_probe_duration_seconds']!;
        const what = `seed ${seed}, ${JSON.stringify(values)}`;
        expect(alarms, what).toBeLessThanOrEqual(mostFalsePositives!);
        expect(slow, what).toBeGreaterThanOrEqual(least);
        expect(slow, what).toBeLessThanOrEqual(most);
        seen.alarms += alarms;
        seen.open += Number(least > 0 && least < most);
      }
      seen.restarts += found.restarts;
      seen.gaps += Number(found.longestGap > 0);
    }
    expect(Math.min(...Object.values(seen))).toBeGreaterThan(5);
  });
});
