/** What happened to each peer in a recording from elsewhere, one life after the other. */
import type { Ms } from '../../base/model.ts';
import type { Met } from '../../base/result.ts';
import { greatest } from '../../base/stats/arrays.ts';
import type { Observation, Trace, Trial, Truth } from '../../trace/trace.ts';
import type { SenderLife } from '../candidates/replay.ts';
import type { LifeStory } from '../scoring/incident.ts';
import type { PeerStory } from '../scoring/stories.ts';
import { LifeWindow } from '../tuning/heartbeats.ts';
import { placedLives } from '../tuning/lives.ts';
import { SystemRecording } from '../tuning/system-replay.ts';

/** Detectors still learn. */
const LEARNING = 10;
/** Nobody knows whether a peer is alive until so many heartbeats are missing. */
export const GONE = 2;

/**
 * @param file for errors
 * @param interval of the system; throws if it sends more heartbeats than were recorded
 */
export function* storiesIn(trace: Trace, file: string, interval: Ms): Generator<PeerStory> {
  const every = everyIn(trace, file, interval);
  let next = 0;
  for (const trial of trace.trials) {
    // trials follow one another
    const start = next;
    const end = greatest([0, ...trial.observations.map(({ until }) => until)]);
    next += end;
    const time = (own: Ms): Ms => start + own;
    for (const observation of trial.observations) {
      const lives = livesOf(trace, trial, observation, every);
      for (const [i, life] of lives.entries()) {
        const { link, at, stalls } = life;
        const restart = lives[i + 1]?.at[0];
        const paused = stalls.map((one): Met => ({ what: 'observer paused', ...one }));
        yield {
          ...life,
          met: [...paused, ...metIn(trial.truth, link)].sort((a, b) => a.from - b.from),
          ...(restart !== undefined
            ? { ending: 'restarted', after: { what: 'heard again', until: time(restart) } }
            : end - at.at(-1)! > GONE * interval && {
                ending: 'gone',
                after: { what: 'recording ended', until: time(end) },
              }),
          time,
          ...scoredIn(at),
          adapt: (detector) => detector,
        };
      }
    }
  }
}

/** Of so many recorded heartbeats, the system would have sent one. */
export function everyIn(trace: Trace, file: string, interval: Ms): number {
  const recording = new SystemRecording(trace, file);
  const every = recording.every(interval);
  // says what to do
  if (every === undefined) recording.input(interval);
  return every!;
}

/** Of one observation, so that only its heartbeats are in memory. */
export function livesOf(trace: Trace, trial: Trial, observation: Observation, every: number): SenderLife[] {
  return placedLives({ ...trace, trials: [{ ...trial, observations: [observation] }] }, every).map(
    (placed) => {
      const { link, until, stalls, heartbeats } = placed;
      const { at, seq, sentAt } = new LifeWindow(placed).show(0, heartbeats.count);
      return { link, at, seq, sentAt, until, stalls };
    },
  );
}

/** @param before heartbeats of earlier lives, which count as learned */
export function scoredIn(at: Float64Array, before = 0): Required<Pick<PeerStory, 'isScored' | 'isEarly'>> {
  const learned = at[Math.max(0, LEARNING - before)] ?? Number.POSITIVE_INFINITY;
  const last = at.at(-1)!;
  return {
    isScored: (from) => from > learned && from < last,
    isEarly: (from) => from > at[0]! && from < last && from <= learned,
  };
}

function metIn(truth: readonly Truth[], link: LifeStory['link']): Met[] {
  return truth.flatMap(({ cause, node, link: cut, from, until }): Met[] => {
    if (cause === 'stall' && node === link.from) return [{ what: 'peer paused', from, until }];
    if (cause === 'stall' && node === link.to) return [{ what: 'observer paused', from, until }];
    const isCut = cause === 'partition' && cut?.from === link.from && cut.to === link.to;
    return isCut ? [{ what: 'link cut', from, until }] : [];
  });
}
