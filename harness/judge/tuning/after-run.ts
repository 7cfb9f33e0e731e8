/**
 * Decides after a run whether to keep the current configuration, or whether a winner of the run is clearly
 * better.
 */
import type { Ms } from '../../base/model/cluster.ts';
import { countUntimedCrashes } from '../../base/result/row.ts';
import { findHeadlineAnswer } from '../scoring/answer.ts';
import { type ConfigurationSummary, passesChecks, type ScenarioGroup } from '../scoring/summary.ts';
import {
  type DecisionOption,
  decideKeepOrChange,
  type KeepOrChangeRecommendation,
  MIN_RUN_DURATIONS_FOR_CHANGE,
} from './decision.ts';

/**
 * Decides after a run whether to keep or change the current configuration. The only alternatives are the
 * configurations that the report names as the best.
 */
export function decideKeepOrChangeAfterRun(
  current: ConfigurationSummary,
  group: ScenarioGroup,
): KeepOrChangeRecommendation<DecisionOption<ConfigurationSummary>> {
  const answer = findHeadlineAnswer(group);
  const named = answer && 'typical' in answer ? answer.candidates : [];
  const isNamed = named.includes(current.label);
  const isJudged = current.flaw !== undefined || passesChecks(current) !== undefined;
  const toOption = (setting: ConfigurationSummary): DecisionOption<ConfigurationSummary> =>
    toDecisionOption(setting, current, isJudged);
  return decideKeepOrChange({
    today: [toOption(current)],
    changes: isNamed ? [] : group.configurations.filter(({ label }) => named.includes(label)).map(toOption),
    limitsTime: false,
    limitsMistakes: true,
    length: current.observedTime,
    enough: MIN_RUN_DURATIONS_FOR_CHANGE,
  });
}

function toDecisionOption(
  setting: ConfigurationSummary,
  current: ConfigurationSummary,
  isJudged: boolean,
): DecisionOption<ConfigurationSummary> {
  const { flaw, detector, falsePositives, rows } = setting;
  const verdict = flaw ? 'fail' : passesChecks(setting) === false ? 'inconclusive' : 'pass';
  const errorCounts = rows.map(
    ({ row: { figures } }) => figures.falsePositives + countUntimedCrashes(figures),
  );
  const orInfinity = (time: Ms | null): Ms => time ?? Number.POSITIVE_INFINITY;
  return {
    setting,
    ...(isJudged && { verdict }),
    isMet: verdict !== 'fail',
    more: 2,
    typical: orInfinity(setting.typical),
    slowest: countUntimedCrashes(setting) > 0 ? Number.POSITIVE_INFINITY : orInfinity(setting.slowest),
    falsePositives,
    rate: setting.perHour,
    wrong: errorCounts,
    wrongIfLonger: errorCounts,
    changed: setting === current ? 0 : detector === current.detector ? 1 : 2,
    distance: 0,
  };
}
