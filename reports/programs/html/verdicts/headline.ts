/** Renders the top of a page of verdicts: the result in its colour, and the count of each verdict. */
import type { Result } from '../../../../harness/base/result.ts';
import { pluralize } from '../../../../harness/base/util/text.ts';
import { listFailuresOfScenario } from '../../../checks/explained.ts';
import {
  listScenarioVerdicts,
  type ScenarioVerdict,
  tallyScenarios,
  VERDICT_TONES,
} from '../../../checks/scenario-verdicts.ts';
import { describeHeadline } from '../../../findings/index.ts';
import { renderWithUnbrokenNames } from '../../../html/blocks.ts';
import { type Html, html } from '../../../html/markup.ts';

export function renderVerdictHeadline(result: Result): Html {
  const headline = describeHeadline(result);
  const verdicts = listScenarioVerdicts(result);
  const worst = verdicts.filter(({ verdict }) => verdict === verdicts[0]!.verdict);
  const tone = VERDICT_TONES[worst[0]?.verdict ?? 'INVALID'];
  // A headline that says more than the counts, such as lost writes or an interruption, stays. It is never green.
  if (headline.kind !== 'tally')
    return html`<div class="result${tone !== 'pass' && ` ${tone}`}"><h1>${renderWithUnbrokenNames(headline.text)}</h1></div>`;
  const { total, counts } = tallyScenarios(result);
  const coloured = counts.map((count, i) => html`${i > 0 && ', '}<b class="${count.tone}">${count.text}</b>`);
  return html`<div class="result ${tone}"><h1>${describeWorstVerdict(worst, result)}</h1><p>${total}: ${coloured}</p></div>`;
}

function describeWorstVerdict(worst: readonly ScenarioVerdict[], result: Result): string {
  switch (worst[0]!.verdict) {
    case 'FAIL':
      return describeFailures(worst, result);
    case 'INVALID':
      return pluralize(worst.length, 'invalid scenario');
    case 'INCONCLUSIVE':
      return pluralize(worst.length, 'inconclusive scenario');
    case 'UNFINISHED':
      return pluralize(worst.length, 'unfinished scenario');
    case 'KNOWN':
      return 'No new failure';
    case 'WARNING':
      return 'Passed with warnings';
    case 'PASS':
      return 'Passed';
  }
}

/** Counts the distinct failures if they explain every failed scenario, and otherwise the scenarios. */
function describeFailures(failed: readonly ScenarioVerdict[], result: Result): string {
  const failures = (result.failures ?? []).filter(({ level }) => level === 'fail');
  if (failed.some(({ scenario }) => listFailuresOfScenario({ failures }, scenario).length === 0))
    return pluralize(failed.length, 'failed scenario');
  const location = failures.length === 1 ? failures[0]!.location : undefined;
  return location ? `1 failure in ${location.file}:${location.line}` : pluralize(failures.length, 'failure');
}
