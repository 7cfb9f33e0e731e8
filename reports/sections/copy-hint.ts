/** Says how to copy a built-in scenario, if a report advises changing one of its keys. */

import type { FittedSetting } from '../../harness/base/fit.ts';
import type { Finding } from '../../harness/base/result/findings.ts';
import type { Result, ScenarioResult } from '../../harness/base/result.ts';
import { SHORT_TRIAL_WARNING } from '../../harness/judge/scoring/totals/short-trials.ts';
import { formatCopyCommand } from '../../harness/run/scenario/copy-command.ts';
import { isBuiltInScenarioFile } from '../../harness/run/scenario/find.ts';
import type { ReportBlock } from '../model.ts';

const KEY_WARNING_IDS: readonly string[] = ['long-rewarm', 'short-warmup', SHORT_TRIAL_WARNING];

export function buildCopyHintBlocks({ scenarios, findings }: Result): ReportBlock[] {
  const advised = scenarios
    .filter(({ repeats }) => repeats === undefined)
    .find(
      (scenario) =>
        scenario.cluster !== 'real' &&
        isBuiltInScenarioFile(scenario.file) &&
        hasKeyAdvice(scenario, findings),
    );
  if (!advised) return [];
  return [
    {
      kind: 'facts',
      facts: [['copy a scenario to edit it', { text: formatCopyCommand(advised.name), code: true }]],
    },
  ];
}

function hasKeyAdvice(scenario: ScenarioResult, findings: readonly Finding[]): boolean {
  const { warnings, checks, fit } = scenario;
  return (
    warnings.some(({ id }) => KEY_WARNING_IDS.includes(id)) ||
    checks.some(({ verdict }) => verdict === 'fail' || verdict === 'inconclusive') ||
    (fit?.settings ?? []).some(({ outcome }) => needsOtherScenario(outcome)) ||
    findings.some((finding) => suggestsOtherKeys(finding, scenario))
  );
}

function needsOtherScenario(outcome: FittedSetting['outcome']): boolean {
  if (outcome.kind === 'not fitted') return outcome.reason === 'not settled';
  if (outcome.kind === 'not proven') return outcome.command === undefined;
  return outcome.kind === 'over budget';
}

function suggestsOtherKeys(finding: Finding, { title, rows }: ScenarioResult): boolean {
  if (finding.kind === 'nothing to compare')
    return ['restarted first', 'ended first'].includes(finding.reason);
  if (finding.kind === 'persistent suspicion') return finding.scenarios.includes(title);
  return (
    finding.kind === 'nobody without false positives' &&
    rows.some(({ figures }) => figures.suspectedWhileCut > 0)
  );
}
