/** Reads the pings and replies in the journals of live nodes. */

import { linkName, type Ms } from '../base/model/cluster.ts';
import type { TrialPlan } from '../base/model/trial-plan.ts';
import { findMin } from '../base/stats/arrays.ts';
import { RECORD_KIND, ROUND_TRIP_FLAG } from './journal.ts';
import { MessageLog } from './message-log.ts';
import type { NodeJournal } from './pattern-journals.ts';
import { PingDelayRecorder, type PingDelays } from './ping-delays.ts';
import type { LinkMessages, NodeHistory, Observation, RecordedTrial } from './trace.ts';

/** A heartbeat that was sent, or a ping that asked for one. `incarnation` is that of the peer. */
export interface SentHeartbeatRow {
  readonly seq: number;
  readonly sentAt: Ms;
  readonly incarnation: number;
}

interface Reply {
  readonly seq: number;
  readonly sentAt: Ms;
}

interface RoundTripRecord {
  /** The pings that were sent while their peer was up, by the name of the monitored link. */
  readonly pings: ReadonlyMap<string, readonly SentHeartbeatRow[]>;
  /** The replies, by the name of the monitored link. */
  readonly replies: ReadonlyMap<string, readonly Reply[]>;
  readonly messages: readonly LinkMessages[];
  readonly traffic: RecordedTrial['traffic'];
}

/**
 * @param journals in chronological order for each node
 * @param end the end of the trial; nodes run slightly longer, and their later records are ignored
 */
export function readRoundTripJournals(
  journals: readonly NodeJournal[],
  { links, scenario }: TrialPlan,
  nodes: readonly NodeHistory[],
  end: Ms,
): RoundTripRecord {
  const log = new MessageLog(nodes.length);
  const pings = new Map(links.map((link) => [linkName(link), [] as SentHeartbeatRow[]]));
  const replies = new Map(links.map((link) => [linkName(link), [] as Reply[]]));
  const counts = { ping: 0, reply: 0 };
  for (const { node, journal } of journals) {
    for (const i of journal.indexesOf(RECORD_KIND.sent)) {
      const sentAt = journal.at(i);
      if (sentAt > end) continue;
      log.sent(node, journal.peer(i), journal.incarnation(i), sentAt);
      if (journal.flag(i) === ROUND_TRIP_FLAG.reply) {
        counts.reply++;
        const name = linkName({ from: nodes[node]!.id, to: nodes[journal.peer(i)]!.id });
        replies.get(name)!.push({ seq: journal.seq(i), sentAt });
        continue;
      }
      const peer = nodes[journal.peer(i)]!;
      const life = peer.lives.find(({ from, until }) => from <= sentAt && sentAt <= until);
      if (!life) continue;
      counts.ping++;
      const name = linkName({ from: peer.id, to: nodes[node]!.id });
      pings.get(name)!.push({ seq: journal.seq(i), sentAt, incarnation: life.incarnation });
    }
  }
  for (const { node, journal } of journals) {
    for (const i of journal.indexesOf(RECORD_KIND.arrived))
      if (journal.at(i) <= end)
        log.arrived(journal.peer(i), node, journal.incarnation(i), journal.seq(i), journal.at(i));
  }
  const { bytes } = scenario.heartbeat;
  return {
    pings,
    replies,
    messages: log.messages(nodes.map(({ id }) => id)),
    traffic: {
      ping: { messages: counts.ping, bytes: counts.ping * bytes },
      reply: { messages: counts.reply, bytes: counts.reply * bytes },
    },
  };
}

/** @param replies those of the observation's link, which may repeat a sequence number after a restart */
export function measurePingDelays({ heard, from }: Observation, replies: readonly Reply[]): PingDelays {
  const answers = Map.groupBy(
    replies.filter(({ sentAt }) => sentAt >= from),
    ({ seq }) => seq,
  );
  const delays = new PingDelayRecorder(heard.seq.length > 0 ? findMin([...heard.seq]) : 0);
  for (const [row, seq] of heard.seq.entries()) {
    const answeredAt = answers.get(seq)?.[0]?.sentAt;
    if (answeredAt !== undefined) delays.add(seq, Math.max(0, answeredAt - heard.sentAt[row]!));
  }
  return delays.finish();
}
