import type { FaultDelivery, ScenarioResult } from '../../harness/base/result.ts';
import { greatest, least } from '../../harness/base/stats/arrays.ts';
import { round } from '../../harness/base/util/units.ts';
import { type Block, type ColumnOf, figures, tableOf, text, words } from '../model.ts';
import { estimateCell, showValue } from '../text.ts';

const ALL = 'all links';

/** Requested and delivered loss, delay and rate of the faults in a scenario: for all links together, and for each. */
export function deliveryBlocks({ delivery, deliveriesLeftOut }: ScenarioResult): Block[] {
  if (delivery.length === 0) return [];
  const together = delivery.filter(({ link }) => link === ALL);
  const each = delivery.filter(({ link }) => link !== ALL);
  const several = delivery.some(({ trialIndex }) => trialIndex > 0);
  // links share no rate, so all links together have a range
  const ratesOf = (one: FaultDelivery) => {
    const links = delivery.filter(
      ({ phase, trialIndex }) => phase === one.phase && trialIndex === one.trialIndex,
    );
    return (one.link === ALL ? links : [one]).map(({ rate }) => rate).filter((rate) => rate !== null);
  };
  const columns: readonly ColumnOf<FaultDelivery>[] = [
    words('phase', ({ phase }) => phase),
    { ...figures('trial', ({ trialIndex }) => (several ? String(trialIndex + 1) : '')), minor: true },
    { ...words('link', ({ link }) => (link === ALL ? '' : link)), minor: true },
    { ...figures('heartbeats sent', ({ sent }) => String(sent)), minor: true },
    figures('loss requested', (one) => (isLossy(one) ? showValue(one.requestedLoss, 'share') : '–')),
    {
      ...figures('loss delivered', (one) => (isLossy(one) ? estimateCell(one.loss, 'share') : '–')),
      small: '95% CI',
    },
    figures('delay requested, ms', ({ requestedDelay }) => showValue(requestedDelay, 'ms')),
    figures('p50 delay delivered, ms', ({ requestedDelay, delay }) =>
      requestedDelay === null ? '–' : estimateCell(delay, 'ms'),
    ),
    figures('rate requested, kB/s', (one) => String(ratesOf(one)[0]?.requested ?? '–')),
    figures('rate delivered, kB/s', (one) => {
      const rates = ratesOf(one).map(({ delivered }) => delivered);
      return rates.length === 0 ? '–' : [...new Set([least(rates), greatest(rates)].map(round))].join(' – ');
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
    tableOf(together.length > 0 ? together : each, columns, { title: 'Fault delivery' }),
    ...(deliveriesLeftOut > 0
      ? [text(`Not shown: ${deliveriesLeftOut} more in later trials, all delivered as requested.`)]
      : []),
    ...(together.length > 0
      ? [{ kind: 'details' as const, summary: 'Fault delivery by link', blocks: [tableOf(each, columns)] }]
      : []),
  ];
}

function isLossy({ requestedLoss, loss }: FaultDelivery): boolean {
  return requestedLoss > 0 || loss.value !== 0;
}
