/** Words the verdict of a scenario that has just ended, for the progress of a run. */
import type { EndedScenario } from '../../harness/base/progress.ts';
import type { CheckResult } from '../../harness/base/result/checks.ts';
import { escapeToSingleLine } from '../../harness/base/util/escape.ts';
import type { DisplayedVerdict } from '../model.ts';
import { isAdvice } from '../programs/failures/advice.ts';
import { describeCheckReason, formatFailureTitle, getFailureVerdict } from '../programs/failures/describe.ts';
import { judgeScenario, VERDICT_TONES } from './scenario-verdicts.ts';

/** Returns the lost writes and the headline of each failure, or else one line with the reason for the verdict. */
export function formatVerdictLines(ended: EndedScenario): string[] {
  return listLines(ended).map(escapeToSingleLine);
}

function listLines(ended: EndedScenario): string[] {
  const { title } = ended.scenario;
  // The report gives each reason once, with all its scenarios.
  if (ended.kind === 'skipped') return [`SKIPPED  ${title}`];
  const { scenario, failures, policy } = ended;
  const { verdict, check, loss, guess } = judgeScenario(scenario, policy);
  const headlines = failures
    .filter(({ level }) => level === 'fail' || verdict === 'WARNING')
    .map((failure) => ({
      verdict: getFailureVerdict(failure).toUpperCase(),
      text: isAdvice({ scenarios: [scenario] }, failure)
        ? `${title} (advice)`
        : formatFailureTitle({ scenarios: [scenario] }, failure),
    }));
  // The user has seen the details of a known failure before.
  const describe = verdict === 'KNOWN' ? ({ condition }: CheckResult) => condition : describeCheckReason;
  const reason = check ? describe(check) : (scenario.invalid[0] ?? guess);
  const own = { verdict, text: reason === undefined ? title : `${title}: ${reason.split('\n', 1)[0]}` };
  const losses = loss === undefined ? [] : [{ verdict: 'WARNING', text: `${title}: ${loss}` }];
  const isStated =
    headlines.some((headline) => headline.verdict === verdict) || (loss !== undefined && !check);
  const lines = [...losses, ...(isStated ? [] : [own]), ...headlines];
  return [...new Set(lines.map((line) => `${line.verdict}  ${line.text}`))];
}

/** Tells whether a verdict is good, bad or neither, for a display that marks its lines. */
export function getVerdictTone(ended: EndedScenario): DisplayedVerdict | 'skipped' {
  return ended.kind === 'skipped'
    ? 'skipped'
    : VERDICT_TONES[judgeScenario(ended.scenario, ended.policy).verdict];
}
