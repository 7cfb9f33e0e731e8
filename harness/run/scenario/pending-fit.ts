/**
 * Prepares the fit of a scenario's detectors: what `run/fit/` needs to plan the scenario again, or to name
 * it.
 */

import type { MilderNetworks, MilderVariant } from '../../base/fit.ts';
import type { Candidate } from '../../base/model/candidate.ts';
import type { FitCommandChanges, PendingFit, PlannedScenario } from '../../base/model/planned-scenario.ts';
import { quoteShellArgument } from '../../base/platform/quoting.ts';
import { hasObserver } from '../../base/subject.ts';
import { listBudgets } from '../../base/util/budgets.ts';
import { flatlineCommandPrefix } from '../../base/util/host.ts';
import { formatRateExact } from '../../base/util/rate.ts';
import { parseDetectorInputs, resolveCandidatesOrThrow } from '../../candidates/loading/resolve.ts';
import { DEFAULT_BUDGET_PER_LINK_HOUR } from '../../judge/scoring/totals/budget.ts';
import { type ClusterCapabilities, SIMULATED_CAPABILITIES } from '../cluster/capabilities.ts';
import type { AdaptedScenario } from './adapt.ts';
import type { ScheduledFault } from './fault-events.ts';
import { identifyScenario } from './identity.ts';
import { hasJitter } from './less-jitter.ts';
import type { ScenarioLoadRequest, ScenarioOverrides } from './overrides.ts';
import { listScenarioFaults } from './plan.ts';
import { classifyRecurrence } from './rarer-faults.ts';

/** Added to the run's seed for tuning and held-out trials. `--repeat-each` does not reach such high seeds. */
const SEED_OFFSETS = { tuning: 1_000_000, 'held out': 2_000_000 } as const;

type ScenarioReloader = (cluster: ClusterCapabilities, flags: ScenarioOverrides) => Promise<PlannedScenario>;

export async function preparePendingFit(
  request: ScenarioLoadRequest,
  adapted: AdaptedScenario,
  reload: ScenarioReloader,
): Promise<PendingFit> {
  const { given, flags, context, overrides, parsed } = request;
  const { scenario, seed } = adapted;
  const faults = listScenarioFaults(scenario, parsed.ownFaults);
  const findMilder = (): MilderNetworks => {
    if (overrides.steadyState) return { kind: 'steady state' };
    return scenario.replaysTrace ? { kind: 'recording' } : deriveMilderNetworks(faults);
  };
  const { interval } = scenario.heartbeat;
  const isSimulated = request.capabilities.cluster === 'simulated';
  // A setting that is not fitted suits only the interval for which it was chosen.
  const hasReferences =
    interval === parsed.body.heartbeat.interval && !hasObserver(overrides.part?.candidates ?? []);
  const references = hasReferences ? overrides.references : undefined;
  const withObserver = (observer: Candidate | undefined): ScenarioOverrides =>
    observer ? { ...flags, part: { ...overrides.part!, candidates: [observer] } } : flags;
  return {
    references: references ? await resolveCandidatesOrThrow(references, interval) : [],
    budgets: overrides.budget?.looser && listBudgets(overrides.budget),
    milder: findMilder(),
    argument: context.project === undefined && typeof given === 'string' ? given : scenario.name,
    planObserver: (observer, trials) =>
      reload(request.capabilities, { ...withObserver(observer), trials, observe: undefined }),
    planTuning: (tuning, observer) =>
      reload(SIMULATED_CAPABILITIES, {
        ...withObserver(observer),
        tuning,
        trials: tuning.trials,
        seed: seed + SEED_OFFSETS[tuning.purpose],
        neededTrials: undefined,
        lengthFactor: undefined,
        // The trials that tune a fit get the warm-up of those that rank it, unless these are live.
        addedWarmupHeartbeats: isSimulated ? (overrides.addedWarmupHeartbeats ?? 0) : undefined,
        seedStep: undefined,
        observe: undefined,
        searchFor: undefined,
      }),
    describeTuneCommand: (perHour) =>
      formatTuneCommand([overrides.network!], {
        ...overrides,
        budget: { perHour, unit: overrides.budget?.unit ?? 'hour', scope: 'link' },
      }),
    describeCommand: (changes) => describeCommand(request, adapted, changes),
  };
}

function deriveMilderNetworks(faults: readonly ScheduledFault[]): MilderNetworks {
  const { recurring = [], continuous = [] } = Object.groupBy(faults, classifyRecurrence);
  const variants: MilderVariant[] = [];
  if (recurring.length > 0) variants.push('rarer faults');
  const hasLessJitter = faults.some(({ sample }) => sample.some(({ effect }) => hasJitter(effect)));
  if (recurring.length + continuous.length > 0 || hasLessJitter) variants.push('quiet start');
  const unchangedFaults = [...new Set(continuous.map(({ definition }) => definition.name))];
  return { kind: 'derived', variants, unchangedFaults, ...(hasLessJitter && { hasLessJitter }) };
}

function describeCommand(
  request: ScenarioLoadRequest,
  adapted: AdaptedScenario,
  { others = [], detectors, budget, simulate }: FitCommandChanges,
): string {
  let { flags, capabilities } = request;
  if (detectors) {
    flags = {
      ...flags,
      detectors: parseDetectorInputs(detectors, '.'),
      fit: request.context.own?.fit ? false : undefined,
      steadyState: undefined,
      budget: budget ?? flags.budget,
      trials: flags.neededTrials ?? flags.trials,
      observe: flags.observe === 'auto' ? undefined : flags.observe,
    };
  }
  if (simulate !== undefined) {
    flags = { ...flags, trials: undefined, observe: simulate };
    capabilities = SIMULATED_CAPABILITIES;
  }
  const context = {
    ...request.context,
    flags: [...others.map(({ argument }) => argument), ...request.context.flags],
  };
  return identifyScenario({ ...request, flags, capabilities, context }, adapted).again;
}

/** Returns the command that asks `tune` the question of a fit. */
export function formatTuneCommand(
  traces: readonly string[],
  { budget, detectors }: ScenarioOverrides,
): string {
  const rate = formatRateExact(
    budget ?? { perHour: DEFAULT_BUDGET_PER_LINK_HOUR, unit: 'hour', scope: 'link' },
  );
  const detectorFlag = detectors ? ['-d', ...detectors.written] : [];
  const args = [...traces, '--target', `false_positive_rate < ${rate}`, ...detectorFlag];
  return `${flatlineCommandPrefix()} tune ${args.map(quoteShellArgument).join(' ')}`;
}
