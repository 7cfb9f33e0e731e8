/** What happened to each peer in the recording of a watch, as the watch itself has judged it. */
import type { Ms } from '../../base/model.ts';
import { clockTime, type OneRecording, type Span, withoutBreaks } from '../../trace/index.ts';
import { observationsIn } from '../../trace/trace.ts';
import type { PeerStory } from '../scoring/index.ts';
import { suspectedAfter, type WatchEvent } from '../watch/index.ts';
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
  const events = (told?.events ?? []).map((one) => ({ ...one, at: one.at - recording.about.startedAt! }));
  const silent = suspectedAfter(told?.isNewest ? events : []);
  const returns = Map.groupBy(events.filter(endsSuspicion), ({ peer }) => peer);
  const gaps = gapsByClock(recording, told?.isNewest ? NEVER : undefined);
  const byClock = (at: Ms): Ms => clockTime(recording.clock, at);
  for (const [i, observation] of observationsIn(steady).entries()) {
    const { link, until: forgotten } = stays[i]!;
    const again = stays[i + 1]?.link === link ? byClock(stays[i + 1]!.from) : undefined;
    const lives = livesOf(steady, steady.trials[0]!, observation, every);
    const shifts = observation.clock!;
    const time = (own: Ms): Ms => clockTime(shifts, own);
    const ownReturns = returns.get(link.from) ?? [];
    const unrecorded = ownReturns
      .filter((one) => one.what === 'false positive' && gaps.some((gap) => reachesInto(one, gap)))
      .map(({ at, silence }) => {
        const { watched } = told!;
        return {
          from: at - silence,
          until: at,
          byToday: watched !== undefined && at >= watched.from && at < watched.until,
        };
      });
    const afterAll = (last: Ms): PeerStory['after'] => {
      const suspected = again === undefined ? silent.get(link.from) : undefined;
      // nobody tells that a peer was forgotten while the watch was off
      if (suspected && (forgotten === recording.end || suspected.at > byClock(forgotten))) {
        const isLater = suspected.at > time(last + suspected.silence) + interval;
        return {
          what: 'silent now',
          until: NEVER,
          unrecorded: isLater ? suspected.at - suspected.silence : undefined,
        };
      }
      if (again !== undefined) return { what: 'heard again', until: again };
      const isGone =
        forgotten < recording.end || (!told?.isNewest && byClock(forgotten) - time(last) > GONE * interval);
      return isGone ? { what: 'recording ended', until: byClock(forgotten) } : undefined;
    };
    // a watch does not begin to learn again when a peer restarts
    let heard = 0;
    for (const [k, life] of lives.entries()) {
      const next = lives[k + 1];
      const after = next
        ? ({ what: 'heard again', until: time(next.at[0]!) } as const)
        : afterAll(life.at.at(-1)!);
      const { isScored, isEarly } = scoredIn(life.at, heard);
      const isTold = (at: Ms): boolean =>
        ownReturns.some((one) => one.at > at && one.at - one.silence - SAME_TIME <= at);
      yield {
        ...life,
        met: [],
        ...(after && { ending: next ? 'restarted' : 'gone', after }),
        ...(!next &&
          forgotten < recording.end &&
          after?.what !== 'silent now' && { forgotten: byClock(forgotten) }),
        time,
        isScored,
        isEarly: (at) => isEarly(at) && (!told || isTold(time(at))),
        ...(unrecorded.length > 0 && { told: unrecorded }),
        adapt: (detector) => detector,
      };
      heard += life.at.length;
    }
  }
}
