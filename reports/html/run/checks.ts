/** The section of the run page that lists the checks that did not pass, directly below the headline. */

import { formatCheckTally, listReportedChecks } from '../../checks/index.ts';
import { describeHeadline } from '../../findings/index.ts';
import { buildCheckFacts, buildUnpassedCheckBlocks } from '../../sections/checks.ts';
import { renderHtmlBlocks } from '../blocks.ts';
import { type Html, html } from '../markup.ts';
import type { RunPageContext } from './page.ts';

export async function renderChecksSection({ result }: RunPageContext): Promise<Html> {
  const checks = listReportedChecks(result);
  const notPassed = buildUnpassedCheckBlocks(checks);
  if (checks.length === 0) return html``;
  if (checks.every(({ check }) => check.verdict === 'pass'))
    return html`<p class="passed">All ${checks.length} checks passed.</p>`;
  const tally = formatCheckTally(checks.map(({ check }) => check));
  if (notPassed.length === 0) return html`<p class="passed">${tally}.</p>`;
  const [only, ...others] = checks.filter(({ check }) => check.verdict !== 'pass');
  const headline = describeHeadline(result);
  if (others.length === 0 && headline.kind === 'statement' && headline.statement.check) {
    const evidence = await renderHtmlBlocks([buildCheckFacts(only!)]);
    return html`<div class="note fail" id="checks:">${evidence}</div>${checks.length > 1 && html`<p class="passed">${tally}.</p>`}`;
  }
  return html`<section class="checks" aria-labelledby="checks:"><h2 id="checks:">Checks that did not pass</h2>
<p class="say">${tally}.</p>
${await renderHtmlBlocks(notPassed)}</section>`;
}
