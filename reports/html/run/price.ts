/** Shows the winner's price in five figures, each beside that of the setting that it would replace. */

import { formatMeasuredSeconds } from '../../../harness/base/util/format-time.ts';
import { formatRateUnitName } from '../../../harness/base/util/rate.ts';
import { decide } from '../../../harness/judge/scoring/conclusions/decision.ts';
import { priceConfiguration } from '../../../harness/judge/scoring/overhead/price.ts';
import type { ConfigurationSummary } from '../../../harness/judge/scoring/totals/summary.ts';
import { findReference } from '../../findings/advantage.ts';
import { formatP99 } from '../../sections/ranked-table.ts';
import { formatByteRate, formatFalsePositiveRate } from '../../wording/quantities.ts';
import { MAX_LISTED_NAMES } from '../../wording/text.ts';
import { type Html, html } from '../markup.ts';
import type { DisplayedScenarioGroup } from './page.ts';

type Figure = readonly [name: string, format: (configuration: ConfigurationSummary) => string | undefined];

export function renderPrice(group: DisplayedScenarioGroup): Html {
  const { winner, rateUnit } = group;
  const winners = decide(group).winners.slice(0, MAX_LISTED_NAMES);
  const reference = winner && findReference(winner, group);
  if (!winner || !reference) return html``;
  const figures: readonly Figure[] = [
    ['mean detection', ({ mean }) => formatMeasuredSeconds(mean)],
    ['p99', formatP99],
    ['tolerated pause', ({ toleratedPause }) => toleratedPause && formatMeasuredSeconds(toleratedPause.time)],
    [
      `false positives per ${formatRateUnitName(rateUnit)}`,
      ({ perHour }) => formatFalsePositiveRate(perHour, rateUnit),
    ],
    ['traffic', formatTraffic],
  ];
  const items = figures
    .filter(([, format]) => (format(winner) ?? '–') !== '–')
    .map(
      ([name, format]) =>
        html`<div><dt>${name}</dt><dd><b>${winners.map(format).join(' / ')}</b> vs ${format(reference) ?? '–'}</dd></div>`,
    );
  return html`<dl class="price"><div><dt>price of</dt><dd><b>${winners.map(({ name }) => name).join(' / ')}</b> vs ${reference.name}</dd></div>${items}</dl>`;
}

function formatTraffic(configuration: ConfigurationSummary): string | undefined {
  const price = priceConfiguration(configuration);
  return price && formatByteRate(price.bytesPerSecond);
}
