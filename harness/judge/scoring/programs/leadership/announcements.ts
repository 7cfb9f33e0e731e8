/** Reduces the lines that name a leader to those that say something new. */
import type { Ms, NodeId } from '../../../../base/model/cluster.ts';
import type { LeadershipEvent, LeadershipLog, RecordedTrial } from '../../../../trace/trace.ts';
import { findNextCrash } from './terms.ts';

export type Announcement = Extract<LeadershipEvent, { kind: 'announced' }>;

interface Announcements {
  /** In order, without those that repeat what their node still says. */
  readonly changes: readonly Announcement[];
  /** The changes that still stand when the trial ends. */
  readonly standing: readonly Announcement[];
}

export function listAnnouncements(trial: RecordedTrial, { events }: LeadershipLog): Announcements {
  const survives = ({ node, at }: Announcement, until: Ms): boolean => findNextCrash(trial, node, at) > until;
  const changes: Announcement[] = [];
  const latest = new Map<NodeId, Announcement>();
  for (const event of events.filter(({ at }) => at <= trial.end.end)) {
    if (event.kind === 'stepped-down') {
      latest.delete(event.node);
      continue;
    }
    const previous = latest.get(event.node);
    const isSame = previous?.leader === event.leader && (event.term ?? previous.term) === previous.term;
    if (isSame && survives(previous, event.at)) continue;
    latest.set(event.node, event);
    changes.push(event);
  }
  return { changes, standing: [...latest.values()].filter((event) => survives(event, trial.end.end)) };
}

export function isOwnClaim({ node, leader }: Announcement): boolean {
  return node === leader;
}
