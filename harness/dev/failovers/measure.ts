/** Runs failover trials on one system until there are enough valid samples for each kind of fault. */
import { readFileSync } from 'node:fs';
import { availableParallelism, loadavg } from 'node:os';
import { join } from 'node:path';
import { parse } from 'yaml';
import { hashJson } from '../../base/util/hash.ts';
import { packageRoot } from '../../base/util/host.ts';
import { parseDuration } from '../../base/util/units.ts';
import { systems } from '../../catalogue/systems/index.ts';
import { getDefaultSettingValues, type System } from '../../catalogue/systems/model/define.ts';
import { buildFirstNodeProcesses } from '../../catalogue/systems/run/shared/processes.ts';
import { type RunOptions, run } from '../../index.ts';
import { findOrInstallPrograms, listRequiredPrograms } from '../../run/cluster/real/install.ts';
import { PUBLISHED_RESULTS_SEED } from '../scripts.ts';
import type { FailoverTrialResult, SystemFailoverResults } from './data.ts';
import { FAILOVER_FAULT_KINDS, FAILOVER_SCENARIO_NAME, MIN_SAMPLES_PER_FAULT_KIND } from './products.ts';

/**
 * The limit on trials per system. A fault that strikes while a node is still starting gives no valid sample,
 * so a system may need more trials than `MIN_SAMPLES_PER_FAULT_KIND`.
 */
const MAX_TRIALS = 12;

export interface MeasureFailoversOptions {
  readonly stop: AbortSignal;
  readonly log: (line: string) => void;
  /** Called after each trial. */
  readonly save: (results: SystemFailoverResults) => void;
}

/**
 * Runs the trials that a system still needs, and saves the results after each trial.
 * @param previous earlier results, which are kept unless the program versions or the setup changed
 */
export async function measureSystemFailovers(
  name: string,
  previous: SystemFailoverResults | undefined,
  { stop, log, save }: MeasureFailoversOptions,
): Promise<void> {
  const system = systems[name]!;
  const provisioned = await findOrInstallPrograms(listRequiredPrograms(system), log, stop);
  const about = {
    system: name,
    programs: provisioned.map(({ program, version }) => [program, version].filter(Boolean).join(' ')),
    setup: hashSetup(system),
  };
  const isSame = previous && hashJson({ ...about, trials: previous.trials }) === hashJson(previous);
  const trials = isSame ? [...previous.trials] : [];
  for (let i = trials.length; i < MAX_TRIALS && !hasEnoughFailoverSamples(trials); i++) {
    log(`${name}: trial ${i + 1}`);
    const scenario =
      i < MIN_SAMPLES_PER_FAULT_KIND
        ? FAILOVER_SCENARIO_NAME
        : buildScenarioWithFaultKinds(findUndersampledKinds(trials));
    trials.push(await measureTrial(name, scenario, PUBLISHED_RESULTS_SEED + i, stop, log));
    save({ ...about, trials });
  }
}

/** Hashes the scenario and how the system is started, so that stale results can be recognized. */
function hashSetup(system: System): string {
  const processes = buildFirstNodeProcesses(system, getDefaultSettingValues(system));
  return hashJson([readScenarioText(), system.run!.members, processes]).slice(0, 8);
}

const readScenarioText = (): string =>
  readFileSync(join(packageRoot(), 'scenarios', `${FAILOVER_SCENARIO_NAME}.yaml`), 'utf8');

type Kind = (typeof FAILOVER_FAULT_KINDS)[number];

function findUndersampledKinds(trials: readonly FailoverTrialResult[]): Kind[] {
  const counted = trials.flatMap(({ failovers }) => failovers).filter(({ early }) => !early);
  return FAILOVER_FAULT_KINDS.filter(
    (kind) => counted.filter((failover) => failover.kind === kind).length < MIN_SAMPLES_PER_FAULT_KIND,
  );
}

export const hasEnoughFailoverSamples = (trials: readonly FailoverTrialResult[]): boolean =>
  findUndersampledKinds(trials).length === 0;

/**
 * Returns the failover scenario with only the given kinds of fault, in reverse order. Some nodes need minutes
 * to recover from a fault, as Pekko's do after a host failure. In the usual order, the faults after such a
 * fault would never yield a valid sample.
 */
export function buildScenarioWithFaultKinds(kinds: readonly Kind[]): NonNullable<RunOptions['scenario']> {
  const fullScenario = parse(readScenarioText()) as { phases: [{ for: string; faults: { at: string }[] }] };
  const [phase] = fullScenario.phases;
  const faults = kinds
    .toReversed()
    .map((kind, i) => ({ ...phase.faults[FAILOVER_FAULT_KINDS.indexOf(kind)]!, at: phase.faults[i]!.at }));
  const length = parseDuration(phase.faults[kinds.length]?.at ?? phase.for)!;
  return {
    ...fullScenario,
    name: FAILOVER_SCENARIO_NAME,
    phases: [{ ...phase, for: `${length}ms`, faults }],
  } as NonNullable<RunOptions['scenario']>;
}

async function measureTrial(
  system: string,
  scenario: NonNullable<RunOptions['scenario']>,
  seed: number,
  signal: AbortSignal,
  log: MeasureFailoversOptions['log'],
): Promise<FailoverTrialResult> {
  const { json } = await run({
    scenario,
    system,
    seed,
    trials: 1,
    jobs: 1,
    signal,
    log,
    // Keep the logs and the report, which explain why a system behaved as it did.
    out: join(packageRoot(), '.flatline'),
    keepLogs: true,
    reporters: ['html'],
  });
  const [{ rows, invalid }] = json.scenarios as [(typeof json.scenarios)[number]];
  if (invalid.length > 0) throw new Error(`the trial is invalid: ${invalid.join('; ')}`);
  return {
    date: json.startedAt.slice(0, 10),
    load: Number((loadavg()[1]! / availableParallelism()).toFixed(1)),
    failovers: rows[0]!.failovers!.map(({ trial: _, ...failover }) => roundNumbers(failover)),
  };
}

function roundNumbers<T>(value: T): T {
  const text = JSON.stringify(value, (_, field: unknown) =>
    typeof field === 'number' ? Math.round(field) : field,
  );
  return JSON.parse(text) as T;
}
