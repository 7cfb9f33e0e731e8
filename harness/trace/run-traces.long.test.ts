import { existsSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { linkName } from '../base/model/cluster.ts';
import type { PlannedScenario } from '../base/model/planned-scenario.ts';
import type { TrialPlan } from '../base/model/trial-plan.ts';
import { createTestFolder } from '../dev/testing/projects.ts';
import { planTestTrials } from '../dev/testing/scenarios.ts';
import { buildTestPlannedScenario, simulateTestTrial } from '../dev/testing/simulated.ts';
import { observationToPlainObject } from '../dev/testing/traces.ts';
import { writeScriptedTrial } from '../dev/testing/trials.ts';
import { SIMULATOR_ENGINE_INFO } from '../run/cluster/simulated/trial.ts';
import type { ScenarioInput } from '../run/scenario/schema.ts';
import { MAX_SECTION_ROWS, UNFINISHED_SUFFIX } from './format.ts';
import { isLiveTrialFolder, readLiveTrial, writeTrialEnd, writeTrialPlan } from './live-trial.ts';
import { packTrials } from './packed-trials.ts';
import {
  liveTrialFolder,
  ScenarioTraceReader,
  ScenarioTraceWriter,
  scenarioTracePath,
} from './run-traces.ts';
import { countHeartbeats, type RecordedTrial, type TracedScenarioRun } from './trace.ts';
import { buildRunTraceMetadata } from './trial.ts';
import { TraceWriter } from './write.ts';

/** A scenario with restarting nodes, lost heartbeats, and heartbeats that no observer can receive. */
const rough: Partial<ScenarioInput> = {
  topology: { shape: 'all-to-all', nodes: 3 },
  warmup: '1s',
  phases: [
    {
      name: 'a',
      for: '8s',
      faults: [
        { fault: 'loss', rate: '20%' },
        { fault: 'crash', node: 'n1', at: '2s', for: '1s' },
        { fault: 'pause', node: 'n2', at: '4s', for: '500ms' },
        { fault: 'latency', delay: '30ms', at: '6s' },
      ],
    },
  ],
};

const candidates = [{ label: 'fixed timeout=150ms', detector: 'fixed', params: { timeout: 150 } }];

function newRun(): string {
  const run = createTestFolder();
  mkdirSync(join(run, 'traces'));
  return run;
}

/** Writes the trials to a trace, and returns its path. */
function write(trials: readonly RecordedTrial[], scenario: PlannedScenario, run = newRun()): string {
  const recorder = ScenarioTraceWriter.create(run, scenario, SIMULATOR_ENGINE_INFO);
  for (const trial of trials) recorder.add(trial);
  recorder.finish();
  return scenarioTracePath(run, scenario.id);
}

const read = (path: string): RecordedTrial[] => [...new ScenarioTraceReader(path).trials()];

/** Returns everything in a trial as plain values, with times in whole microseconds. */
function contentOf(trial: RecordedTrial): unknown {
  const { observations, unheard, ...rest } = trial;
  const content = {
    ...rest,
    observations: observations.map((observation) => ({
      ...observationToPlainObject(observation),
      life: observation.life,
      opinions: observation.opinions,
    })),
    unheard: unheard.map(({ link, seq, sentAt }) => ({ link, seq: [...seq], sentAt: [...sentAt] })),
  };
  return JSON.parse(JSON.stringify(content), (_, value: unknown) =>
    typeof value === 'number' ? Math.round(1000 * value) / 1000 : value,
  );
}

test('writes trials in the order of the plan, in whatever order they end', async () => {
  const { plans } = planTestTrials({ ...rough, trials: 5 });
  const scenario = buildTestPlannedScenario(plans);
  const trials = await Promise.all(plans.map(simulateTestTrial));
  const inOrder = write(trials, scenario);
  expect(read(inOrder).map(({ plan }) => plan.trialIndex)).toEqual([0, 1, 2, 3, 4]);
  for (const order of [
    [4, 3, 2, 1, 0],
    [2, 0, 4, 1, 3],
  ]) {
    const other = write(
      order.map((i) => trials[i]!),
      scenario,
    );
    expect(readFileSync(other).equals(readFileSync(inOrder))).toBe(true);
  }
  // A run that was stopped lacks some trials.
  const some = write([trials[3]!, trials[1]!], scenario);
  expect(read(some).map(({ plan }) => plan.trialIndex)).toEqual([1, 3]);
});

test('knows the plans of its trials, also of later ones, which do not stay in memory', async () => {
  const given = planTestTrials({
    topology: { shape: 'star', senders: 1 },
    phases: [{ name: 'a', for: '500ms' }],
  });
  const [plan] = given.plans as [TrialPlan];
  const plans = Array.from({ length: 1002 }, (_, trialIndex) => ({ ...plan, trialIndex }));
  const one = await simulateTestTrial(plan);
  const path = write(
    plans.map((own) => ({ ...one, plan: own })),
    buildTestPlannedScenario(plans),
  );
  const { trials, planOf } = new ScenarioTraceReader(path).planned();
  expect(trials).toEqual(plans.map(({ trialIndex }) => trialIndex));
  for (const index of [0, 1001]) expect(planOf(index)).toMatchObject({ trialIndex: index, seed: 42 });
});

test.each([1, 40])('reads back %d simulated trials', async (count) => {
  const { plans } = planTestTrials({ ...rough, trials: count });
  const scenario = buildTestPlannedScenario(plans, candidates);
  const trials = await Promise.all(plans.map(simulateTestTrial));
  const [first] = trials as [RecordedTrial];
  expect(first.unheard.length).toBeGreaterThan(0);
  expect(countHeartbeats({ trials }).lost).toBeGreaterThan(50 * count);
  expect(first.observations.some(({ heard }) => heard.incarnation?.includes(1))).toBe(true);
  const path = write(trials, scenario);
  expect(read(path).map(contentOf)).toEqual(trials.map(contentOf));
  const { run, about } = new ScenarioTraceReader(path);
  expect(run).toMatchObject({
    candidates,
    engine: SIMULATOR_ENGINE_INFO,
    cluster: 'simulated',
    length: 9000,
  });
  expect(about).toMatchObject({ name: 'test', interval: 100, seed: 42 });
});

test('the same plans give the same bytes', async () => {
  const { plans } = planTestTrials({ ...rough, trials: 3 });
  const bytes = async () =>
    readFileSync(
      write(await Promise.all(plans.map(simulateTestTrial)), buildTestPlannedScenario(plans, candidates)),
    );
  expect((await bytes()).equals(await bytes())).toBe(true);
});

test('takes over the trials of another process, and the file is the same', async () => {
  const { plans } = planTestTrials({ ...rough, trials: 5 });
  const trials = await Promise.all(plans.map(simulateTestTrial));
  const { phases, links, end: length, scenario: body } = plans[0]!;
  const run: TracedScenarioRun = {
    cluster: 'simulated' as const,
    engine: SIMULATOR_ENGINE_INFO,
    scenario: body,
    candidates,
    phases,
    links,
    length,
  };
  const groups = [trials.slice(0, 2), trials.slice(2, 4), trials.slice(4)];
  const bytes = (add: (writer: TraceWriter, group: readonly RecordedTrial[], i: number) => void): Buffer => {
    const path = join(createTestFolder(), 'x.fltrace');
    const writer = new TraceWriter(
      path,
      buildRunTraceMetadata(run, { trials: [0], planOf: () => plans[0]! }),
      run,
    );
    groups.forEach((group, i) => {
      add(writer, group, i);
      writer.endBatch();
    });
    writer.finish();
    return readFileSync(path);
  };
  const written = bytes((writer, group) => {
    for (const trial of group) writer.addTrial(trial);
  });
  const appended = bytes((writer, group, i) => {
    // The first group is added trial by trial, so that the writer learns the links.
    if (i > 0) expect(writer.append(packTrials(run, group))).toBe(true);
    else for (const trial of group) writer.addTrial(trial);
  });
  expect(appended.equals(written)).toBe(true);
  // A writer that knows no links cannot match the group's link numbers, so it appends nothing.
  const empty = bytes((writer, group) => expect(writer.append(packTrials(run, group))).toBe(false));
  expect(empty.length).toBeLessThan(written.length / 2);
});

test('reads back a live trial with its opinions', async () => {
  const { plans } = planTestTrials(rough);
  const network = (_: unknown, sentAt: number, seq: number) => (seq % 9 < 2 ? undefined : sentAt + 1);
  const folder = await writeScriptedTrial(createTestFolder(), {
    plan: plans[0]!,
    candidates,
    network,
    late: 3,
  });
  const trial = readLiveTrial(folder);
  const opinions = trial.observations.flatMap((observation) => observation.opinions[0]!);
  expect(opinions.filter(({ state, late }) => state === 'suspect' && late > 2).length).toBeGreaterThan(50);
  const path = write([trial], { ...buildTestPlannedScenario(plans, candidates), cluster: 'live' });
  expect(read(path).map(contentOf)).toEqual([contentOf(trial)]);
});

test('reads back trials that are larger than a section, and small ones beside them', async () => {
  const long = { topology: { shape: 'star', senders: 3 }, heartbeat: { interval: '10ms' } } as const;
  const faults = [
    { fault: 'loss', rate: '10%' },
    { fault: 'crash', node: 'n2', at: '5m', for: '1s' },
  ] as const;
  const { plans } = planTestTrials({
    ...long,
    trials: 2,
    phases: [{ name: 'a', for: '10m', faults: [...faults] }],
  });
  const trials = await Promise.all(plans.map(simulateTestTrial));
  expect(countHeartbeats({ trials: [trials[0]!] }).heard).toBeGreaterThan(MAX_SECTION_ROWS);
  const back = read(write(trials, buildTestPlannedScenario(plans)));
  expect(countHeartbeats({ trials: back })).toEqual(countHeartbeats({ trials }));
  trials.forEach(({ observations }, i) => {
    observations.forEach(({ link, heard, lost }, k) => {
      const other = back[i]!.observations[k]!;
      expect(linkName(other.link)).toBe(linkName(link));
      // Comparing the arrays by hand is much faster than `toEqual`.
      const same = (a: ArrayLike<number>, b: ArrayLike<number>) =>
        a.length === b.length && Array.prototype.every.call(a, (value, row) => value === b[row]);
      for (const column of ['at', 'seq', 'sentAt', 'incarnation'] as const)
        expect(same(heard[column] ?? [], other.heard[column] ?? []), `${linkName(link)} ${column}`).toBe(
          true,
        );
      expect(same(lost.seq, other.lost.seq) && same(lost.sentAt, other.lost.sentAt)).toBe(true);
    });
  });
});

test('has all live trials after a kill, each once, and removes their folders at the end', async () => {
  const run = newRun();
  const { plans } = planTestTrials({ ...rough, trials: 3 });
  const scenario: PlannedScenario = { ...buildTestPlannedScenario(plans, candidates), cluster: 'live' };
  const recorder = ScenarioTraceWriter.create(run, scenario, SIMULATOR_ENGINE_INFO);
  const folders = plans.map((plan) => liveTrialFolder(run, scenario, plan));
  for (const [i, plan] of plans.entries()) {
    await writeScriptedTrial(folders[i]!, { plan, candidates });
    if (i < 2) recorder.add(readLiveTrial(folders[i]!));
  }
  const path = scenarioTracePath(run, 'test');
  expect(existsSync(path)).toBe(false);
  expect(existsSync(`${path}${UNFINISHED_SUFFIX}`)).toBe(true);
  expect(read(path).map(contentOf)).toEqual(folders.map((folder) => contentOf(readLiveTrial(folder))));
  recorder.add(readLiveTrial(folders[2]!));
  recorder.finish();
  expect(readdirSync(join(run, 'traces'))).toEqual(['test.fltrace']);
  expect(read(path).length).toBe(3);
});

test('a trial that failed before any node ran is read all the same', async () => {
  const { plans } = planTestTrials(rough);
  const folder = createTestFolder();
  writeTrialPlan(folder, plans[0]!);
  expect(isLiveTrialFolder(folder)).toBe(false);
  writeTrialEnd(folder, { end: 0, how: 'failed', failure: 'a node ended by itself', detectorFailures: [] });
  expect(isLiveTrialFolder(folder)).toBe(true);
  expect(readLiveTrial(folder)).toMatchObject({ end: { how: 'failed', failure: 'a node ended by itself' } });
});

test('each long trial is complete on disk as soon as it is over', async () => {
  const seconds = Math.ceil((MAX_SECTION_ROWS / 100) * 0.1) + 1;
  const { plans } = planTestTrials({
    topology: { shape: 'star', senders: 100 },
    warmup: '1s',
    trials: 3,
    phases: [{ name: 'a', for: `${seconds}s` }],
  });
  const run = newRun();
  const recorder = ScenarioTraceWriter.create(
    run,
    buildTestPlannedScenario(plans, candidates),
    SIMULATOR_ENGINE_INFO,
  );
  for (const plan of plans.slice(0, 2)) recorder.add(await simulateTestTrial(plan));
  recorder.abandon();
  expect(read(scenarioTracePath(run, buildTestPlannedScenario(plans, candidates).id))).toHaveLength(2);
});
