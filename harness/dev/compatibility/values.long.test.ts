/** Checks the values and fields that the programs and stored files of the first release give today. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execaNode } from 'execa';
import { describe, expect, test } from 'vitest';
import type { Result, ScenarioResult } from '../../base/result.ts';
import { packageRoot } from '../../base/util/host.ts';
import type { CompareResult } from '../../judge/compare/result.ts';
import { flatline } from '../testing/cli.ts';
import { copyKitProject, listRepositoryKits } from './kits.ts';

describe('flatline 0.1.0', () => {
  const kit = listRepositoryKits().find(({ name }) => name === '0.1.0')!;
  const read = (path: string): string => readFileSync(join(kit.folder, 'project', path), 'utf8');
  const json = (path: string): unknown => JSON.parse(read(path));
  const project = (): string => copyKitProject(kit, packageRoot());

  /** Runs a command, asserts that it ends with a verdict rather than an error, and returns its output. */
  async function runToVerdict(cwd: string, ...args: readonly string[]): Promise<string> {
    const { exitCode, stdout, stderr } = await flatline(args, { cwd });
    expect([0, 1, 2], `${args.join(' ')}: ${stderr}`).toContain(exitCode);
    return stdout;
  }

  const resultIn = (cwd: string, path: string): Result =>
    JSON.parse(readFileSync(join(cwd, path, 'result.json'), 'utf8')) as Result;

  test('programs run', async () => {
    const { stdout } = await execaNode(join(project(), 'api.ts'), {
      nodeOptions: ['--conditions=flatline-source'],
      cwd: project(),
    });
    expect(JSON.parse(stdout)).toMatchObject({
      p50: expect.any(Number),
      p90: expect.any(Number),
      fp: expect.any(Number),
      rate: expect.any(Number),
      checks: 2,
      storm: true,
      worse: 'number',
      rows: true,
      curves: true,
      code: 'unknown-name',
    });
  });

  test('scenarios, detectors, systems, patterns, reporters and configurations run', async () => {
    const cwd = project();
    const own = ['-d', './three-missed.ts', './zod-detector.ts:factor=3', 'system:./my-system.ts'];
    const brief = ['--trials', '1', '--simulate', '--no-config', '--reporter', 'json,./slack.ts'];
    await runToVerdict(cwd, 'run', './storm.ts', './cable.yaml', ...own, ...brief, '-o', 'own');
    const { scenarios } = resultIn(cwd, 'own/latest');
    expect(scenarios.map(({ name, rows }) => [name, rows.length])).toEqual([
      ['storm', 3],
      ['cable', 3],
    ]);
    expect(readFileSync(join(cwd, 'own/latest/slack.json'), 'utf8')).toContain('text');

    await runToVerdict(cwd, 'run', './gossip.yaml', '-p', './rumours.ts', 'swim', ...brief, '-o', 'patterns');
    expect(resultIn(cwd, 'patterns/latest').scenarios[0]!.rows.map(({ label }) => label)).toEqual([
      'rumours',
      'swim',
    ]);

    await runToVerdict(cwd, 'run', '--observe', '1m', '--reporter', 'json', '-o', 'configured');
    const configured = resultIn(cwd, 'configured/latest').scenarios;
    expect(configured.map(({ project, name }) => `${project} ${name}`)).toEqual([
      'simulated crash',
      'simulated cable',
      'simulated gossip',
      'wan wan',
    ]);
  });

  const figuresOf = ({ name, trials, rows }: ScenarioResult) => ({
    name,
    trials,
    rows: rows.map(({ label, metrics }) => ({ label, metrics })),
  });

  test('a stored run opens, and equals its baseline', async () => {
    const cwd = project();
    await runToVerdict(cwd, 'report', 'stored/runs/run', '--reporter', 'json,html,csv', '--out', 'copy');
    const stored = json('stored/runs/run/result.json') as Result;
    expect(resultIn(cwd, 'copy').scenarios.map(figuresOf)).toEqual(stored.scenarios.map(figuresOf));
    const compared = await runToVerdict(cwd, 'compare', 'stored/baseline.json', 'stored/runs/run', '--json');
    const { verdicts } = JSON.parse(compared) as CompareResult;
    const { verdicts: before } = json('stored/outputs/compare.json') as CompareResult;
    expect(verdicts).toEqual(before);
  });

  test('its baseline is compared with a run of today, and the redefined metrics are named', async () => {
    const cwd = project();
    const asStored = ['--no-config', '--simulate', '--trials', '2', '-d', 'fixed:timeout=1s'];
    await runToVerdict(cwd, 'run', './cable.yaml', ...asStored, '--name', 'today');
    const compared = await runToVerdict(cwd, 'compare', 'stored/baseline.json', 'today', '--json');
    const { verdicts, redefined } = JSON.parse(compared) as CompareResult;
    expect(verdicts).toMatchObject({ worse: 0, better: 0 });
    expect(verdicts['no difference']).toBeGreaterThan(0);
    expect(redefined!.flatMap(({ metrics }) => metrics)).toContain('false_positive_rate');
  });

  test('a killed run is recovered', async () => {
    const cwd = project();
    await runToVerdict(cwd, 'report', 'stored/runs/killed', '--reporter', 'json', '--out', 'copy');
    const { state, scenarios } = resultIn(cwd, 'copy');
    expect(state).toBe('interrupted');
    expect(scenarios[0]!.rows.map(({ label, metrics }) => [label, metrics['detection_time_p50']!.n])).toEqual(
      [
        ['fixed timeout=500ms', 8],
        ['phi threshold=8', 8],
      ],
    );
  });

  test('shards merge', async () => {
    const cwd = project();
    await runToVerdict(cwd, 'merge', 'stored/runs/shard-1', 'stored/runs/shard-2', '-o', 'merged');
    const [merged] = resultIn(cwd, 'merged/latest').scenarios;
    const [whole] = (json('stored/runs/run/result.json') as Result).scenarios;
    expect(merged!.trials).toEqual(whole!.trials);
    expect(merged!.rows.map(({ label }) => label)).toEqual(whole!.rows.map(({ label }) => label));
  });

  test.each([
    ['result.json', 'run ./cable.yaml ./gossip.yaml --trials 2 --simulate --no-config -d fixed:timeout=1s'],
    ['events.jsonl', 'run ./cable.yaml --trials 2 --simulate --no-config -d fixed:timeout=1s'],
    ['compare.json', 'compare stored/baseline.json stored/runs/run'],
    ['curve.json', 'tune stored/wan.fltrace -d fixed --points 3'],
    ['tune.json', 'tune stored/wan.fltrace -d fixed --points 3 --from fixed:timeout=1s --target'],
    ['advice.json', 'tune stored/wan.fltrace --system ./my-system.ts --settings settings/my-system.yaml'],
    ['history.json', 'tune stored/akka.log --system akka'],
    ['bench.json', 'bench -d fixed --time 2ms --peers 50 --window 10'],
    ['info.json', 'trace info stored/wan.fltrace'],
  ])('%s has all fields that programs read', async (file, command) => {
    const args = command.split(' ');
    if (file === 'tune.json') args.push('detection_time p(99) < 10s');
    args.push(...(file === 'events.jsonl' ? ['--reporter', 'jsonl'] : ['--json']));
    const printed = await runToVerdict(project(), ...args);
    const path = file === 'result.json' ? 'stored/runs/run/result.json' : `stored/outputs/${file}`;
    const [before, now] = [read(path), printed].map((text) =>
      listFieldPaths(
        file.endsWith('l')
          ? text
              .trim()
              .split('\n')
              .map((line) => JSON.parse(line))
          : JSON.parse(text),
      ),
    );
    expect([...before!].filter((field) => !now!.has(field))).toEqual([]);
  });
});

/** Returns the paths of all fields in a JSON value. The items of an array share one path. */
function listFieldPaths(value: unknown, path = ''): Set<string> {
  if (typeof value !== 'object' || value === null) return new Set([path]);
  const below = Array.isArray(value)
    ? value.map((item) => listFieldPaths(item, `${path}[]`))
    : Object.entries(value).map(([key, item]) => listFieldPaths(item, `${path}.${key}`));
  return new Set([path, ...below.flatMap((fields) => [...fields])]);
}
