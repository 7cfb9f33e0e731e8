/** Says how `run --fit` arrived at its settings, and what it could not meet, derive or prove. */

import {
  type BudgetOutcome,
  type FittedSetting,
  findFittedSetting,
  type MilderVariant,
  type NotFittedReason,
  type UnmetThreshold,
} from '../../harness/base/fit.ts';
import type { Result, ScenarioResult } from '../../harness/base/result.ts';
import { findMax } from '../../harness/base/stats/arrays.ts';
import { formatDuration } from '../../harness/base/util/format-time.ts';
import { formatRateUnitName } from '../../harness/base/util/rate.ts';
import { formatList, pluralize } from '../../harness/base/util/text.ts';
import { resolveRateUnit } from '../../harness/judge/scoring/totals/rate-unit.ts';
import type { ConfigurationSummary, ScenarioGroup } from '../../harness/judge/scoring/totals/summary.ts';
import {
  formatFalsePositiveBudget,
  formatObservedLinkTime,
  formatRateWithConfidenceInterval,
} from '../wording/quantities.ts';
import { formatAbbreviatedList } from '../wording/text.ts';
import { explainFitConstraints } from './fit-constraints.ts';

type UnprovenOutcome = Extract<BudgetOutcome, { kind: 'not proven' }>;

interface FittedConfiguration extends FittedSetting {
  readonly configuration: ConfigurationSummary;
}

const VARIANT_PHRASES: Readonly<Record<MilderVariant, string>> = {
  'rarer faults': 'ten times rarer faults',
  'quiet start': 'faults after a quiet period',
};

const NOT_FITTED_REASONS: Readonly<Record<Exclude<NotFittedReason, 'reference'>, string>> = {
  'no grid': 'it has no `grid` or `family`, and no numeric parameter to derive a grid from',
  'default grid failed': 'it has no `grid`, and threw an error with a value that flatline chose instead',
  'all parameters set': 'you set every parameter that can be tuned',
  'model of a system': 'a model keeps the settings of its system; see flatline tune --help',
  'not settled':
    'the settings that keep the budget still depend on their initial guess after the warm-up; lengthen `warmup`',
  'no usable setting': 'every setting that was tried missed a crash or kept a live peer suspected',
};

const OBSTACLE_SENTENCES: Readonly<Record<UnmetThreshold['obstacle'], string>> = {
  budget:
    'the budget is in the way. Raise the budget, relax the threshold, or shorten the heartbeat interval.',
  'milder networks':
    'the settings that do would exceed the budget on a milder network. Raise the budget, or relax the threshold.',
  settling:
    'the settings that do still depend on their initial guess. Lengthen `warmup`, or relax the threshold.',
  'other thresholds': 'another threshold is in the way. Relax one of them.',
  'no usable setting':
    'no setting does, whatever the budget. Relax the threshold, or change the heartbeat interval.',
};

function listUnprovenSettings(
  scenarios: readonly ScenarioResult[],
): (FittedSetting & { outcome: UnprovenOutcome })[] {
  return scenarios
    .flatMap(({ fit }) => fit?.settings ?? [])
    .flatMap(({ outcome, ...setting }) => (outcome.kind === 'not proven' ? { ...setting, outcome } : []));
}

export function findUnprovenOutcome(scenarios: readonly ScenarioResult[]): UnprovenOutcome | undefined {
  return listUnprovenSettings(scenarios)[0]?.outcome;
}

/** Returns a sentence for the headline, which every format shows. */
export function describeUnprovenFit({ scenarios }: Pick<Result, 'scenarios'>): string | undefined {
  const unproven = listUnprovenSettings(scenarios);
  if (unproven.length === 0) return undefined;
  const names = formatAbbreviatedList([...new Set(unproven.map(({ writtenLabel }) => writtenLabel))]);
  const proven = findMax(unproven.map(({ outcome }) => outcome.provenPerHour ?? Infinity));
  if (proven === Infinity) return `The budget is not proven for ${names}.`;
  return `The budget is not proven for ${names}, only ${formatFalsePositiveBudget(proven, resolveRateUnit({ scenarios }))}.`;
}

/** Says what would decide a budget that the fit has not proven. */
export function adviseOnUnprovenFit({ scenarios }: Pick<Result, 'scenarios'>): string | undefined {
  const outcome = findUnprovenOutcome(scenarios);
  if (!outcome) return undefined;
  if (outcome.tooShort !== undefined)
    return `The trials of ${outcome.tooShort} are too short for the fitted timeout. Lengthen the time with loss, or move the loss to \`background\`.`;
  if (outcome.command !== undefined) return `To decide the budget, run: ${outcome.command}`;
  if (outcome.skippedGaps !== undefined)
    return `Tuning skipped ${pluralize(outcome.skippedGaps, 'gap')} of the recording, because no scored phase is long enough. Lengthen one, or ${suggestTune({ scenarios })}`;
  if (scenarios.some(({ cluster }) => cluster === 'recorded'))
    return 'The recording is too short to prove the budget, so the settings are guesses. Record for longer.';
  return scenarios.some(({ fit }) => fit?.splitsRecording)
    ? 'The first half of the recording is too short to prove the budget. Record for longer.'
    : 'Proving so low a budget would take too long. Raise the budget, or lengthen the scored phases if they are short.';
}

/** Ends a sentence with the command that gives a fit's recording to `tune`. */
export function suggestTune({ scenarios }: Pick<Result, 'scenarios'>): string {
  const [command = 'flatline tune --help'] = scenarios.flatMap(({ fit }) => fit?.tuneCommand ?? []);
  return `run: ${command}`;
}

/** Describes the method, and what decided a setting. */
export function listFitNotes(group: ScenarioGroup): string[] {
  const fitted = listFittedConfigurations(group).filter(({ outcome }) => outcome.kind !== 'not fitted');
  if (fitted.length === 0) return [];
  const { budget, observedTime, splitsRecording, lengthenedWarmup } =
    fitted[0]!.configuration.rows[0]!.scenario.fit!;
  const source =
    group.cluster === 'recorded'
      ? 'the whole recording'
      : splitsRecording
        ? 'the first half of the recording, and ranked on the second'
        : `${formatObservedLinkTime(observedTime, group.rateUnit)} of other, simulated trials`;
  return [
    `Tuned for ${formatFalsePositiveBudget(budget, group.rateUnit)} on ${source}.`,
    ...(lengthenedWarmup === undefined
      ? []
      : [`The warm-up was lengthened to ${formatDuration(lengthenedWarmup)}, so that the detectors settle.`]),
    ...describeMilderNetworks(group),
    ...explainFitConstraints(group),
    ...describeDecidingVariants(fitted),
  ];
}

function describeMilderNetworks({ scenarios }: ScenarioGroup): string[] {
  const all = scenarios.flatMap(({ fit }) => fit?.milder ?? []);
  const variants = new Set(all.flatMap((milder) => (milder.kind === 'derived' ? milder.variants : [])));
  const jitter = all.some((milder) => milder.kind === 'derived' && milder.hasLessJitter)
    ? ' with less jitter'
    : '';
  if (variants.size > 0)
    return [
      `Also tuned for ${formatVariants([...variants])}${jitter}, and checked there on held-out trials.`,
    ];
  const reasons = {
    'steady state': 'the fit is for a steady state',
    recording: 'none can be derived from a recording',
    derived: 'no fault recurs',
  };
  return all.slice(0, 1).map(({ kind }) => `No milder network was tried, because ${reasons[kind]}.`);
}

function describeDecidingVariants(fitted: readonly FittedConfiguration[]): string[] {
  const decided = fitted.flatMap(({ configuration: { name }, outcome }) =>
    outcome.kind !== 'not fitted' && outcome.decidedBy ? { name, ...outcome.decidedBy } : [],
  );
  return [...Map.groupBy(decided, ({ variants }) => formatVariants(variants))].map(([variants, affected]) => {
    const costs = affected.map(({ name, slowdown }) => `${name} ${Math.round(100 * slowdown)}%`);
    return `Keeping the budget with ${variants} made ${formatList(costs)} slower.`;
  });
}

export function listFitWarnings(group: ScenarioGroup): string[] {
  const problems = listFittedConfigurations(group).flatMap((fitted) =>
    listProblems(fitted).map((predicate) => ({ name: fitted.configuration.name, predicate })),
  );
  return [
    ...[...Map.groupBy(problems, ({ predicate }) => predicate)].map(
      ([predicate, affected]) => `${formatList(affected.map(({ name }) => name))} ${predicate}`,
    ),
    ...new Set(group.scenarios.flatMap(listScenarioWarnings)),
  ];
}

/** Returns sentences without their subject, so that several detectors can share one. */
function listProblems({ outcome, heldOut = [], configuration }: FittedConfiguration): string[] {
  const { flaw, rateUnit } = configuration;
  const refuting =
    flaw === 'breaks on a milder network' ? heldOut.filter(({ isOverBudget }) => isOverBudget) : [];
  const problems = refuting.map(({ variant, perHour }) => {
    const rate = perHour
      ? `${formatRateWithConfidenceInterval(perHour, rateUnit)} false positives per ${formatRateUnitName(rateUnit)} overall`
      : 'live peers were suspected constantly';
    return `exceeded the budget on held-out trials with ${VARIANT_PHRASES[variant]}: ${rate}.`;
  });
  if (outcome.kind === 'not fitted')
    return outcome.reason === 'reference'
      ? problems
      : [`ran without fitting, because ${NOT_FITTED_REASONS[outcome.reason]}.`, ...problems];
  if (outcome.kind === 'over budget')
    problems.push(
      `cannot both meet the budget and detect every crash: too many false positives remain in ${formatAbbreviatedList(outcome.scenarios)}. The fit keeps the fewest. Raise the budget, relax any threshold on missed crashes, or allow these suspicions with \`truth\`.`,
    );
  for (const { condition, scenario, obstacle } of outcome.unmetThresholds ?? [])
    problems.push(`cannot meet ${condition} in ${scenario}: ${OBSTACLE_SENTENCES[obstacle]}`);
  return problems;
}

function listScenarioWarnings({ name, fit, checks }: ScenarioResult): string[] {
  const unchanged = fit?.milder?.kind === 'derived' ? fit.milder.unchangedFaults : [];
  const failed = (fit?.unusedThresholds ?? []).filter((unused) =>
    checks.some(({ condition, verdict }) => condition === unused && verdict === 'fail'),
  );
  return [
    ...unchanged.map(
      (fault) =>
        `The fault ${fault} of ${name} never stops, so it could not be made rarer. Add a milder scenario to the fit.`,
    ),
    ...failed.map((condition) => `A fit cannot aim at ${condition}, so another setting may meet it.`),
  ];
}

function listFittedConfigurations({ configurations }: ScenarioGroup): FittedConfiguration[] {
  return configurations.flatMap((configuration) => {
    const setting = findFittedSetting(configuration.rows[0]!.scenario, configuration.label);
    return setting ? { ...setting, configuration } : [];
  });
}

function formatVariants(variants: readonly MilderVariant[]): string {
  return formatList(variants.map((variant) => VARIANT_PHRASES[variant]));
}
