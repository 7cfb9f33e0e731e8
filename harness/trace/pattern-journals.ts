/** Reads the journals of live nodes that run a protocol. */

import type { Ms } from '../base/model/cluster.ts';
import type { TrialPlan } from '../base/model/trial-plan.ts';
import { isInVirtualTime } from '../base/subject.ts';
import { JOURNAL_OPINION_STATES, type JournalReader, RECORD_KIND } from './journal.ts';
import { MessageLog } from './message-log.ts';
import { OpinionSeparator } from './opinion-separator.ts';
import { PatternRecorder } from './pattern-recorder.ts';
import type { RecordedTrial } from './trace.ts';

/** The journal of one incarnation of a node, with the node's index in the plan. */
export interface NodeJournal {
  readonly node: number;
  readonly journal: JournalReader;
}

/**
 * Replays the journals of all nodes into a `PatternRecorder`.
 * @param journals in chronological order for each node
 * @param end the end of the trial; nodes run slightly longer, and their later records are ignored
 */
export function readPatternJournals(
  journals: readonly NodeJournal[],
  plan: TrialPlan,
  end: Ms,
): {
  readonly record: PatternRecorder;
  readonly watches: (node: number, peer: number) => boolean;
  /** The messages on each link. Undefined if the nodes did not record which messages arrived. */
  readonly messages: RecordedTrial['messages'];
} {
  const nodes = plan.nodes.map(({ id }) => id);
  const size = nodes.length;
  const record = new PatternRecorder(plan);
  const watched = new Set<number>();
  const log = new MessageLog(size);
  const arrivals: (() => void)[] = [];
  const separator = isInVirtualTime(plan.pattern) && new OpinionSeparator();
  let isLogged = false;
  for (const { node, journal } of journals) {
    const names = journal.names();
    for (let i = 0; i < journal.length; i++) {
      const at = journal.at(i);
      const peer = journal.peer(i);
      if (at > end) continue;
      switch (journal.kind(i)) {
        case RECORD_KIND.began:
          isLogged ||= journal.flag(i) === 1;
          break;
        case RECORD_KIND.watches:
          watched.add(node * size + peer);
          break;
        case RECORD_KIND.thinks: {
          const changedAt = separator ? separator.stamp(node * size + peer, at) : at;
          record.recordOpinion(changedAt, node, peer, JOURNAL_OPINION_STATES[journal.flag(i)]!);
          break;
        }
        case RECORD_KIND.heard:
          record.heard(node, peer, at, journal.other(i), journal.seq(i), journal.incarnation(i));
          break;
        case RECORD_KIND.signSent:
          record.recordSentSign(journal.size(i), peer, at, journal.seq(i));
          break;
        case RECORD_KIND.sent:
          record.sent(at, names.get(journal.flag(i))!, journal.size(i));
          record.undeclaredBytes += journal.other(i);
          log.sent(node, peer, journal.incarnation(i), at);
          break;
        case RECORD_KIND.arrived: {
          const incarnation = journal.incarnation(i);
          const messageNumber = journal.seq(i);
          // Defer the arrival, because the sender's journal may not have been read yet.
          arrivals.push(() => log.arrived(peer, node, incarnation, messageNumber, at));
          break;
        }
        case RECORD_KIND.opened:
          record.connected({ from: nodes[node]!, to: nodes[peer]! }, at);
          break;
        case RECORD_KIND.froze:
          record.recordStall(node, { from: journal.other(i), until: at });
      }
    }
  }
  for (const arrive of arrivals) arrive();
  return {
    record,
    watches: (node, peer) => watched.has(node * size + peer),
    messages: isLogged ? log.messages(nodes) : undefined,
  };
}
