import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { detectors } from '../../../detectors/index.ts';
import { computeStandingsFindings } from '../../../docs/learn/lab/standings/findings.ts';
import { STANDINGS_DETECTOR_TITLES } from '../../../docs/learn/lab/standings/names.ts';
import { StandingsLeaderboard } from '../../../docs/learn/lab/standings/ranks.ts';
import { packageRoot } from '../../base/util/host.ts';
import { computeStandings } from './compute.ts';
import {
  type CandidateNetworkResult,
  extractDetectorName,
  FIXED_TIMEOUT_SWEEP_LABEL,
  STANDINGS_SCHEMA_VERSION,
  type StandardSuiteResults,
  type Standings,
  SYSTEM_CANDIDATE_PREFIX,
} from './data.ts';
import { expectPointReproduces } from './repeat.ts';
import { measureStandardSuite } from './suite.ts';
import { formatStandingsCsv, formatStandingsJson } from './text.ts';
import { formatTitlesJson, TITLES_FILE } from './titles.ts';

const text = readFileSync(join(packageRoot(), 'docs/learn/standings.json'), 'utf8');
const data = JSON.parse(text) as Standings;
const board = new StandingsLeaderboard(data);

test('the file has every network, sorted, with intervals that contain their values', () => {
  expect(data.schema).toBe(STANDINGS_SCHEMA_VERSION);
  expect(formatStandingsJson(data)).toBe(text);
  expect(board.networks).toHaveLength(6);
  const candidates = [...board.detectors, FIXED_TIMEOUT_SWEEP_LABEL, ...board.systems];
  expect(data.results).toHaveLength(6 * candidates.length);
  expect(Object.keys(STANDINGS_DETECTOR_TITLES).filter((name) => !candidates.includes(name))).toEqual([]);
  for (const { points } of data.results)
    for (const [, p50, p99, , perDay, low, high] of points) {
      expect(p50 ?? 0).toBeLessThanOrEqual(p99 ?? Number.POSITIVE_INFINITY);
      expect(low).toBeLessThanOrEqual(perDay);
      expect(perDay).toBeLessThanOrEqual(high ?? Number.POSITIVE_INFINITY);
    }
  expect(formatStandingsCsv(data).trim().split('\n')).toHaveLength(
    1 + data.results.flatMap(({ points }) => points).length,
  );
});

// These systems send heartbeats rarely, so their traces are quick to replay.
test.each(['system:nats', 'system:rabbitmq', 'system:grpc'])(
  'the commands of %s give its numbers',
  async (name) => {
    for (const network of ['bursts', 'outages'])
      await expectPointReproduces(data, board.result(network, name)!, 0);
  },
);

test('a finding appears only as long as it holds', () => {
  expect(computeStandingsFindings(board).length).toBeGreaterThanOrEqual(5);
  const named = (board_: StandingsLeaderboard): string[] =>
    computeStandingsFindings(board_).map(({ title }) => title);
  const [first] = named(board);
  expect(first).toMatch(/^A fixed timeout is as good as the best/);
  // Make the fixed timeout worse, by giving it ten times as many false positives.
  const worse = data.results.map(
    (result): CandidateNetworkResult =>
      result.candidate === 'fixed'
        ? {
            ...result,
            points: result.points.map(([settings, p50, p99, count, perDay]) => {
              const more = 10 * perDay + 100;
              return [settings, p50, p99, 10 * count, more, more, more];
            }),
          }
        : result,
  );
  expect(named(new StandingsLeaderboard({ ...data, results: worse }))).not.toContain(first);
});

test('computes again only what has changed', async () => {
  const asked: string[] = [];
  const compute = (known: readonly CandidateNetworkResult[]): Promise<Standings> =>
    computeStandings({
      date: '2026-01-01',
      flatline: '1.0.0',
      days: 1,
      jobs: 1,
      known,
      suite: data.suite,
      only: (network, candidate) => network === 'datacenter' && ['fixed', 'system:nats'].includes(candidate),
      log: (line) => asked.push(line),
      save: () => undefined,
    });
  const { results } = await compute([]);
  expect(results.map(({ candidate }) => candidate)).toEqual(['fixed', `${SYSTEM_CANDIDATE_PREFIX}nats`]);
  expect(asked.splice(0)).toEqual(['datacenter: 1 detectors', 'datacenter: 1 systems']);
  expect((await compute(results)).results).toEqual(results);
  expect(asked.splice(0)).toEqual([]);
  const [fixed, nats] = results as [CandidateNetworkResult, CandidateNetworkResult];
  expect((await compute([{ ...fixed, code: 'older' }, nats])).results).toEqual(results);
  expect(asked).toEqual(['datacenter: 1 detectors']);
});

test('the standard suite has each detector at both speeds, and measures again only what has changed', async () => {
  const { scenarios, settings } = data.suite;
  for (const within of [300, 500]) {
    const group = settings.filter((configuration) => configuration.within === within);
    expect(group.map(({ spec }) => extractDetectorName(spec)).sort()).toEqual(Object.keys(detectors).sort());
    for (const { cells } of group) expect(cells[scenarios.indexOf('steady')]![3]).toBeLessThanOrEqual(within);
  }
  const asked: string[] = [];
  const measure = (known?: StandardSuiteResults): Promise<StandardSuiteResults> =>
    measureStandardSuite({ jobs: 1, known, scenarios: ['steady'], log: (line) => asked.push(line) });
  const all = await measure();
  expect(await measure(all)).toEqual(all);
  const [first, ...others] = all.settings;
  expect(await measure({ ...all, settings: [{ ...first!, code: 'older' }, ...others] })).toEqual(all);
  expect(asked).toEqual([
    `standard suite: ${2 * Object.keys(detectors).length} settings`,
    'standard suite: 1 settings',
  ]);
});

test('every built-in detector has a name on the page', () => {
  expect(readFileSync(TITLES_FILE, 'utf8')).toBe(formatTitlesJson());
  expect(Object.keys(detectors).filter((name) => !(name in STANDINGS_DETECTOR_TITLES))).toEqual([]);
});
