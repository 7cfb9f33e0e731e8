/** Breaks one product again and again, until it has shown often enough what it does after each fault. */
import { readFileSync } from 'node:fs';
import { availableParallelism, loadavg } from 'node:os';
import { join } from 'node:path';
import { parse } from 'yaml';
import { hash } from '../../base/util/hash.ts';
import { packageRoot } from '../../base/util/host.ts';
import { parseDuration } from '../../base/util/units.ts';
import { systems } from '../../catalogue/systems/index.ts';
import { defaultsOf, type System } from '../../catalogue/systems/model/define.ts';
import { firstProcesses } from '../../catalogue/systems/run/shared/processes.ts';
import { type RunOptions, run } from '../../index.ts';
import { provisionPrograms, wantedBy } from '../../run/cluster/real/install.ts';
import { DEFAULT_SEED } from '../scripts.ts';
import type { MeasuredProduct, MeasuredTrial } from './data.ts';
import { ENOUGH, KINDS, SCENARIO } from './products.ts';

/** Some faults do not count, because another member was still starting. */
const MOST_TRIALS = 12;

export interface MeasureOptions {
  readonly stop: AbortSignal;
  readonly log: (line: string) => void;
  /** Called after each trial. */
  readonly save: (product: MeasuredProduct) => void;
}

/** @param known earlier trials, which stay unless something has changed */
export async function measureProduct(
  name: string,
  known: MeasuredProduct | undefined,
  { stop, log, save }: MeasureOptions,
): Promise<void> {
  const system = systems[name]!;
  const found = await provisionPrograms(wantedBy(system), log, stop);
  const about = {
    system: name,
    programs: found.map(({ program, version }) => [program, version].filter(Boolean).join(' ')),
    setup: setupOf(system),
  };
  const isSame = known && hash({ ...about, trials: known.trials }) === hash(known);
  const trials = isSame ? [...known.trials] : [];
  for (let i = trials.length; i < MOST_TRIALS && !isEnough(trials); i++) {
    log(`${name}: trial ${i + 1}`);
    const scenario = i < ENOUGH ? SCENARIO : scenarioOf(missingIn(trials));
    trials.push(await measureTrial(name, scenario, DEFAULT_SEED + i, stop, log));
    save({ ...about, trials });
  }
}

/** Changes when results may change. */
function setupOf(system: System): string {
  const processes = firstProcesses(system, defaultsOf(system));
  return hash([scenarioText(), system.run!.members, processes]).slice(0, 8);
}

const scenarioText = (): string => readFileSync(join(packageRoot(), 'scenarios', `${SCENARIO}.yaml`), 'utf8');

type Kind = (typeof KINDS)[number];

function missingIn(trials: readonly MeasuredTrial[]): Kind[] {
  const counted = trials.flatMap(({ failovers }) => failovers).filter(({ early }) => !early);
  return KINDS.filter((kind) => counted.filter((one) => one.kind === kind).length < ENOUGH);
}

export const isEnough = (trials: readonly MeasuredTrial[]): boolean => missingIn(trials).length === 0;

/**
 * The scenario with these faults alone, the last one first. Some members need minutes to come back from an earlier fault, as those of Pekko do
 * after silence, so later ones would never count.
 */
export function scenarioOf(kinds: readonly Kind[]): NonNullable<RunOptions['scenario']> {
  const whole = parse(scenarioText()) as { phases: [{ for: string; faults: { at: string }[] }] };
  const [phase] = whole.phases;
  const faults = kinds
    .toReversed()
    .map((kind, i) => ({ ...phase.faults[KINDS.indexOf(kind)]!, at: phase.faults[i]!.at }));
  const length = parseDuration(phase.faults[kinds.length]?.at ?? phase.for)!;
  return { ...whole, name: SCENARIO, phases: [{ ...phase, for: `${length}ms`, faults }] } as NonNullable<
    RunOptions['scenario']
  >;
}

async function measureTrial(
  system: string,
  scenario: NonNullable<RunOptions['scenario']>,
  seed: number,
  signal: AbortSignal,
  log: MeasureOptions['log'],
): Promise<MeasuredTrial> {
  const { json } = await run({
    scenario,
    system,
    seed,
    trials: 1,
    jobs: 1,
    signal,
    log,
    // to see why a product did what it did
    out: join(packageRoot(), '.flatline'),
    keepLogs: true,
    reporters: ['html'],
  });
  const [{ rows, invalid }] = json.scenarios as [(typeof json.scenarios)[number]];
  if (invalid.length > 0) throw new Error(`the trial is invalid: ${invalid.join('; ')}`);
  return {
    date: json.startedAt.slice(0, 10),
    load: Number((loadavg()[1]! / availableParallelism()).toFixed(1)),
    failovers: rows[0]!.failovers!.map(({ trial: _, ...one }) => inWholeMs(one)),
  };
}

function inWholeMs<T>(value: T): T {
  const text = JSON.stringify(value, (_, one: unknown) => (typeof one === 'number' ? Math.round(one) : one));
  return JSON.parse(text) as T;
}
