/** The section of the run page that compares simulated scenarios with a live run of the same scenarios. */
import { describeFindings } from '../../findings.ts';
import { listDisagreeingConfigurations } from '../../repeated.ts';
import { buildLiveRepeatTables, LIVE_REPEAT_HEADING } from '../../sections/live-repeat.ts';
import { type Html, html } from '../markup.ts';
import type { RunPageContext } from './page.ts';
import { renderResponsiveTable } from './stacked.ts';

export function renderLiveRepeatSection({ result }: RunPageContext): Html {
  const statements = describeFindings(result).filter(({ kind }) => kind === 'repeated live');
  if (statements.length === 0) return html``;
  const tables = buildLiveRepeatTables(result).map(renderResponsiveTable);
  const hasDisagreement = result.findings.some(
    (finding) => finding.kind === 'repeated live' && listDisagreeingConfigurations(finding).length > 0,
  );
  return html`<section class="repeated" aria-labelledby="repeated:"><h2 id="repeated:">${LIVE_REPEAT_HEADING}</h2>
${statements.map(({ text, more }) => html`<p class="say"><b>${text}</b> ${more}</p>`)}
${tables.length > 0 && html`<details${hasDisagreement && html` open`}><summary>Each configuration, live and simulated</summary>${tables}</details>`}</section>`;
}

/**
 * Styles for the "Live vs simulated" section. On a phone, live values are on the left, simulated values on
 * the right, and the verdict is beside the name.
 */
export const liveRepeatCss = `
.repeated .say{max-width:60em}.repeated .say b{display:block;color:var(--text)}.repeated thead th{max-width:13em}
@media (max-width:680px){.repeated .stacked tr{grid-template-columns:1fr 1fr;gap:4px 12px}.repeated .stacked td::before{min-height:0}
.repeated .stacked:has(td.words) th{grid-column:1}.repeated .stacked td.words{grid-area:1/2}.repeated .stacked td.words::before{display:none}}
`;
