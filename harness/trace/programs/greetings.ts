/** Reads from the journals of a cluster which peers its nodes logged as up, at first and after a restart. */
import type { Ms, NodeId } from '../../base/model/cluster.ts';
import { RECORD_KIND } from '../journal.ts';
import type { NodeJournal } from '../pattern-journals.ts';
import type { ForgottenPeer, Greetings } from '../trace.ts';

interface FirstOpinion {
  readonly node: number;
  readonly peer: number;
  readonly at: Ms;
  readonly isGreeting: boolean;
}

/** Returns undefined if no node has greeted a peer. */
export function readGreetings(
  journals: readonly NodeJournal[],
  nodes: readonly NodeId[],
  faultTimes: readonly Ms[],
): Greetings | undefined {
  const opinions = journals.flatMap(readFirstOpinions);
  if (!opinions.some(({ isGreeting }) => isGreeting)) return undefined;
  const initial = opinions.filter(({ at }) => faultTimes.every((faultAt) => at <= faultAt));
  const restarts = journals.flatMap(({ node, journal }) =>
    Array.from(journal.indexesOf(RECORD_KIND.restarted), (i) => ({
      node,
      restartedAt: journal.at(i),
      hadFiles: journal.flag(i) === 1,
      mentioned: new Set(readFirstOpinions({ node, journal }).map(({ peer }) => peer)),
    })),
  );
  restarts.sort((a, b) => a.restartedAt - b.restartedAt);
  const lastRestarts = new Map(restarts.map((restart) => [restart.node, restart]));
  const forgotten = initial.flatMap(({ node, peer, isGreeting }): ForgottenPeer[] => {
    const restart = lastRestarts.get(node);
    if (!isGreeting || !restart || restart.mentioned.has(peer)) return [];
    const { restartedAt, hadFiles } = restart;
    return [{ node: nodes[node]!, peer: nodes[peer]!, restartedAt, hadFiles }];
  });
  const { size } = new Set(initial.flatMap(({ node, peer }) => [node, peer]));
  return { wasFullMesh: initial.length === size * (size - 1), forgotten };
}

function readFirstOpinions({ node, journal }: NodeJournal): FirstOpinion[] {
  return Array.from(journal.indexesOf(RECORD_KIND.reported), (i) => ({
    node,
    peer: journal.peer(i),
    at: journal.at(i),
    isGreeting: journal.flag(i) === 1,
  }));
}
