/** Creates a folder with scenarios and a configuration, and runs it in this process. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';
import { type Config, type ConfigInput, findConfig } from '../../app/config/config.ts';
import { scenarioRefs, type WantedScenarios } from '../../app/config/projects.ts';
import { prepareAll, type Selected } from '../../app/config/select.ts';
import { shardOf } from '../../app/config/shards.ts';
import type { PlannedScenario, Shard } from '../../base/model.ts';
import { silent } from '../../base/progress.ts';
import { writeFiles } from '../../base/util/files.ts';
import type { RunOutcome } from '../../run/request.ts';
import { runPlanned } from '../../run/run.ts';
import type { Overrides } from '../../run/scenario/overrides.ts';
import type { ScenarioInput } from '../../run/scenario/schema.ts';

/** Two senders for six seconds, four of them scored, with a crash and some loss. */
export const small: ScenarioInput = {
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

export function write(folder: string, files: Readonly<Record<string, unknown>>): void {
  for (const [name, content] of Object.entries(files)) {
    const path = join(folder, name);
    mkdirSync(dirname(path), { recursive: true });
    // JSON is YAML
    writeFileSync(path, typeof content === 'string' ? content : JSON.stringify(content));
  }
}

export function writeConfig(folder: string, config: ConfigInput, name = 'flatline.config.ts'): void {
  write(folder, { [name]: `export default ${JSON.stringify(config, null, 2)};\n` });
}

/** Two projects, and the scenarios a.yaml and b.yaml in scenarios/. */
export function folderWith(config: ConfigInput = {}): string {
  const folder = temporaryFolder();
  write(folder, { 'scenarios/b.yaml': small, 'scenarios/a.yaml': small });
  writeConfig(folder, {
    projects: [
      { name: 'virtual', cluster: 'simulated', scenarios: ['scenarios/*.yaml', 'crash'], seed: 7, trials: 3 },
      { name: 'real', scenarios: ['./scenarios/a.yaml'], suite: 'demo' },
    ],
    ...config,
  });
  return folder;
}

export function read(folder: string, named?: string): Promise<Config | undefined> {
  return findConfig(named, folder);
}

/** Selects and plans scenarios like the command line. */
export async function prepared(
  folder: string,
  { wanted = {}, flags = {} }: { wanted?: Partial<WantedScenarios>; flags?: Overrides } = {},
): Promise<Selected['scenarios']> {
  return (await selectedIn(folder, { wanted, flags })).scenarios;
}

/** Includes recorded traces. */
export async function selectedIn(
  folder: string,
  { wanted = {}, flags = {} }: { wanted?: Partial<WantedScenarios>; flags?: Overrides } = {},
): Promise<Selected> {
  return prepareAll(await scenarioRefs(await read(folder), { named: [], ...wanted }), flags);
}

/** Simulates scenarios and writes the result, like `flatline run --simulate`. */
export async function completed(
  scenarios: readonly PlannedScenario[],
  out: string,
  shard?: Shard,
  recorded: Selected['traces'] = [],
): Promise<RunOutcome> {
  const all = { scenarios, traces: recorded };
  const own = shard ? shardOf(all, shard) : all;
  const outcome = await runPlanned({
    // starting a thread takes longer than such a short trial
    scenarios: own.scenarios.map((one) => ({ ...one, jobs: 1 })),
    traces: own.traces.map((one) => ({ ...one, jobs: 1 })),
    shard,
    inconclusive: 'warn',
    out,
    stop: new AbortController().signal,
    progress: silent,
  });
  writeFiles(outcome.run.folder, { 'result.json': JSON.stringify(outcome.result) });
  return outcome;
}

/** Deleted when the test ends. */
export function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'flatline-test-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}
