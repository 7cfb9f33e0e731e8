/** Reads which nodes of a cluster are the store that hands out its lease or lock. */
import type { NodeId } from '../../../../base/model/cluster.ts';
import type { RealSystemDefinition } from './define.ts';

/** With fewer, `single-owner` cannot fail. */
const MIN_CANDIDATES = 2;

/** Returns the names of the stores, in the order of the nodes. Empty if the definition names none. */
export function listStores({ store, members }: RealSystemDefinition): NodeId[] {
  const named = [store ?? []].flat();
  return listNodeNames(members).filter((name) => named.includes(name));
}

/** Throws unless `run.store` is absent, or names some of the nodes of a cluster that declares `leads`. */
export function assertValidStores(run: RealSystemDefinition): void {
  if (run.store === undefined) return;
  const named: readonly unknown[] = [run.store].flat();
  if (named.length === 0 || !named.every((name) => typeof name === 'string'))
    throw new TypeError("run.store must be the name of a node, such as 'n1', or a list of such names");
  const nodes = listNodeNames(run.members);
  const unknown = named.find((name) => !nodes.includes(name));
  if (unknown !== undefined)
    throw new TypeError(
      `run.store names the unknown node "${unknown}": the nodes are n1 to n${run.members}, and run.members counts the store`,
    );
  const minMembers = listStores(run).length + MIN_CANDIDATES;
  if (nodes.length < minMembers)
    throw new TypeError(
      `run.store leaves fewer than two nodes to compete for the lease: raise run.members, which counts the store, to at least ${minMembers}`,
    );
  if (!run.leads?.length)
    throw new TypeError(
      'run.store needs run.leads: add the patterns for the line that a node logs when it gets the lease, such as leads: [/acquired/]',
    );
}

function listNodeNames(members: number): NodeId[] {
  return Array.from({ length: members }, (_, i) => `n${i + 1}`);
}
