import type { ArrivalCheck } from '../../harness/base/result/arrivals.ts';
import type { MeasuredFaultEffect, ScenarioResult } from '../../harness/base/result.ts';
import { findMax, findMin } from '../../harness/base/stats/arrays.ts';
import { getTrialNumberInResult } from '../../harness/base/trial-number.ts';
import { formatDurationSpaced } from '../../harness/base/util/format-time.ts';
import { pluralize } from '../../harness/base/util/text.ts';
import { formatThreeDigits } from '../../harness/base/util/units.ts';
import {
  buildTable,
  type ColumnDefinition,
  createTextBlock,
  defineNumberColumn,
  defineTextColumn,
  type ReportBlock,
} from '../model.ts';
import { buildEstimateCell, formatValueWithoutUnit } from '../wording/text.ts';

const ALL_LINKS = 'all links';

/**
 * Builds the tables that compare the requested loss, delay and bandwidth of a scenario's faults with what was
 * delivered, for all links together and for each link that deviates, and the result of the check for early arrivals.
 */
export function buildFaultDeliveryBlocks(scenario: ScenarioResult): ReportBlock[] {
  const { arrivals } = scenario;
  return [
    ...buildEffectTables(scenario),
    ...(arrivals ? [createTextBlock(describeArrivals(arrivals), 'aside')] : []),
  ];
}

function describeArrivals({ checked, early, unchecked, uncheckedFaults, longest }: ArrivalCheck): string {
  const notChecked = [
    ...(unchecked > 0
      ? [`${pluralize(unchecked, 'message')} sent while a fault was starting or ending`]
      : []),
    ...(uncheckedFaults.length > 0 ? [`the effect of ${uncheckedFaults.join(', ')}`] : []),
  ];
  return [
    'Arrival check:',
    checked > 0 && `${early} of ${pluralize(checked, 'delayed message')} arrived too early.`,
    longest &&
      `The longest required delay was at least ${formatDurationSpaced(longest.minDelay!)}, and that message took ${formatDurationSpaced(longest.delay)}.`,
    notChecked.length > 0 && `Not checked: ${notChecked.join('; ')}.`,
  ]
    .filter(Boolean)
    .join(' ');
}

function buildEffectTables(scenario: ScenarioResult): ReportBlock[] {
  const { delivery, deliveriesLeftOut } = scenario;
  if (delivery.length === 0) return [];
  const combined = delivery.filter(({ link }) => link === ALL_LINKS);
  const perLink = delivery.filter(({ link }) => link !== ALL_LINKS);
  const hasSeveralTrials = delivery.some(
    ({ trialIndex }) => getTrialNumberInResult(scenario, trialIndex) > 1,
  );
  // Bandwidth is limited per link, so the row for all links shows the range of their rates.
  const getRates = (entry: MeasuredFaultEffect) => {
    const links = delivery.filter(
      ({ phase, trialIndex }) => phase === entry.phase && trialIndex === entry.trialIndex,
    );
    return (entry.link === ALL_LINKS ? links : [entry])
      .map(({ rate }) => rate)
      .filter((rate) => rate !== null);
  };
  const columns: readonly ColumnDefinition<MeasuredFaultEffect>[] = [
    defineTextColumn('phase', ({ phase }) => phase),
    {
      ...defineNumberColumn('trial', ({ trialIndex }) =>
        hasSeveralTrials ? String(getTrialNumberInResult(scenario, trialIndex)) : '',
      ),
      minor: true,
    },
    { ...defineTextColumn('link', ({ link }) => (link === ALL_LINKS ? '' : link)), minor: true },
    { ...defineNumberColumn('heartbeats sent', ({ sent }) => String(sent)), minor: true },
    defineNumberColumn('loss requested', (entry) =>
      isLossy(entry) ? formatValueWithoutUnit(entry.requestedLoss, 'share') : '–',
    ),
    {
      ...defineNumberColumn('loss delivered', (entry) =>
        isLossy(entry) ? buildEstimateCell(entry.loss, 'share') : '–',
      ),
      small: '95% CI',
    },
    defineNumberColumn('delay requested, ms', ({ requestedDelay }) =>
      formatValueWithoutUnit(requestedDelay, 'ms'),
    ),
    defineNumberColumn('p50 delay delivered, ms', ({ requestedDelay, delay }) =>
      requestedDelay === null ? '–' : buildEstimateCell(delay, 'ms'),
    ),
    defineNumberColumn('rate requested, kB/s', (entry) => String(getRates(entry)[0]?.requested ?? '–')),
    defineNumberColumn('rate delivered, kB/s', (entry) => {
      const rates = getRates(entry).map(({ delivered }) => delivered);
      return rates.length === 0
        ? '–'
        : [...new Set([findMin(rates), findMax(rates)].map(formatThreeDigits))].join(' – ');
    }),
    defineNumberColumn(
      'held, then delivered',
      ({ held }) => (held ? `${held.delivered} of ${held.sent}` : '–'),
      'Heartbeats that were queued during a partition and delivered when it healed.',
    ),
    defineNumberColumn(
      'last arrival, ms',
      ({ held }) => formatValueWithoutUnit(held?.burst, 'ms'),
      'Time from the end of the partition until the last queued heartbeat arrived.',
    ),
    defineTextColumn('verdict', ({ missed }) =>
      missed.length > 0 ? { text: missed.join('; '), verdict: 'invalid' } : 'as requested',
    ),
  ];
  const deviating = perLink.filter(({ missed }) => missed.length > 0);
  return [
    buildTable(combined.length > 0 ? combined : perLink, columns, { title: 'Fault delivery' }),
    ...(deliveriesLeftOut > 0
      ? [createTextBlock(`Not shown: ${deliveriesLeftOut} more in later trials, all delivered as requested.`)]
      : []),
    ...(combined.length > 0 && deviating.length > 0
      ? [
          {
            kind: 'details' as const,
            summary: 'Links that deviate',
            blocks: [buildTable(deviating, columns)],
          },
        ]
      : []),
  ];
}

function isLossy({ requestedLoss, loss }: MeasuredFaultEffect): boolean {
  return requestedLoss > 0 || loss.value !== 0;
}
