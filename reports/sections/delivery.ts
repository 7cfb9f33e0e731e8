import type { MeasuredFaultEffect, ScenarioResult } from '../../harness/base/result.ts';
import { findMax, findMin } from '../../harness/base/stats/arrays.ts';
import { formatThreeDigits } from '../../harness/base/util/units.ts';
import { type Block, type ColumnOf, figures, tableOf, text, words } from '../model.ts';
import { estimateCell, showValue } from '../text.ts';

const ALL_LINKS = 'all links';

/**
 * Builds the tables that compare the requested loss, delay and bandwidth of a scenario's faults with what was
 * delivered, for all links together and for each link.
 */
export function buildFaultDeliveryBlocks({ delivery, deliveriesLeftOut }: ScenarioResult): Block[] {
  if (delivery.length === 0) return [];
  const combined = delivery.filter(({ link }) => link === ALL_LINKS);
  const perLink = delivery.filter(({ link }) => link !== ALL_LINKS);
  const hasSeveralTrials = delivery.some(({ trialIndex }) => trialIndex > 0);
  // Bandwidth is limited per link, so the row for all links shows the range of their rates.
  const getRates = (entry: MeasuredFaultEffect) => {
    const links = delivery.filter(
      ({ phase, trialIndex }) => phase === entry.phase && trialIndex === entry.trialIndex,
    );
    return (entry.link === ALL_LINKS ? links : [entry])
      .map(({ rate }) => rate)
      .filter((rate) => rate !== null);
  };
  const columns: readonly ColumnOf<MeasuredFaultEffect>[] = [
    words('phase', ({ phase }) => phase),
    {
      ...figures('trial', ({ trialIndex }) => (hasSeveralTrials ? String(trialIndex + 1) : '')),
      minor: true,
    },
    { ...words('link', ({ link }) => (link === ALL_LINKS ? '' : link)), minor: true },
    { ...figures('heartbeats sent', ({ sent }) => String(sent)), minor: true },
    figures('loss requested', (entry) => (isLossy(entry) ? showValue(entry.requestedLoss, 'share') : '–')),
    {
      ...figures('loss delivered', (entry) => (isLossy(entry) ? estimateCell(entry.loss, 'share') : '–')),
      small: '95% CI',
    },
    figures('delay requested, ms', ({ requestedDelay }) => showValue(requestedDelay, 'ms')),
    figures('p50 delay delivered, ms', ({ requestedDelay, delay }) =>
      requestedDelay === null ? '–' : estimateCell(delay, 'ms'),
    ),
    figures('rate requested, kB/s', (entry) => String(getRates(entry)[0]?.requested ?? '–')),
    figures('rate delivered, kB/s', (entry) => {
      const rates = getRates(entry).map(({ delivered }) => delivered);
      return rates.length === 0
        ? '–'
        : [...new Set([findMin(rates), findMax(rates)].map(formatThreeDigits))].join(' – ');
    }),
    figures(
      'held, then delivered',
      ({ held }) => (held ? `${held.delivered} of ${held.sent}` : '–'),
      'Heartbeats that were queued during a partition and delivered when it healed.',
    ),
    figures(
      'last arrival, ms',
      ({ held }) => showValue(held?.burst, 'ms'),
      'Time from the end of the partition until the last queued heartbeat arrived.',
    ),
    words('verdict', ({ missed }) =>
      missed.length > 0 ? { text: missed.join('; '), verdict: 'invalid' } : 'as requested',
    ),
  ];
  return [
    tableOf(combined.length > 0 ? combined : perLink, columns, { title: 'Fault delivery' }),
    ...(deliveriesLeftOut > 0
      ? [text(`Not shown: ${deliveriesLeftOut} more in later trials, all delivered as requested.`)]
      : []),
    ...(combined.length > 0
      ? [{ kind: 'details' as const, summary: 'Fault delivery by link', blocks: [tableOf(perLink, columns)] }]
      : []),
  ];
}

function isLossy({ requestedLoss, loss }: MeasuredFaultEffect): boolean {
  return requestedLoss > 0 || loss.value !== 0;
}
