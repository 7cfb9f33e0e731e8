import * as z from 'zod';
import type { PartitionMode } from '../../base/model/fault.ts';
import { applyThroughoutFault, defineFault, type FaultContext } from './define.ts';

/** The schema of the `kind` parameter, which distinguishes faults that are all commonly called a partition. */
export const partitionKindParam = z
  .enum(['auto', 'drop', 'retransmit', 'hold', 'refuse'])
  .default('auto')
  .describe(
    '`drop` discards heartbeats silently. With `retransmit`, TCP delivers them once its backoff allows. `hold` delivers them in a burst at the heal. `refuse` closes connections and refuses new ones. `auto` is `retransmit` on the transport `stream`, and otherwise `drop`. On a program’s connection through Toxiproxy, `drop` acts like `hold`.',
  );

/** Replaces the kind `auto` with the kind of partition that it stands for on a transport. */
export function resolvePartitionKind(
  kind: PartitionMode | 'auto',
  { transport }: Pick<FaultContext, 'transport'>,
): PartitionMode {
  if (kind !== 'auto') return kind;
  return transport === 'stream' ? 'retransmit' : 'drop';
}

export default defineFault({
  name: 'partition',
  description: 'blocks a link, as with a failed switch, a firewall rule or a lost route',
  target: 'link',
  together: true,
  params: { kind: partitionKindParam },
  effects: ({ kind }, context) =>
    applyThroughoutFault(context, {
      kind: 'impairment',
      links: context.links,
      impairment: { cut: resolvePartitionKind(kind, context) },
    }),
});
