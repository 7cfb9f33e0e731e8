/** Calculates what the heartbeats of a run would cost on the transports that deployments use. */

import type { Traffic } from '../../../base/result/row.ts';
import { computeWireCost, type WireTransport } from '../../../base/wire.ts';
import { getRowExchange } from '../row-pattern.ts';
import type { ConfigurationSummary } from '../summary.ts';

/** Returns the wire bytes per second of the same heartbeats on a transport, from their mean size. */
export function computeWireByteRate({ messages, bytes }: Traffic, transport: WireTransport): number {
  if (messages === 0) return 0;
  return messages * computeWireCost(transport, Math.round(bytes / messages)).bytes;
}

/**
 * Whether all heartbeats stood in for datagrams. `oneshot` opens a connection for each heartbeat so that a
 * TCP proxy can drop or delay it alone, which a deployment would not pay for. Protocols and real systems send
 * their own messages.
 */
export function standsInForDatagrams(configurations: readonly ConfigurationSummary[]): boolean {
  const rows = configurations.flatMap((configuration) => configuration.rows);
  return (
    rows.length > 0 &&
    rows.every(
      ({ row, scenario }) =>
        getRowExchange(scenario, row).transport === 'oneshot' && row.figures.traffic?.per === 'link',
    )
  );
}
