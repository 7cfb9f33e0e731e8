/** Chooses the faults of a system's remaining trials, and builds their scenarios. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import type { Ms } from '../../base/model/cluster.ts';
import { packageRoot } from '../../base/util/host.ts';
import { parseDuration } from '../../base/util/units.ts';
import type { ScenarioInput } from '../../run/scenario/schema.ts';
import { type FailoverTrialResult, listCountedFailovers } from './data.ts';
import {
  FAILOVER_FAULT_KINDS,
  FAILOVER_SCENARIO_NAME,
  type FailoverFaultKind,
  HOST_FAILURE_LAST_SYSTEM_NAMES,
  MIN_SAMPLES_PER_FAULT_KIND,
} from './products.ts';

/**
 * The limit on trials per system. A fault that is left out gives no sample, so a system may need more trials
 * than `MIN_SAMPLES_PER_FAULT_KIND`.
 */
const MAX_TRIALS = 12;

export function readFailoverScenarioText(): string {
  return readFileSync(join(packageRoot(), 'scenarios/systems', `${FAILOVER_SCENARIO_NAME}.yaml`), 'utf8');
}

const countMissingSamples = (trials: readonly FailoverTrialResult[], kind: FailoverFaultKind): number =>
  MIN_SAMPLES_PER_FAULT_KIND - listCountedFailovers(trials, kind).length;

export function hasEnoughFailoverSamples(trials: readonly FailoverTrialResult[]): boolean {
  return FAILOVER_FAULT_KINDS.every((kind) => countMissingSamples(trials, kind) <= 0);
}

/**
 * Returns the faults of each trial that a system still needs, assuming that none of them will be left out.
 * Extra trials reverse the order, so that a fault does not again follow the one that spoiled it.
 */
export function planRemainingTrials(
  system: string,
  trials: readonly FailoverTrialResult[],
): FailoverFaultKind[][] {
  const order: readonly FailoverFaultKind[] = HOST_FAILURE_LAST_SYSTEM_NAMES.includes(system)
    ? [...FAILOVER_FAULT_KINDS.filter((kind) => kind !== 'silent'), 'silent']
    : FAILOVER_FAULT_KINDS;
  const planned: FailoverFaultKind[][] = [];
  while (trials.length + planned.length < MAX_TRIALS) {
    const kinds = order.filter((kind) => countMissingSamples(trials, kind) > planned.length);
    if (kinds.length === 0) break;
    const isExtra = trials.length + planned.length >= MIN_SAMPLES_PER_FAULT_KIND;
    planned.push(isExtra ? kinds.toReversed() : kinds);
  }
  return planned;
}

/** Returns the failover scenario with the given faults, in the given order and with the usual spacing. */
export function buildScenarioWithFaultKinds(kinds: readonly FailoverFaultKind[]): ScenarioInput {
  const full = parse(readFailoverScenarioText()) as { phases: [{ for: string; faults: { at: string }[] }] };
  const [phase] = full.phases;
  const faults = kinds.map((kind, i) => ({
    ...phase.faults[FAILOVER_FAULT_KINDS.indexOf(kind)]!,
    at: phase.faults[i]!.at,
  }));
  const omitted: Ms = parseDuration(phase.faults.at(-1)!.at)! - parseDuration(faults.at(-1)!.at)!;
  return {
    ...full,
    name: FAILOVER_SCENARIO_NAME,
    phases: [{ ...phase, for: `${parseDuration(phase.for)! - omitted}ms`, faults }],
  } as ScenarioInput;
}
