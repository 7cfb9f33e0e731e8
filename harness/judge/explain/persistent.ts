/** The persistent suspicions that a setting would have had, so that no advice hides them. */
import type { Ms } from '../../base/model.ts';
import type { PersistentSuspicions } from '../../base/result.ts';
import { greatest, sum } from '../../base/stats/arrays.ts';
import { wholeMicroseconds } from '../../base/util/units.ts';
import { allowanceEnd, detectorAllowance } from '../scoring/allowance.ts';
import type { JudgedLife } from '../scoring/incident.ts';
import type { PairScore } from '../scoring/observation.ts';
import type { PeerStory } from '../scoring/stories.ts';

/** In a run, scoring has found them. */
export function persistentInPair({ persistent }: PairScore): PersistentSuspicions[] {
  return persistent.map(({ since, overdue, endless }) => single(overdue.at(-1)!.until - since, endless));
}

/** In any other recording, a peer is up and reachable while its heartbeats arrive. */
export function persistentInLife(story: PeerStory, judged: JudgedLife, interval: Ms): PersistentSuspicions[] {
  const allowance = { afterFirstHeartbeat: detectorAllowance(interval) };
  const lastArrival = story.at.at(-1)!;
  const isSuspectedAtEnd = judged.deadlines.at(-1)! <= lastArrival;
  return judged.suspicions
    .filter(({ from, until }) => allowanceEnd(allowance, story, from) < Math.min(until, lastArrival))
    .map(({ from, until }) =>
      single(Math.min(until, lastArrival) - from, isSuspectedAtEnd && until >= lastArrival),
    );
}

/** undefined without any. */
export function totalPersistent(parts: readonly PersistentSuspicions[]): PersistentSuspicions | undefined {
  if (parts.length === 0) return undefined;
  return {
    count: sum(parts.map(({ count }) => count)),
    endless: sum(parts.map(({ endless }) => endless)),
    longest: greatest(parts.map(({ longest }) => longest)),
  };
}

function single(lasted: Ms, isEndless: boolean): PersistentSuspicions {
  return { count: 1, endless: isEndless ? 1 : 0, longest: wholeMicroseconds(lasted) };
}
