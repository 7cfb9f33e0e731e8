/** Converts what the nodes recorded in the trial of an observer into one observation for each link and life. */
import type { Ms } from '../base/model/cluster.ts';
import type { TrialPlan } from '../base/model/trial-plan.ts';
import { lowerBound, sumBy } from '../base/stats/arrays.ts';
import { OpinionSeparator } from './opinion-separator.ts';
import type { PatternRecorder, PeerEvidence, SentSigns } from './pattern-recorder.ts';
import { dropUnusedIncarnationColumn, SharedColumnAllocator } from './rows.ts';
import type { TimeSpan } from './timeline.ts';
import type { LostHeartbeats, NodeHistory, Observation, OpinionChange, ReceivedHeartbeats } from './trace.ts';

const NOTHING_HEARD: PeerEvidence = { at: [], sentAt: [], seq: [], incarnation: [] };
const NOTHING_SENT: SentSigns = { sentAt: [], seq: [] };

export function buildObserverObservations(
  { links }: TrialPlan,
  nodes: readonly NodeHistory[],
  record: PatternRecorder,
): Observation[] {
  const size = nodes.length;
  const numbers = new Map(nodes.map(({ id }, i) => [id, i]));
  const changes = Map.groupBy(record.opinions, ({ observer, peer }) => observer * size + peer);
  const pairs = links.map((link) => {
    const observer = numbers.get(link.to)!;
    const key = observer * size + numbers.get(link.from)!;
    const heard = record.evidence.get(key) ?? NOTHING_HEARD;
    return { link, observer, key, heard, lost: listLost(record.sentSigns.get(key) ?? NOTHING_SENT, heard) };
  });
  const columns = new SharedColumnAllocator(
    sumBy(pairs, ({ heard }) => heard.at.length),
    sumBy(pairs, ({ lost }) => lost.seq.length),
    nodes.some(({ lives }) => lives.length > 1),
  );
  return pairs.flatMap(({ link, observer, key, heard, lost }) =>
    nodes[observer]!.lives.map(({ incarnation, from, until }): Observation => {
      const isInLife = (at: Ms): boolean => at >= from && at < until;
      return {
        link,
        life: incarnation,
        from,
        until,
        heard: copyHeard(heard, { from, until }, columns),
        lost: copyLost(lost, { from, until }, columns),
        stalls: (record.stalls.get(observer) ?? []).filter((stall) => isInLife(stall.until)),
        opinions: [toOpinionChanges((changes.get(key) ?? []).filter(({ at }) => isInLife(at)))],
      };
    }),
  );
}

/** A peer counts as suspected until it is first trusted, so a suspicion before that is no change. */
function toOpinionChanges(recorded: PatternRecorder['opinions']): OpinionChange[] {
  const separator = new OpinionSeparator();
  return recorded.slice(recorded[0]?.state === 'suspect' ? 1 : 0).map(({ state, at: recordedAt }) => {
    const at = separator.stamp(0, recordedAt);
    return { state, at, exact: at, late: 0 };
  });
}

function listLost(sent: SentSigns, heard: PeerEvidence): SentSigns {
  const arrived = Float64Array.from(heard.sentAt).sort();
  const lost: SentSigns = { sentAt: [], seq: [] };
  let next = 0;
  sent.sentAt.forEach((sentAt, row) => {
    while (arrived[next]! < sentAt) next++;
    if (arrived[next] === sentAt) return;
    lost.sentAt.push(sentAt);
    lost.seq.push(sent.seq[row]!);
  });
  return lost;
}

function copyHeard(rows: PeerEvidence, life: TimeSpan, columns: SharedColumnAllocator): ReceivedHeartbeats {
  const first = lowerBound(rows.at, life.from);
  const end = lowerBound(rows.at, life.until);
  const heard = columns.heard(end - first);
  for (const column of ['at', 'seq', 'sentAt', 'incarnation'] as const)
    heard[column]?.set(rows[column].slice(first, end));
  return dropUnusedIncarnationColumn(heard);
}

function copyLost(rows: SentSigns, life: TimeSpan, columns: SharedColumnAllocator): LostHeartbeats {
  const first = lowerBound(rows.sentAt, life.from);
  const end = lowerBound(rows.sentAt, life.until);
  const lost = columns.lost(end - first);
  for (const column of ['seq', 'sentAt'] as const) lost[column].set(rows[column].slice(first, end));
  return lost;
}
