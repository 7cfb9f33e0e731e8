/**
 * Prices traffic for every report and comparison. `oneshot` opens a connection for each message so that a TCP
 * proxy can drop or delay it alone. A deployment would send a datagram, so that is what it costs.
 */

import type { Traffic } from '../../../base/result/row.ts';
import type { ScenarioResult } from '../../../base/result.ts';
import { unique } from '../../../base/stats/arrays.ts';
import { computeWireCost, type WireTransport } from '../../../base/wire.ts';
import { poolTraffic } from '../totals/figures.ts';
import { getRowExchange } from '../totals/row-pattern.ts';
import type { ConfigurationSummary, RowInScenario } from '../totals/summary.ts';

/** What a price counts: the packets of a transport, or the `measured` packets of a real system. */
export type PriceBasis = WireTransport | 'measured';

export interface TrafficPrice {
  /** Bytes per second, with the headers of IP and of the transport. */
  readonly bytesPerSecond: number;
  /** A mean over scenarios can have several bases. */
  readonly bases: readonly PriceBasis[];
}

type TrafficRates = Pick<Traffic, 'messages' | 'bytes' | 'wireBytes'>;

/** Returns the wire bytes per second of the same messages on a transport, from their mean size. */
export function computeWireByteRate({ messages, bytes }: TrafficRates, transport: WireTransport): number {
  if (messages === 0) return 0;
  return messages * computeWireCost(transport, Math.round(bytes / messages)).bytes;
}

/** A threshold on `wire_bytes_sent` judges the run's own transport, so the price has to be that figure. */
export function hasWireByteLimit({ checks }: Pick<ScenarioResult, 'checks'>): boolean {
  return checks.some(({ metric }) => metric === 'wire_bytes_sent');
}

/** Prices the messages of detectors, models or a protocol. */
export function priceMessages(
  traffic: TrafficRates,
  transport: ScenarioResult['transport'],
  isLimited: boolean,
): TrafficPrice {
  const { wireBytes } = traffic;
  if (transport === 'stream') return { bytesPerSecond: wireBytes, bases: ['stream'] };
  if (!isLimited) return { bytesPerSecond: computeWireByteRate(traffic, 'datagram'), bases: ['datagram'] };
  // The metric of a model already counts datagrams, which cost less than any TCP segment.
  const countsDatagrams = wireBytes < computeWireByteRate(traffic, 'stream');
  return { bytesPerSecond: wireBytes, bases: [countsDatagrams ? 'datagram' : 'oneshot'] };
}

/** Returns the price of `figures.traffic`, which is per link or per node. */
export function priceRow({ row, scenario }: RowInScenario): TrafficPrice | undefined {
  const { traffic } = row.figures;
  if (!traffic) return undefined;
  if (scenario.cluster === 'real') return { bytesPerSecond: traffic.wireBytes, bases: ['measured'] };
  return priceMessages(traffic, getRowExchange(scenario, row).transport, hasWireByteLimit(scenario));
}

/** Returns the price of a row for each sending node, which can have several links. */
export function priceRowPerNode(scored: RowInScenario): TrafficPrice | undefined {
  const price = priceRow(scored);
  const perNode = scored.row.metrics['wire_bytes_sent']?.value;
  if (!price || !perNode) return undefined;
  const links = perNode / scored.row.figures.traffic!.wireBytes;
  return { ...price, bytesPerSecond: links * price.bytesPerSecond };
}

/** Returns the price of a configuration's `traffic`, which is a mean over its scenarios. */
export function priceConfiguration({
  rows,
  traffic,
}: Pick<ConfigurationSummary, 'rows' | 'traffic'>): TrafficPrice | undefined {
  if (!traffic) return undefined;
  if (rows.some(({ scenario }) => scenario.cluster === 'real'))
    return { bytesPerSecond: traffic.wireBytes, bases: ['measured'] };
  const priced = rows.flatMap((scored) => {
    const price = priceRow(scored);
    return price
      ? { price, traffic: { ...scored.row.figures.traffic!, wireBytes: price.bytesPerSecond } }
      : [];
  });
  const mean = poolTraffic(priced.map((part) => part.traffic));
  return (
    mean && { bytesPerSecond: mean.wireBytes, bases: unique(priced.flatMap(({ price }) => price.bases)) }
  );
}
