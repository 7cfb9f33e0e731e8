/** Defines a rule for a cluster that declares `leads`. */
import { getWallClockStep } from '../../../../base/effects.ts';
import type { Ms } from '../../../../base/model/cluster.ts';
import { isChaosRule, type LeadershipRule } from '../../../../base/model/rules.ts';
import { formatDurationSpaced } from '../../../../base/util/format-time.ts';
import type { LeadsGroup } from '../../../../catalogue/systems/run/shared/leadership-scope.ts';
import type { RecordedTrial } from '../../../../trace/trace.ts';
import type { RuleDefinition, RulePlan, RuleSubject } from '../../rules/definition.ts';
import { combineParts, notJudged, type RuleOutcome } from '../../rules/outcome.ts';
import { FALLBACK_LIMIT_MS } from '../../trial/allowance.ts';
import { formatTrialTime } from '../trial-wording.ts';
import { addKeyToSymptom, appendKey, type KeyLog, splitByKey } from './keys.ts';

export interface LeadershipInput {
  /** The trial with only the faults that can excuse a violation. */
  readonly trial: RecordedTrial;
  /** The trial with all its faults, as metrics and warnings see it. */
  readonly recorded: RecordedTrial;
  /** The events of one key. */
  readonly log: KeyLog;
  readonly within: Ms;
  /** False if the trial ended early. A rule can then be violated, but does not hold. */
  readonly isComplete: boolean;
}

interface LeadershipRuleOptions
  extends Pick<RuleDefinition<LeadershipRule>, 'scenario' | 'warn' | 'isSafetyRule'> {
  /** What must hold, for each kind of cluster to which the rule applies. A `lease` has a store. */
  readonly demands: Partial<Record<'election' | 'lease', (limit: string) => string>>;
  /** The group that a pattern in `leads` must have for the rule to apply. */
  readonly needsGroup?: LeadsGroup;
  /** Default: `fail`. */
  readonly level?: RuleDefinition['level'];
  /** Limits the rule to some scenarios. */
  readonly appliesTo?: (subject: RuleSubject) => boolean;
  readonly judge: (input: LeadershipInput) => RuleOutcome;
}

export function defineLeadershipRule({
  demands,
  needsGroup,
  level = 'fail',
  appliesTo = () => true,
  judge,
  ...shared
}: LeadershipRuleOptions): RuleDefinition<LeadershipRule> {
  return {
    ...shared,
    family: 'leadership',
    level,
    shown: 'if-violated',
    plan: (subject) => (appliesTo(subject) ? planLeadershipRule(demands, needsGroup, subject) : undefined),
    judge: ({ within, holdsDuringClockSteps }, { trial: recorded, until }) => {
      const log = recorded.product?.leadership;
      if (!log) return notJudged('not-recorded');
      const trial = holdsDuringClockSteps ? omitClockSteps(recorded) : recorded;
      const isComplete = trial.end.how === 'complete' && trial.end.end >= until;
      const outcome = combineKeys(
        splitByKey(log).map((own) =>
          addKey(judge({ trial, recorded, log: own, within, isComplete }), own.key),
        ),
      );
      return isComplete || outcome.kind !== 'held' ? outcome : notJudged('unfinished-trial');
    },
  };
}

function addKey(outcome: RuleOutcome, key: string | undefined): RuleOutcome {
  if (outcome.kind !== 'violated' || !outcome.symptom) return outcome;
  return {
    ...outcome,
    violation: appendKey(outcome.violation, key),
    symptom: addKeyToSymptom(outcome.symptom, key),
  };
}

/** Like `combineParts`, but prefers a violation that fails, and keeps the details of a reason. */
function combineKeys(outcomes: readonly RuleOutcome[]): RuleOutcome {
  const failure = outcomes.find((outcome) => outcome.kind === 'violated' && !outcome.canBePolicy);
  const combined = failure ?? combineParts(outcomes);
  if (combined.kind !== 'not-judged') return combined;
  return outcomes.find((outcome) => outcome.kind === 'not-judged' && outcome.reason === combined.reason)!;
}

/** The limit is the allowance, and in a chaos search at least the detection bound. */
function planLeadershipRule(
  demands: LeadershipRuleOptions['demands'],
  needsGroup: LeadsGroup | undefined,
  { scenario, systems, candidate, earlierRules, isTimedForCluster }: RuleSubject,
): RulePlan<LeadershipRule> | undefined {
  const system = systems?.electing.find(({ label }) => label === candidate.label);
  if (!system || (needsGroup && !system.groups.includes(needsGroup))) return undefined;
  const formatDemand = demands['stores' in scenario.topology ? 'lease' : 'election'];
  if (!formatDemand) return undefined;
  const { allowance = FALLBACK_LIMIT_MS } = system;
  const chaosRule = earlierRules.find((rule) => isChaosRule(rule));
  // A shrunk file keeps the bounds of its search, but not its `truth`.
  const within = chaosRule
    ? Math.max(allowance, chaosRule.bounds.detection)
    : (scenario.truth.allowance ?? allowance);
  return {
    demand: formatDemand(formatDurationSpaced(within)),
    settings: { within, ...(isTimedForCluster && !chaosRule && { holdsDuringClockSteps: true }) },
  };
}

function omitClockSteps(trial: RecordedTrial): RecordedTrial {
  const faultRecords = trial.faultRecords.filter(
    ({ faultEvent }) => !getWallClockStep(trial.plan.faultEvents[faultEvent]!.effect),
  );
  return { ...trial, faultRecords };
}

export function formatLeadershipTime(trial: RecordedTrial, time: Ms): string {
  return time < trial.plan.scenario.warmup ? 'the warm-up' : formatTrialTime(time, trial.plan.scenario);
}
