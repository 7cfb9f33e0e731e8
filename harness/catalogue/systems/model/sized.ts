/** A model that depends on the size of its cluster has a variant for every size, such as `nomad:200-nodes`. */
import type { System } from './define.ts';

export function splitSizedName(name: string): { readonly base: string; readonly nodes: number } | undefined {
  const [, base, nodes] = /^(.+):(\d+)-nodes$/.exec(name) ?? [];
  return base === undefined ? undefined : { base, nodes: Number(nodes) };
}

/** Returns why a system has no variant of this size. */
export function findSizeProblem({ defaultNodes, maxPeers }: System, nodes: number): string | undefined {
  if (nodes < 2) return 'a cluster has at least 2 nodes';
  if (maxPeers !== undefined && nodes > maxPeers + 1) return `the model covers at most ${maxPeers + 1} nodes`;
  return defaultNodes === undefined
    ? 'the model does not depend on its size, so leave the size out'
    : undefined;
}

/** Returns the model of a cluster of this size, also in a run that simulates fewer of its nodes. */
export function fixClusterSize(system: System, nodes: number): System {
  // A real cluster has a size of its own.
  const { run: _, ...modelled } = system;
  return { ...modelled, defaultNodes: nodes, model: (values) => system.model(values, { nodes }) };
}
