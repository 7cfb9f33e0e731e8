/**
 * Test helpers that create a project directory with scenarios and a config file, and run it in this process.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished, type TestContext, TestRunner } from 'vitest';
import { type ConfigInput, findAndLoadConfig, type LoadedConfig } from '../../app/config/config.ts';
import { resolveScenarioRefs, type ScenarioSelection } from '../../app/config/projects.ts';
import { planScenarioRefs, type SelectedRunPlan } from '../../app/config/select.ts';
import { selectShard } from '../../app/config/shards.ts';
import type { PlannedScenario, Shard } from '../../base/model/planned-scenario.ts';
import { silentProgress } from '../../base/progress.ts';
import { writeFilesAtomically } from '../../base/util/files.ts';
import type { RunOutcome } from '../../run/request.ts';
import { runPlanned } from '../../run/run.ts';
import type { ScenarioOverrides } from '../../run/scenario/overrides.ts';
import type { ScenarioInput } from '../../run/scenario/schema.ts';

/** A six-second scenario with two senders, a crash and some loss. The last four seconds are scored. */
export const SMALL_TEST_SCENARIO: ScenarioInput = {
  description: 'a test of projects',
  topology: { shape: 'star', senders: 2 },
  heartbeat: { interval: '100ms' },
  warmup: '2s',
  detectors: [{ use: 'fixed', with: { timeout: '300ms' } }, { use: 'phi' }],
  phases: [
    {
      name: 'trouble',
      for: '4s',
      faults: [
        { fault: 'loss', rate: '20%' },
        { fault: 'crash', node: 'n1', at: '2s' },
      ],
    },
  ],
};

/** Writes files by relative path. Content that is not a string is written as JSON. */
export function writeTestFiles(folder: string, files: Readonly<Record<string, unknown>>): void {
  for (const [name, content] of Object.entries(files)) {
    const path = join(folder, name);
    mkdirSync(dirname(path), { recursive: true });
    // JSON is valid YAML.
    writeFileSync(path, typeof content === 'string' ? content : JSON.stringify(content));
  }
}

export function writeTestConfigFile(folder: string, config: ConfigInput, name = 'flatline.config.ts'): void {
  writeTestFiles(folder, { [name]: `export default ${JSON.stringify(config, null, 2)};\n` });
}

/**
 * Creates a temporary directory with a config file of two projects, and scenarios/a.yaml and
 * scenarios/b.yaml.
 */
export function createTestProjectFolder(config: ConfigInput = {}): string {
  const folder = createTestFolder();
  writeTestFiles(folder, {
    'scenarios/b.yaml': SMALL_TEST_SCENARIO,
    'scenarios/a.yaml': SMALL_TEST_SCENARIO,
  });
  writeTestConfigFile(folder, {
    projects: [
      { name: 'virtual', cluster: 'simulated', scenarios: ['scenarios/*.yaml', 'crash'], seed: 7, trials: 3 },
      { name: 'real', scenarios: ['./scenarios/a.yaml'], suite: 'demo' },
    ],
    ...config,
  });
  return folder;
}

export function loadTestProjectConfig(folder: string, named?: string): Promise<LoadedConfig | undefined> {
  return findAndLoadConfig(named, folder);
}

/** Selects and plans scenarios as the command line does. */
export async function planProjectScenarios(
  folder: string,
  { wanted = {}, flags = {} }: { wanted?: Partial<ScenarioSelection>; flags?: ScenarioOverrides } = {},
): Promise<SelectedRunPlan['scenarios']> {
  return (await selectProjectScenariosAndTraces(folder, { wanted, flags })).scenarios;
}

/** Returns the planned scenarios and the recorded traces that the command line would select. */
export async function selectProjectScenariosAndTraces(
  folder: string,
  { wanted = {}, flags = {} }: { wanted?: Partial<ScenarioSelection>; flags?: ScenarioOverrides } = {},
): Promise<SelectedRunPlan> {
  return planScenarioRefs(
    await resolveScenarioRefs(await loadTestProjectConfig(folder), { named: [], ...wanted }),
    flags,
  );
}

/** Simulates scenarios and writes the result, like `flatline run --simulate`. */
export async function simulateAndWriteResult(
  scenarios: readonly PlannedScenario[],
  out: string,
  shard?: Shard,
  recorded: SelectedRunPlan['traces'] = [],
): Promise<RunOutcome> {
  const selection = { scenarios, traces: recorded };
  const shardSelection = shard ? selectShard(selection, shard) : selection;
  const outcome = await runPlanned({
    // Use a single job, because starting a thread takes longer than such a short trial.
    scenarios: shardSelection.scenarios.map((scenario) => ({ ...scenario, jobs: 1 })),
    traces: shardSelection.traces.map((trace) => ({ ...trace, jobs: 1 })),
    shard,
    inconclusive: 'warn',
    out,
    stop: new AbortController().signal,
    progress: silentProgress,
  });
  writeFilesAtomically(outcome.run.folder, { 'result.json': JSON.stringify(outcome.result) });
  return outcome;
}

/**
 * Creates a temporary directory that is deleted when the test ends.
 * @param context required in a concurrent test, where Vitest's global hooks may attach to another test
 */
export function createTestFolder(context?: TestContext): string {
  if (!context && TestRunner.getCurrentTest()?.concurrent) {
    throw new Error('a concurrent test must pass its context to createTestFolder()');
  }
  const folder = mkdtempSync(join(tmpdir(), 'flatline-test-'));
  const onFinished = context?.onTestFinished ?? onTestFinished;
  onFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}
