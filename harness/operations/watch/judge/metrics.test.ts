import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { packageRoot } from '../../../base/util/host.ts';
import { loadDetectorSpecNeighbours } from '../../../judge/tuning/neighbours.ts';
import { WatchMetrics } from './metrics.ts';
import { HeartbeatWatcher } from './watch.ts';

const SECOND = 1000;
const STARTED = Date.UTC(2026, 11, 24, 3);

/** Creates a watcher with a timeout of 4 s, for peers that send one heartbeat per second. */
async function watching() {
  const metrics = new WatchMetrics(SECOND);
  const settings = await loadDetectorSpecNeighbours('fixed:timeout=4s', SECOND);
  const watch = new HeartbeatWatcher({ settings, interval: SECOND, startedAt: STARTED }, [metrics]);
  const beat = (peer: string, second: number, numbered = true): void => {
    const at = second * SECOND;
    watch.expire(at);
    watch.heartbeat({ peer, at, seq: second, sentAt: at, incarnation: 0, numbered });
  };
  const beats = (peer: string, from: number, until: number): void => {
    for (let second = from; second <= until; second++) beat(peer, second);
  };
  /**
   * Returns the metric values at a given second, keyed by series, such as `flatline_suspected{peer="db1"}`.
   */
  const scrape = async (second: number): Promise<Record<string, number>> => {
    watch.expire(second * SECOND);
    const text = await metrics.text(watch, second * SECOND);
    const rows = text.matchAll(/^(flatline_\S+?(?:\{.*\})?) (\S+)$/gm);
    return Object.fromEntries([...rows].map(([, series, value]) => [series, Number(value)]));
  };
  return { metrics, watch, beat, beats, scrape };
}

test('counters exist at 0 before the first event', async () => {
  const { beat, scrape } = await watching();
  beat('db1', 0);
  expect(await scrape(0)).toMatchObject({
    'flatline_near_misses_total{peer="db1"}': 0,
    'flatline_suspicions_total{peer="db1"}': 0,
    'flatline_false_positives_total{peer="db1"}': 0,
    'flatline_setting_false_positives_total{setting="4s"}': 0,
  });
});

test('a close call and a false positive, with their times', async () => {
  const { beats, scrape } = await watching();
  beats('db1', 0, 20);
  beats('db1', 23, 30);
  beats('db1', 36, 40);
  expect(await scrape(41)).toMatchObject({
    'flatline_near_misses_total{peer="db1"}': 1,
    'flatline_last_event_timestamp_seconds{peer="db1",event="near miss"}': STARTED / SECOND + 23,
    'flatline_suspicions_total{peer="db1"}': 1,
    'flatline_false_positives_total{peer="db1"}': 1,
    'flatline_last_event_timestamp_seconds{peer="db1",event="false positive"}': STARTED / SECOND + 36,
    'flatline_last_heartbeat_timestamp_seconds{peer="db1"}': STARTED / SECOND + 40,
    'flatline_suspected{peer="db1"}': 0,
    'flatline_timeout_seconds{peer="db1"}': 4,
    'flatline_margin_seconds{peer="db1"}': -2,
    // The gaps above this bucket are those for which a timeout of 5 s would have suspected the peer.
    'flatline_heartbeat_gap_seconds_bucket{le="5",peer="db1"}': 32,
    'flatline_heartbeat_gap_seconds_count{peer="db1"}': 33,
    'flatline_setting_false_positives_total{setting="3s"}': 2,
    'flatline_setting_false_positives_total{setting="8s"}': 0,
  });
});

test('a sender without numbers only comes back, but other settings are compared all the same', async () => {
  const { beat, scrape } = await watching();
  for (let second = 0; second <= 40; second++) if (second <= 20 || second > 25) beat('node-a', second, false);
  expect(await scrape(41)).toMatchObject({
    'flatline_false_positives_total{peer="node-a"}': 0,
    'flatline_returns_total{peer="node-a"}': 1,
    'flatline_setting_false_positives_total{setting="4s"}': 1,
    'flatline_setting_false_positives_total{setting="8s"}': 0,
  });
});

test('a dead peer stays suspected until it is forgotten, which no counter notices', async () => {
  const { beats, scrape } = await watching();
  beats('db1', 0, 20);
  beats('db1', 26, 30);
  const dead = await scrape(3600);
  expect(dead).toMatchObject({
    'flatline_suspected{peer="db1"}': 1,
    'flatline_margin_seconds{peer="db1"}': 0,
    'flatline_last_heartbeat_timestamp_seconds{peer="db1"}': STARTED / SECOND + 30,
  });
  const later = await scrape(100_000);
  expect(Object.keys(later).filter((series) => series.includes('db1'))).toEqual([]);
  expect(later['flatline_setting_false_positives_total{setting="4s"}']).toBe(1);
});

test('what a watch remembers of an earlier one is not counted again', async () => {
  const { beats, metrics, watch, scrape } = await watching();
  beats('db1', 0, 20);
  beats('db1', 26, 30);
  metrics.start(watch);
  const today = 'flatline_setting_false_positives_total{setting="4s"}';
  expect((await scrape(31))[today]).toBe(0);
  beats('db1', 36, 40);
  expect((await scrape(41))[today]).toBe(1);
});

test('a peer that starts again with another interval keeps its counts', async () => {
  const { beats, watch, scrape } = await watching();
  beats('db1', 0, 20);
  beats('db1', 26, 30);
  const again = { peer: 'db1', incarnation: 1, numbered: true };
  for (let seq = 0; seq < 50; seq++) {
    const at = 31_000 + 100 * seq;
    watch.heartbeat({ ...again, at, seq, sentAt: at });
  }
  expect((await scrape(36))['flatline_setting_false_positives_total{setting="4s"}']).toBe(1);
});

test('a pause of flatline is no silence, and does not move the last heartbeat', async () => {
  const { beats, watch, scrape } = await watching();
  beats('db1', 0, 20);
  watch.paused(20_500, 80_500);
  expect(await scrape(81)).toMatchObject({
    flatline_observer_pause_seconds_total: 60,
    'flatline_suspected{peer="db1"}': 0,
    'flatline_last_heartbeat_timestamp_seconds{peer="db1"}': STARTED / SECOND + 20,
  });
});

test('names of peers cannot break the format', async () => {
  const { beat, scrape } = await watching();
  beat('a"b\\c\nd', 0);
  expect((await scrape(0))['flatline_suspected{peer="a\\"b\\\\c\\nd"}']).toBe(0);
});

test('names of pods that change all the time leave nothing behind', async () => {
  const { beats, scrape } = await watching();
  const sizes: number[] = [];
  for (let day = 0; day < 30; day++) {
    for (let pod = 0; pod < 10; pod++) beats(`pod-${day}-${pod}`, day * 86_400, day * 86_400 + 12);
    sizes.push(Object.keys(await scrape(day * 86_400 + 12)).length);
  }
  // The metrics cover at most the pods of two days.
  expect(Math.max(...sizes)).toBeLessThanOrEqual(2 * sizes[0]!);
});

const root = packageRoot();
const file = (path: string): string => readFileSync(join(root, path), 'utf8');

test.each(['grafana.json', 'flatline.rules.yml', 'flatline.rules.test.yml'])(
  'docker/watch/%s names only metrics that exist',
  (name) => {
    const known = new WatchMetrics(SECOND).registry.getMetricsAsArray().map((metric) => metric.name);
    const used = [...new Set([...file(`docker/watch/${name}`).matchAll(/\bflatline_[a-z_]+/g)].flat())];
    expect(used.length).toBeGreaterThan(3);
    expect(used.filter((series) => !known.includes(series.replace(/_(bucket|count|sum)$/, '')))).toEqual([]);
  },
);

test('docs/reference/watch.md has all metrics as the code describes them', () => {
  const rows = new WatchMetrics(SECOND).registry
    .getMetricsAsArray()
    .filter(({ name }) => name.startsWith('flatline_'))
    .map((metric) => {
      const { name, help, type, labelNames } = metric as typeof metric & { labelNames: string[] };
      const labels = labelNames.map((label) => `\`${label}\``).join(', ');
      return `| \`${name}\` | ${type}${labels && `, ${labels}`} | ${help} |`;
    });
  expect(file('docs/reference/watch.md')).toContain(rows.join('\n'));
});
