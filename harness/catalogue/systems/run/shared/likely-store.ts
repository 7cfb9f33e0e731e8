/** Recognises a node that looks like the store of a lease, in a definition that names no store. */
import type { NodeId } from '../../../../base/model/cluster.ts';
import type { NodeProcessSpec } from './define.ts';

const SCRIPT = /\.(?:[cm]?[jt]s|py|rb|php|sh|jar)$/;

/**
 * Returns the only node that runs none of the programs which all other nodes share.
 * @param processes those of each node, in the order of the nodes
 */
export function findLikelyStore(processes: readonly (readonly NodeProcessSpec[])[]): NodeId | undefined {
  if (processes.length < 3) return undefined;
  const programs = processes.map((own) => own.map(identifyProgram));
  const index = programs.findIndex((own, i) => {
    const others = programs.toSpliced(i, 1);
    const areAlike = new Set(others.map((other) => other.join())).size === 1;
    return areAlike && !own.some((program) => others[0]!.includes(program));
  });
  return index === -1 ? undefined : `n${index + 1}`;
}

/** Ignores all arguments but the script, because equal nodes differ in their names, peers and flags. */
function identifyProgram({ command: [program, ...words] }: NodeProcessSpec): string {
  return [program, words.find((word) => SCRIPT.test(word))].join(' ');
}
