/** The parts of the ranked table that put a calculated rate beside its count and its conditions. */
import { unique } from '../../harness/base/stats/arrays.ts';
import type { Estimate } from '../../harness/base/stats/intervals.ts';
import { formatMeasuredSeconds } from '../../harness/base/util/format-time.ts';
import { formatCalculatedRate } from '../../harness/base/util/rate.ts';
import { HOUR } from '../../harness/base/util/units.ts';
import { poolFalsePositiveRates } from '../../harness/judge/scoring/aggregation/pooled-rate.ts';
import { formatMaxLoss, toCalculatedEstimate } from '../../harness/judge/scoring/calculation/verdicts.ts';
import type { ConfigurationSummary } from '../../harness/judge/scoring/totals/summary.ts';
import { findPassWithLeastReserve } from '../findings/calculation.ts';
import { type ColumnDefinition, defineNumberColumn, type ReportLength } from '../model.ts';
import { formatRoundedNumber } from '../wording/quantities.ts';

/** The smallest expected count of false positives that is printed. Anything less is shown as 0. */
const MIN_SHOWN_EXPECTED_COUNT = 0.01;

export function defineCalculatedColumns(length: ReportLength): ColumnDefinition<ConfigurationSummary>[] {
  return [
    defineNumberColumn(
      'calculated rate',
      (configuration) => {
        // Beyond its reach, a calculation gives the rate of a much shorter timeout.
        const isBeyondReach = configuration.rows.some(({ row }) => row.calculated?.beyond);
        const rate =
          configuration.perHour.isCalculated || isBeyondReach
            ? undefined
            : poolCalculatedRates(configuration);
        return rate ? formatCalculatedRate(rate, configuration.rateUnit) : '–';
      },
      'The calculated false positives, in the unit of the counted ones. This figure does not decide the budget.',
    ),
    // A screen states the conditions of its best row in a sentence.
    {
      ...definePassConditionColumn<ConfigurationSummary>((configuration) => configuration),
      minor: length === 'brief',
    },
  ];
}

/** Defines the column that says up to which loss and outage a calculated rate meets its limit. */
export function definePassConditionColumn<Item>(
  findConfiguration: (item: Item) => ConfigurationSummary | undefined,
): ColumnDefinition<Item> {
  return defineNumberColumn(
    'holds up to loss,\u00a0outage',
    (item) => {
      const configuration = findConfiguration(item);
      const weakest = configuration && findPassWithLeastReserve(configuration);
      if (!weakest) return '–';
      return `${formatMaxLoss(weakest.pass.maxLoss)}, ${formatMeasuredSeconds(weakest.toleratedOutage)}`;
    },
    'The highest loss at which the calculated rate is within its limit, and the longest outage of a link that causes no false positive.',
  );
}

/** Formats the counted false positives, followed by those that a calculation expects, as in `3 (4.5)`. */
export function formatCountWithExpected(configuration: ConfigurationSummary): string {
  const count = configuration.falsePositives.toLocaleString('en');
  const expected = formatExpectedCount(configuration);
  return expected === undefined ? count : `${count} (${expected})`;
}

/** Formats the expected count or its range. Undefined without a calculation, or if it is only an upper bound. */
export function formatExpectedCount(configuration: ConfigurationSummary): string | undefined {
  const rate = poolCalculatedRates(configuration);
  if (!rate) return undefined;
  const low = (rate.low! * configuration.observedTime) / HOUR;
  const high = (rate.high! * configuration.observedTime) / HOUR;
  if (high < MIN_SHOWN_EXPECTED_COUNT) return '0';
  if (low < MIN_SHOWN_EXPECTED_COUNT) return undefined;
  return unique([low, high].map((count) => formatRoundedNumber(count))).join('–');
}

/** Returns the calculated rate over all scenarios of a configuration, or undefined if one of them has none. */
function poolCalculatedRates({ rows }: ConfigurationSummary): Estimate | undefined {
  if (!rows.every(({ row }) => row.calculated)) return undefined;
  return poolFalsePositiveRates(
    rows.map(({ row }) => ({ ...row.figures, perHour: toCalculatedEstimate(row.calculated!) })),
  );
}
