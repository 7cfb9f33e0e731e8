import { createHash } from 'node:crypto';
import { cpSync, existsSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { NON_REPRODUCIBLE_KEYS, pickReproducibleFields } from '../base/result/reproducible.ts';
import { packageRoot } from '../base/util/host.ts';
import {
  createTestFolder,
  planProjectScenarios,
  SMALL_TEST_SCENARIO,
  simulateAndWriteResult,
  writeTestConfigFile,
  writeTestFiles,
} from '../dev/testing/projects.ts';
import type { RunManifest } from '../trace/run-folder.ts';
import { ScenarioTraceReader, scenarioTracePath } from '../trace/run-traces.ts';
import { TraceWriter } from '../trace/write.ts';
import { mergeRuns } from './merge.ts';
import type { RunOutcome } from './request.ts';

const detector = `
import { defineDetector, z } from '${join(packageRoot(), 'harness', 'index.ts')}';
export default defineDetector({
  name: 'own', title: 'own', cite: 'a test', rule: 'suspect after 400 ms',
  params: {}, grid: () => ({}), create: () => ({ heartbeat: (at) => at + 400 }),
});`;

const including = (text: string) => expect.stringContaining(text);

function folderWithProjects(): string {
  const folder = createTestFolder();
  writeTestFiles(folder, { 'a.yaml': SMALL_TEST_SCENARIO, 'b.yaml': { ...SMALL_TEST_SCENARIO, trials: 2 } });
  const project = { cluster: 'simulated' as const, scenarios: ['*.yaml'] };
  writeTestConfigFile(folder, {
    projects: [
      { ...project, name: 'one', observe: '20s', thresholds: { false_positive_rate: '< 9999/h' } },
      { ...project, name: 'other', detectors: ['fixed:timeout=200ms|400ms'], seed: 7 },
    ],
  });
  return folder;
}

/** Rewrites a trace without its first trial and leaves it unfinished, as if the run had been killed. */
function loseFirstTrial(path: string): void {
  const trace = new ScenarioTraceReader(path);
  const [, ...others] = trace.trials();
  rmSync(path);
  const writer = new TraceWriter(path, trace.about, trace.run);
  for (const trial of others) writer.addTrial(trial);
  writer.finish();
  renameSync(path, `${path}.part`);
}

/** Returns a hash of each trace file of a run, by file name. */
function traceHashes(run: string): Record<string, string> {
  const folder = join(run, 'traces');
  const hashOf = (name: string) =>
    createHash('sha256')
      .update(readFileSync(join(folder, name)))
      .digest('hex');
  return Object.fromEntries(readdirSync(folder).map((name) => [name, hashOf(name)]));
}

function mergeAll(out: string, ...folders: string[]) {
  return mergeRuns({ folders, out, stop: new AbortController().signal, say: () => undefined });
}

test('gives exactly the result of an unsharded run, for any number of shards', async () => {
  const folder = folderWithProjects();
  const scenarios = await planProjectScenarios(folder);
  const whole = await simulateAndWriteResult(scenarios, join(folder, 'whole'));
  expect(whole.result.scenarios.length).toBe(4);
  expect(whole.result.pooled.map(({ project }) => project)).toEqual(['one', 'other']);
  for (const count of [1, 2, 3]) {
    const out = join(folder, `by-${count}`);
    for (let index = 1; index <= count; index++)
      await simulateAndWriteResult(scenarios, join(out, `artifact-${index}`), { index, count });
    const { result, exit, run } = await mergeAll(join(folder, 'merged'), out);
    expect(JSON.stringify(pickReproducibleFields(result))).toBe(
      JSON.stringify(pickReproducibleFields(whole.result)),
    );
    expect(result.parts?.length).toBe(count);
    expect(exit).toBe(whole.exit);
    expect(traceHashes(run.folder)).toEqual(traceHashes(whole.run.folder));
  }
});

test('is exact for heartbeat patterns, too', async () => {
  const folder = createTestFolder();
  const heartbeat = { interval: '1s', pattern: ['swim', 'gossip', 'ring', 'push'] };
  const faults = [
    { fault: 'crash', node: 'n1', at: '10s' },
    { fault: 'latency', law: 'exponential:mean=50ms', from: 'n2' },
  ] as const;
  writeTestFiles(folder, { 'a.yaml': { heartbeat, duration: '40s', trials: 4, faults: [...faults] } });
  writeTestConfigFile(folder, { projects: [{ name: 'one', cluster: 'simulated', scenarios: ['*.yaml'] }] });
  const scenarios = await planProjectScenarios(folder);
  const whole = await simulateAndWriteResult(scenarios, join(folder, 'whole'));
  for (const index of [1, 2, 3])
    await simulateAndWriteResult(scenarios, join(folder, 'shards', `${index}`), { index, count: 3 });
  const { result, run } = await mergeAll(join(folder, 'merged'), join(folder, 'shards'));
  expect(JSON.stringify(pickReproducibleFields(result))).toBe(
    JSON.stringify(pickReproducibleFields(whole.result)),
  );
  expect(traceHashes(run.folder)).toEqual(traceHashes(whole.run.folder));
  expect(result.scenarios[0]!.invalid).toEqual([]);
});

test('two runs of the same scenarios differ only in their circumstances', async () => {
  const folder = folderWithProjects();
  const scenarios = await planProjectScenarios(folder, { wanted: { projects: ['other'], named: ['a'] } });
  const first = await simulateAndWriteResult(scenarios, folder);
  const other = await simulateAndWriteResult(scenarios, folder);
  const differing = Object.keys(first.result).filter(
    (key) =>
      JSON.stringify(Reflect.get(first.result, key)) !== JSON.stringify(Reflect.get(other.result, key)),
  );
  expect(NON_REPRODUCIBLE_KEYS).toEqual(expect.arrayContaining(differing));
  expect(differing).toContain('id');
});

test('ends a scenario early where an unsharded run would, although no shard does', async () => {
  const folder = createTestFolder();
  const thresholds = { false_positive_rate: { limit: '< 1/h', abortOnFail: true } };
  const loss = { ...SMALL_TEST_SCENARIO.phases![0]!, faults: [{ fault: 'loss' as const, rate: '40%' }] };
  writeTestFiles(folder, { 'a.yaml': { ...SMALL_TEST_SCENARIO, phases: [loss], trials: 12, thresholds } });
  writeTestConfigFile(folder, { projects: [{ name: 'p', cluster: 'simulated', scenarios: ['a.yaml'] }] });
  const scenarios = await planProjectScenarios(folder);
  const whole = await simulateAndWriteResult(scenarios, folder);
  const { completed: trials } = whole.result.scenarios[0]!.trialCount;
  expect(trials).toBeLessThan(12);
  const parts: RunOutcome[] = [];
  for (const index of [1, 2])
    parts.push(await simulateAndWriteResult(scenarios, folder, { index, count: 2 }));
  expect(parts.map(({ result }) => result.scenarios[0]!.trialCount.completed)).toEqual([6, 6]);
  const { result, run } = await mergeAll(join(folder, 'merged'), ...parts.map((part) => part.run.folder));
  expect(JSON.stringify(pickReproducibleFields(result))).toBe(
    JSON.stringify(pickReproducibleFields(whole.result)),
  );
  expect(traceHashes(run.folder)).toEqual(traceHashes(whole.run.folder));
  const again = await mergeAll(join(folder, 'merged'), whole.run.folder);
  expect(pickReproducibleFields(again.result)).toEqual(pickReproducibleFields(whole.result));
});

test('accepts a shard without trials', async () => {
  const folder = folderWithProjects();
  const scenarios = await planProjectScenarios(folder, { wanted: { projects: ['other'], named: ['a'] } });
  const parts: RunOutcome[] = [];
  for (const index of [1, 2])
    parts.push(await simulateAndWriteResult(scenarios, folder, { index, count: 2 }));
  expect(parts.map(({ result }) => [result.scenarios.length, result.shard?.index])).toEqual([
    [1, 1],
    [0, 2],
  ]);
  expect(parts[1]!.exit).toBe(0);
  const { result } = await mergeAll(join(folder, 'merged'), ...parts.map(({ run }) => run.folder));
  expect(result.scenarios.map(({ title }) => title)).toEqual(['other › a']);
  expect(result.shard).toBeUndefined();
});

test('merges runs of different scenarios, and adds the cluster to the names of those that ran in both', async () => {
  const folder = folderWithProjects();
  const first = await simulateAndWriteResult(
    await planProjectScenarios(folder, { wanted: { projects: ['one'], named: ['a'] } }),
    folder,
  );
  const other = await simulateAndWriteResult(
    await planProjectScenarios(folder, { wanted: { projects: ['other'], named: ['b'] } }),
    folder,
  );
  const { result } = await mergeAll(join(folder, 'merged'), first.run.folder, other.run.folder);
  expect(result.scenarios.map(({ title }) => title)).toEqual(['one › a', 'other › b']);
  // Copy the simulated run, and edit the copy to look like a live run of the same scenario.
  const live = join(folder, 'live');
  cpSync(first.run.folder, live, { recursive: true });
  rewrite(live, (manifest) => ({
    ...manifest,
    scenarios: manifest.scenarios.map((s) => ({ ...s, cluster: 'live' })),
  }));
  const both = await mergeAll(join(folder, 'merged'), first.run.folder, live);
  expect(both.result.scenarios.map(({ id, title }) => [id, title])).toEqual([
    ['simulated.one.a', 'one › a, simulated'],
    ['live.one.a', 'one › a, live'],
  ]);
});

test('scores the recorded trials of a killed shard, and marks the merged run as failed', async () => {
  const folder = folderWithProjects();
  const scenarios = await planProjectScenarios(folder, { wanted: { projects: ['one'], named: ['a'] } });
  const runs = [];
  for (const index of [1, 2])
    runs.push((await simulateAndWriteResult(scenarios, folder, { index, count: 2 })).run.folder);
  rmSync(join(runs[1]!, 'result.json'));
  loseFirstTrial(scenarioTracePath(runs[1]!, 'one.a'));
  const { result, exit } = await mergeAll(join(folder, 'merged'), ...runs);
  expect(result).toMatchObject({
    state: 'failed',
    failure: expect.stringMatching(/^shard 2\/2: the run was killed/),
  });
  expect(result.scenarios[0]!.trialCount).toEqual({ planned: 5, completed: 4 });
  expect(exit).toBe(3);
});

test('finds detector files on this machine, and rejects changed ones', async () => {
  const folder = folderWithProjects();
  writeTestFiles(folder, { 'own.ts': detector });
  writeTestConfigFile(folder, {
    projects: [{ name: 'p', cluster: 'simulated', scenarios: ['a.yaml'], detectors: ['./own.ts'] }],
  });
  const run = await simulateAndWriteResult(await planProjectScenarios(folder), folder);
  const { result } = await mergeAll(join(folder, 'merged'), run.run.folder);
  expect(pickReproducibleFields(result)).toEqual(pickReproducibleFields(run.result));
  writeTestFiles(folder, { 'own.ts': `${detector}\n// edited` });
  await expect(mergeAll(join(folder, 'merged'), run.run.folder)).rejects.toThrow(
    expect.objectContaining({ code: 'not-comparable', where: join(folder, 'own.ts') }),
  );
});

function rewrite(run: string, change: (manifest: RunManifest) => unknown): void {
  const path = join(run, 'run.json');
  writeFileSync(path, JSON.stringify(change(JSON.parse(readFileSync(path, 'utf8')) as RunManifest)));
}

describe('rejects, and leaves no files behind,', () => {
  async function shards(count = 2) {
    const folder = folderWithProjects();
    const scenarios = await planProjectScenarios(folder, {
      wanted: { projects: ['one'], named: ['b'] },
      flags: { trials: 2 },
    });
    const runs: string[] = [];
    for (let index = 1; index <= count; index++)
      runs.push(
        (await simulateAndWriteResult(scenarios, join(folder, `${index}`), { index, count })).run.folder,
      );
    return { folder, runs: runs as [string, string, string] };
  }

  test('missing and duplicate shards, and folders without runs', async () => {
    const { folder, runs } = await shards(3);
    const out = join(folder, 'merged');
    const copy = join(folder, 'copy');
    cpSync(runs[0], copy, { recursive: true });
    for (const [folders, error] of [
      [
        [runs[0], runs[2]],
        { code: 'missing-value', message: including('2/3'), fix: including('--shard 2/3') },
      ],
      [[runs[1]], { code: 'missing-value', message: including('1/3, 3/3') }],
      [[...runs, copy], { code: 'conflicting-options', message: including('1/3'), where: including(copy) }],
      [[join(folder, 'nowhere')], { code: 'file-not-found' }],
      [[join(runs[0], 'traces')], { code: 'file-not-found' }],
    ] as const)
      await expect(mergeAll(out, ...folders)).rejects.toThrow(expect.objectContaining(error));
    expect(existsSync(out)).toBe(false);
  });

  test('shards with damaged files', async () => {
    const { folder, runs } = await shards();
    const out = join(folder, 'merged');
    for (const [file, text] of [
      [join('traces', 'one.b.fltrace'), 'x\n'],
      [join('traces', 'one.b.fltrace'), 'fltrace'],
      ['run.json', '{"id":"'],
    ] as const) {
      const damaged = runs.map((run) => join(run, file)).find((path) => existsSync(path))!;
      writeFileSync(damaged, text);
      await expect(mergeAll(out, ...runs)).rejects.toThrow(
        expect.objectContaining({ code: 'invalid-file', where: including(file) }),
      );
    }
    expect(existsSync(join(out, 'runs')) ? readdirSync(join(out, 'runs')) : []).toEqual([]);
  });

  const withScenarios = (
    manifest: RunManifest,
    change: (scenario: RunManifest['scenarios'][number]) => object,
  ) => ({
    ...manifest,
    scenarios: manifest.scenarios.map((scenario) => ({ ...scenario, ...change(scenario) })),
  });
  test.each<[string, (manifest: RunManifest) => unknown]>([
    ['flatline version', (manifest) => ({ ...manifest, flatline: '0.0.1' })],
    ['policy for inconclusive checks', (manifest) => ({ ...manifest, inconclusive: 'pass' })],
    ['number of shards', (manifest) => ({ ...manifest, shard: { index: 2, count: 3 } })],
    [
      'list of scenarios',
      (manifest) => ({
        ...manifest,
        scenarios: [...manifest.scenarios, { ...manifest.scenarios[0]!, title: 'x' }],
      }),
    ],
    ['seed of one › b', (manifest) => withScenarios(manifest, () => ({ seed: 1 }))],
    ['number of trials of one › b', (manifest) => withScenarios(manifest, () => ({ trialCount: 9 }))],
    [
      'content of one › b',
      (manifest) =>
        withScenarios(manifest, ({ wrote }) => ({ wrote: { ...wrote, scenario: 'f'.repeat(64) } })),
    ],
    [
      'detectors of one › b',
      (manifest) =>
        withScenarios(manifest, ({ wrote }) => ({ wrote: { ...wrote, detectors: 'f'.repeat(64) } })),
    ],
    [
      'checks of one › b',
      (manifest) => withScenarios(manifest, ({ checks }) => ({ checks: { ...checks, thresholds: [] } })),
    ],
  ])('runs that differ: %s', async (difference, change) => {
    const { folder, runs } = await shards();
    rewrite(runs[1], change);
    await expect(mergeAll(join(folder, 'merged'), ...runs)).rejects.toThrow(
      expect.objectContaining({ code: 'not-comparable', message: including(difference) }),
    );
    expect(existsSync(join(folder, 'merged'))).toBe(false);
  });
});
