/** Plants one bug for each rule, and demands the same cause and the same line in virtual time and live. */

import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Failure } from '../../../base/result/failure.ts';
import { flatline, JSON_REPORTER_ONLY_FLAGS, readLatestResult, SINGLE_JOB_FLAGS } from '../cli.ts';
import { PLANTED_BUGS, type PlantedBug } from '../planted-bugs.ts';
import { type SlowTier, selectTierCases } from './variations.ts';

const HEALTHY = readFileSync(new URL('../subjects/deadline-heartbeat.js', import.meta.url), 'utf8');
const HEALTHY_PROJECT = { name: 'healthy', scenario: 'silent', edits: [] };
/** A run shows at most 30 failures. */
const PROJECTS_PER_RUN = 24;
/** A test reads the whole timelines of these bugs. */
const TIMELINE_BUGS = ['no-effect', 'up-on-connect'];

export function plantBug(healthySource: string, { name, edits }: Pick<PlantedBug, 'name' | 'edits'>): string {
  let source = healthySource;
  for (const [healthy, broken] of edits) {
    expect(source, name).toContain(healthy);
    source = source.replace(healthy, () => broken);
  }
  return source;
}

export function writeProject(
  cwd: string,
  { name, scenario }: Pick<PlantedBug, 'name' | 'scenario'>,
  source: string,
) {
  writeFileSync(join(cwd, `${name}.mjs`), source);
  const isBuiltIn = typeof scenario === 'string';
  if (!isBuiltIn) writeFileSync(join(cwd, `${name}.yaml`), JSON.stringify({ trials: 1, ...scenario }));
  return { name, system: `./${name}.mjs`, scenarios: [isBuiltIn ? scenario : `./${name}.yaml`] };
}

function describeRows(timeline: Failure['timeline']): string[] {
  return (timeline?.rows ?? [])
    .slice(-40)
    .map((row) => `${row.at} ${'node' in row ? row.node : ''} ${row.text}`);
}

export function listSimulatedBugs(tier: SlowTier): PlantedBug[] {
  return selectTierCases(tier, PLANTED_BUGS, ({ name, rule }) =>
    TIMELINE_BUGS.includes(name) ? name : rule,
  );
}

export function defineDiagnosisTests(mode: 'simulated' | 'live', bugs: readonly PlantedBug[]): void {
  const root = mkdtempSync(join(tmpdir(), 'flatline-diagnoses-'));
  afterAll(() => rmSync(root, { recursive: true, force: true }));
  const failures: Failure[] = [];
  /** The directory of the run, by the name of a project. */
  const folders = new Map<string, string>();
  beforeAll(async () => {
    const subjects = [HEALTHY_PROJECT, ...bugs];
    for (let first = 0; first < subjects.length; first += PROJECTS_PER_RUN) {
      const cwd = mkdtempSync(join(root, 'run-'));
      const projects = subjects
        .slice(first, first + PROJECTS_PER_RUN)
        .map((bug) => writeProject(cwd, bug, plantBug(HEALTHY, bug)));
      writeFileSync(join(cwd, 'flatline.config.mjs'), `export default ${JSON.stringify({ projects })};`);
      const flags = ['--config', 'flatline.config.mjs', '--out', 'out', ...JSON_REPORTER_ONLY_FLAGS];
      const { exitCode, stderr } = await flatline(
        ['run', ...flags, ...(mode === 'live' ? [] : ['--simulate', ...SINGLE_JOB_FLAGS])],
        { cwd },
      );
      expect(exitCode, stderr).toBe(1);
      failures.push(...readLatestResult(cwd).failures!);
      for (const { name } of projects) folders.set(name, join(cwd, 'out', 'latest'));
    }
  });

  test.each(bugs)('$name', ({ name, rule, line }) => {
    const own = failures.filter(({ row }) => row === name);
    const timelines = own.map(({ headline, timeline }) => [headline, ...describeRows(timeline)].join('\n'));
    expect([...new Set(own.map(({ diagnosis }) => diagnosis?.rule))], timelines.join('\n\n')).toEqual([rule]);
    const { location, timeline, eventLog } = own[0]!;
    expect(location?.file).toBe(line && `${name}.mjs`);
    if (line) expect(location!.excerpt.find((shown) => shown.line === location!.line)!.text).toContain(line);
    const shown = timeline.rows.filter(({ emphasis }) => emphasis === 'evidence' || emphasis === 'key');
    expect(shown.length).toBeLessThanOrEqual(12);
    expect(timeline).toMatchObject({ mode });
    expect(existsSync(join(folders.get(name)!, eventLog!))).toBe(true);
  });

  test('the healthy subject has no failure, and leaves no event log', () => {
    expect(failures.filter(({ row }) => row === 'healthy')).toEqual([]);
    expect(existsSync(join(folders.get('healthy')!, 'event-logs', 'healthy.silent.1.jsonl'))).toBe(false);
  });

  if (!bugs.some(({ name }) => TIMELINE_BUGS.includes(name))) return;

  test('a log line is in the timeline once, and a report follows its connection', () => {
    const listRows = (name: string) =>
      failures.find(({ row }) => row === name)!.timeline.rows.filter((row) => 'category' in row);
    const lines = listRows('no-effect').filter(({ category }) => category === 'log');
    expect(lines.map(({ node, text }) => `${node} ${text}`).sort()).toEqual([
      'client log: the peer is silent',
      'server log: the peer is silent',
    ]);
    const ofClient = listRows('up-on-connect').filter(
      ({ node, text }) => node === 'client' && /^(connects|UP)/.test(text),
    );
    expect(ofClient.slice(0, 4).map(({ text }) => text)).toEqual([
      'connects #1',
      'UP #1',
      'connects #2',
      'UP #2',
    ]);
  });
}
