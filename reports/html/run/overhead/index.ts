/** The "Overhead" section of the run page: traffic, CPU time and memory. */
import type { MeasuredOverhead } from '../../../../harness/base/measured.ts';
import { type Html, html } from '../../markup.ts';
import type { RunPage } from '../page.ts';
import { detectorCard, processCard, wireCard } from './cards.ts';
import { linkTrafficHtml } from './links.ts';
import { nodesField } from './nodes.ts';
import { patternTrafficHtml } from './patterns.ts';

/**
 * Renders the overhead section. The result is empty if the run counted no traffic, as with real systems and
 * replayed traces.
 */
export function overheadSection(page: RunPage, measured: MeasuredOverhead | undefined): Html {
  const links = linkTrafficHtml(page);
  const patterns = patternTrafficHtml(page);
  if (!links && !patterns) return html``;
  const shouldExtrapolate = links !== undefined;
  return html`<section class="overhead" aria-labelledby="overhead:"><div class="top"><h2 id="overhead:">Overhead</h2>${shouldExtrapolate && nodesField()}</div>
${links}${patterns}
<div class="cards">${wireCard(page)}${detectorCard(page, measured, shouldExtrapolate)}${processCard(page)}</div></section>`;
}
