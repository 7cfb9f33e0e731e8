/** Shows the winner's price in a small table, beside the setting that it would replace and the user's current one. */

import { formatMeasuredSeconds } from '../../../harness/base/util/format-time.ts';
import { formatRateUnitName } from '../../../harness/base/util/rate.ts';
import { decide } from '../../../harness/judge/scoring/conclusions/decision.ts';
import { priceConfiguration } from '../../../harness/judge/scoring/overhead/price.ts';
import {
  type ConfigurationSummary,
  isAtWrittenInterval,
  listCurrentSettings,
  type ScenarioGroup,
} from '../../../harness/judge/scoring/totals/summary.ts';
import { findReference } from '../../findings/advantage.ts';
import { buildTable, defineNumberColumn, defineTextColumn } from '../../model.ts';
import { formatP99 } from '../../sections/ranked-table.ts';
import {
  formatByteRate,
  formatFalsePositiveRate,
  formatHeartbeatInterval,
} from '../../wording/quantities.ts';
import { MAX_LISTED_NAMES } from '../../wording/text.ts';
import { renderResponsiveTable } from '../blocks.ts';
import { type Html, html } from '../markup.ts';
import type { DisplayedScenarioGroup } from './page.ts';

/** @param intervals the groups of the sweep that `group` belongs to, among which one has the user's interval */
export function renderPrice(
  group: DisplayedScenarioGroup,
  intervals: readonly ScenarioGroup[] = [group],
): Html {
  const { winner, rateUnit } = group;
  const winners = decide(group).winners.slice(0, MAX_LISTED_NAMES);
  const current = intervals
    .flatMap(listCurrentSettings)
    .filter(isAtWrittenInterval)
    .slice(0, MAX_LISTED_NAMES);
  const reference = winner && findReference(winner, group);
  const shown = [...winners, ...(reference ? [reference] : []), ...current];
  const rows = shown.filter((row, i) => shown.findIndex((other) => isSame(row, other)) === i);
  const isCurrent = (row: ConfigurationSummary): boolean => current.some((other) => isSame(row, other));
  const isElsewhere = (row: ConfigurationSummary): boolean =>
    getInterval(row) !== group.scenarios[0]!.interval;
  if (rows.length === winners.length || (!winner && !rows.some(isElsewhere))) return html``;

  const table = buildTable<ConfigurationSummary>(
    rows,
    [
      defineTextColumn('configuration', (row) => {
        const interval = rows.some(isElsewhere) ? `, every ${formatHeartbeatInterval(getInterval(row))}` : '';
        return `${row.name}${interval}${isCurrent(row) ? ' (current)' : ''}`;
      }),
      defineNumberColumn('mean detection', ({ mean }) => formatMeasuredSeconds(mean)),
      defineNumberColumn('p99', (row) => formatP99(row) ?? '–'),
      defineNumberColumn('tolerated pause', ({ toleratedPause }) =>
        formatMeasuredSeconds(toleratedPause?.time ?? null),
      ),
      defineNumberColumn(`false positives per ${formatRateUnitName(rateUnit)}`, ({ perHour }) =>
        formatFalsePositiveRate(perHour, rateUnit),
      ),
      defineNumberColumn('traffic', formatTraffic),
    ],
    { markOf: (row) => (winners.includes(row) ? 'winner' : undefined) },
  );
  return html`<div class="price">${renderResponsiveTable(table)}</div>`;
}

function getInterval({ rows }: ConfigurationSummary): number {
  return rows[0]!.scenario.interval;
}

function isSame(a: ConfigurationSummary, b: ConfigurationSummary): boolean {
  return a.label === b.label && getInterval(a) === getInterval(b);
}

function formatTraffic(configuration: ConfigurationSummary): string {
  const price = priceConfiguration(configuration);
  return price ? formatByteRate(price.bytesPerSecond) : '–';
}
