/** What happened to each peer in the recording of a watch, as the watch itself has judged it. */
import type { Ms } from '../../base/model.ts';
import { clockTime, type OneRecording } from '../../trace/one-recording.ts';
import type { Span } from '../../trace/timeline.ts';
import { observationsIn, type Shift } from '../../trace/trace.ts';
import { withoutBreaks } from '../../trace/without-pauses.ts';
import type { SenderLife } from '../candidates/replay.ts';
import type { PeerStory } from '../scoring/stories.ts';
import type { WatchEvent } from '../watch/peer.ts';
import { suspectedAfter } from '../watch/recall.ts';
import { diedAfterRecordedHeartbeats } from '../watch/unrecorded-death.ts';
import { endsSuspicion, gapsByClock, reachesInto, SAME_TIME } from './gaps.ts';
import { everyIn, GONE, livesOf, scoredIn } from './stories.ts';

/** What the watch has told. */
interface Told {
  readonly events: readonly WatchEvent[];
  /** No heartbeats were recorded after these. */
  readonly isNewest: boolean;
  /** When it had the setting that is explained. */
  readonly watched: Span | undefined;
}

/** From the first heartbeat of a peer until the watch forgot it, or until the end. All times are by the clock. */
interface Stay {
  readonly lives: readonly SenderLife[];
  readonly clock: readonly Shift[];
  readonly until: Ms;
  readonly isForgotten: boolean;
  /** When its next stay begins. */
  readonly again: Ms | undefined;
  /** How the watch told that it suspects the peer now; null if it does not, undefined if nobody knows. */
  readonly suspected: WatchEvent | null | undefined;
  /** Suspicions that the watch told the end of; undefined if nobody knows what it told. */
  readonly returns: readonly WatchEvent[] | undefined;
  readonly told: NonNullable<PeerStory['told']>;
}

const NEVER = Number.POSITIVE_INFINITY;

/** Takes what `storiesIn` takes. */
export function* watchedStories(
  recording: OneRecording,
  file: string,
  interval: Ms,
  told: Told | undefined,
): Generator<PeerStory> {
  const steady = withoutBreaks(recording);
  const every = everyIn(steady, file, interval);
  const stays = observationsIn(recording);
  const { events: dated = [], isNewest = false, watched } = told ?? {};
  const events = dated.map((one) => ({ ...one, at: one.at - recording.about.startedAt! }));
  const silent = suspectedAfter(events);
  const byPeer = Map.groupBy(events.filter(endsSuspicion), ({ peer }) => peer);
  const gaps = gapsByClock(recording, isNewest ? NEVER : undefined);
  for (const [i, observation] of observationsIn(steady).entries()) {
    const { link, until } = stays[i]!;
    const next = stays[i + 1];
    const again = next?.link === link ? clockTime(recording.clock, next.from) : undefined;
    const returns = byPeer.get(link.from) ?? [];
    const stay: Stay = {
      lives: livesOf(steady, steady.trials[0]!, observation, every),
      clock: observation.clock!,
      until: clockTime(recording.clock, until),
      isForgotten: until < recording.end,
      again,
      suspected: isNewest && again === undefined ? (silent.get(link.from) ?? null) : undefined,
      returns: told && returns,
      told: returns
        .filter((one) => one.what === 'false positive' && gaps.some((gap) => reachesInto(one, gap)))
        .map(({ at, silence }) => ({
          from: at - silence,
          until: at,
          byToday: watched !== undefined && at >= watched.from && at < watched.until,
        })),
    };
    yield* storiesOf(stay, interval);
  }
}

/** Whoever keeps one of them keeps no other heartbeats of the recording. */
function storiesOf(stay: Stay, interval: Ms): PeerStory[] {
  const { lives, clock, returns, told } = stay;
  const time = (own: Ms): Ms => clockTime(clock, own);
  const isTold = (at: Ms): boolean =>
    returns?.some((one) => one.at > at && one.at - one.silence - SAME_TIME <= at) ?? true;
  let heard = 0;
  return lives.map((life, i) => {
    const next = lives[i + 1];
    // a watch does not begin to learn again when a peer restarts
    const { isScored, isEarly } = scoredIn(life.at, heard);
    heard += life.at.length;
    return {
      ...life,
      met: [],
      time,
      isScored,
      ...(next
        ? { ending: 'restarted', after: { what: 'heard again', until: time(next.at[0]!) } }
        : endOf(stay, life.at.at(-1)!, interval)),
      isEarly: (at) => isEarly(at) && isTold(time(at)),
      ...(told.length > 0 && { told }),
      adapt: (detector) => detector,
    };
  });
}

/** @param last heartbeat, in the time of the peer */
function endOf(
  { clock, until, isForgotten, again, suspected }: Stay,
  last: Ms,
  interval: Ms,
): Pick<PeerStory, 'ending' | 'after' | 'forgotten'> {
  // nobody tells that a peer was forgotten while the watch was off
  if (suspected && (!isForgotten || suspected.at > until)) {
    const diedUnrecorded = diedAfterRecordedHeartbeats({ clock, lastHeartbeat: last, interval }, suspected);
    const unrecorded = diedUnrecorded ? suspected.at - suspected.silence : undefined;
    return { ending: 'gone', after: { what: 'silent now', until: NEVER, unrecorded } };
  }
  if (again !== undefined)
    return { ending: 'gone', after: { what: 'heard again', until: again }, forgotten: until };
  const isGone = isForgotten || (suspected === undefined && until - clockTime(clock, last) > GONE * interval);
  return isGone ? { ending: 'gone', after: { what: 'recording ended', until } } : {};
}
