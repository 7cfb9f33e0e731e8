/** The "Overhead" section of the run page: traffic, CPU time and memory. */

import { type Html, html } from '../../markup.ts';
import type { RunPageContext } from '../page.ts';
import { renderHeartbeatWireCostCard, renderProcessOverheadCard } from './cards.ts';
import { renderLinkTrafficTable } from './links.ts';
import { renderClusterSizeInput } from './nodes.ts';
import { renderPatternTrafficTable } from './patterns.ts';

/**
 * Renders the overhead section. The result is empty if the run counted no traffic, as with real systems and
 * replayed traces.
 */
export function renderOverheadSection(page: RunPageContext): Html {
  const links = renderLinkTrafficTable(page);
  const patterns = renderPatternTrafficTable(page);
  if (!links && !patterns) return html``;
  const shouldExtrapolate = links !== undefined;
  return html`<section class="overhead" aria-labelledby="overhead:"><div class="top"><h2 id="overhead:">Overhead</h2>${shouldExtrapolate && renderClusterSizeInput()}</div>
${links}${patterns}
<div class="cards">${renderHeartbeatWireCostCard(page)}${renderProcessOverheadCard(page)}</div></section>`;
}
