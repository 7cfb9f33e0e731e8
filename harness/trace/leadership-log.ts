/** Reads from the journals of a cluster's nodes what they logged about leadership. */
import type { NodeId } from '../base/model.ts';
import { type JournalReader, RECORD_KIND } from './journal.ts';
import type { LeadershipEvent, LeadershipLog } from './trace.ts';

/** The bits in the flag of an `elects` record. */
export const LEADERSHIP_FLAGS = { logsStepDowns: 1, coversShutdowns: 2 } as const;

/**
 * Returns undefined if the cluster's definition has no `leads`.
 * @param journals each with the index of its node in `nodes`
 */
export function readLeadershipLog(
  journals: readonly { readonly node: number; readonly journal: JournalReader }[],
  nodes: readonly NodeId[],
): LeadershipLog | undefined {
  const [flag] = journals.flatMap(({ journal }) =>
    Array.from(journal.indexesOf(RECORD_KIND.elects), (i) => journal.flag(i)),
  );
  if (flag === undefined) return undefined;

  const numbered: { seq: number; event: LeadershipEvent }[] = [];
  for (const { node: index, journal } of journals) {
    const node = nodes[index]!;
    for (const i of journal.indexesOf(RECORD_KIND.announced)) {
      const leader = nodes[journal.peer(i)]!;
      numbered.push({ seq: journal.seq(i), event: { kind: 'announced', at: journal.at(i), node, leader } });
    }
    for (const i of journal.indexesOf(RECORD_KIND.steppedDown))
      numbered.push({ seq: journal.seq(i), event: { kind: 'stepped-down', at: journal.at(i), node } });
  }
  return {
    stepDowns: flag & LEADERSHIP_FLAGS.logsStepDowns ? 'logged' : 'unknown',
    ...((flag & LEADERSHIP_FLAGS.coversShutdowns) !== 0 && { coversShutdowns: true }),
    events: numbered.sort((a, b) => a.seq - b.seq).map(({ event }) => event),
  };
}
