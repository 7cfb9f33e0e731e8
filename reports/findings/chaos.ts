/** States the result of a run that only checks the rules of a chaos search. */

import { isChaosRule } from '../../harness/base/model/rules.ts';
import type { Finding } from '../../harness/base/result/findings.ts';
import type { Result, ScenarioResult } from '../../harness/base/result.ts';
import { sumBy } from '../../harness/base/stats/arrays.ts';
import { pluralize } from '../../harness/base/util/text.ts';
import { listNeverJudgedRules } from '../../harness/judge/scoring/checks/never-judged.ts';

/** Whether every scenario of a run is valid and has the chaos rules. */
export function isChaosRun({ scenarios }: Pick<Result, 'scenarios'>): boolean {
  return (
    scenarios.length > 0 &&
    scenarios.every(
      ({ invalid, checks, searchesLeadership }) =>
        invalid.length === 0 && (searchesLeadership || checks.some(({ rule }) => isChaosRule(rule))),
    )
  );
}

/** The kinds of finding that do not rest on the metrics. */
const VERDICT_KINDS: readonly Finding['kind'][] = [
  'failed',
  'interrupted',
  'detector failed',
  'failed check',
  'inconclusive check',
];

/**
 * Leaves out the findings of a chaos run that rank or advise by metrics. Most drawn faults are too short to
 * detect, so the metrics count many missed crashes that are no defect.
 */
export function omitChaosMetricFindings<Run extends Pick<Result, 'scenarios' | 'findings'>>(
  result: Run,
): Run {
  if (!isChaosRun(result)) return result;
  return { ...result, findings: result.findings.filter(({ kind }) => VERDICT_KINDS.includes(kind)) };
}

/** Returns the headline of a complete chaos run, and undefined for any other run. */
export function formatChaosHeadline(result: Result): string | undefined {
  if (result.state !== 'complete' || !isChaosRun(result)) return undefined;
  const { scenarios } = result;
  const checks = scenarios.flatMap((scenario) => scenario.checks);
  const countChecks = (wanted: string): number => checks.filter(({ verdict }) => verdict === wanted).length;
  const isSimulated = scenarios.every(({ cluster, virtualTime }) => cluster === 'simulated' || virtualTime);
  const trials = pluralize(sumBy(scenarios, countJudgedTrials), isSimulated ? 'simulated trial' : 'trial');
  const total = pluralize(checks.length, 'check');
  const failed = checks.filter(({ verdict, level }) => verdict === 'fail' && level !== 'warn').length;
  if (failed > 0) return `${failed} of ${total} failed in ${trials}.`;
  // A known failure has the level `warn` too.
  if (countChecks('fail') > 0)
    return `No check failed the run in ${trials}, but ${countChecks('fail')} of ${total} warned.`;
  if (countChecks('inconclusive') > 0)
    return `No rule was violated in ${trials}, but ${countChecks('inconclusive')} of ${total} stayed inconclusive.`;
  if (listNeverJudgedRules(scenarios).length > 0) return `No rule was violated in ${trials}.`;
  return `All rules held in ${trials}.`;
}

/** The model of a system has as many trials as the system, but no rules. */
function countJudgedTrials({ trialCount: { completed }, rows }: ScenarioResult): number {
  const models = rows.filter(({ modelOf }) => modelOf !== undefined).length;
  return models === 0 ? completed : Math.round(completed * (1 - models / rows.length));
}
