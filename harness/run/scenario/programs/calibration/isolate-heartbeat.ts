/**
 * Tells each watcher's heartbeat from other traffic, by silencing the link at chosen moments. Trials have the
 * same seed, so each repeats the first one until its link falls silent.
 */

import type { Ms } from '../../../../base/model/cluster.ts';
import type {
  ConnectionEndName,
  MeasuredHeartbeat,
  MeasuredWatcher,
} from '../../../../base/model/connection.ts';
import { findMax, lowerBound } from '../../../../base/stats/arrays.ts';
import { combineWatchers, describeAmbiguity } from './combine-watchers.ts';
import {
  EXCHANGE_TIME_MS,
  type LinkActivity,
  roundMeasuredTime,
  SAME_MOMENT_MS,
  type UnpromptedMessage,
} from './link-activity.ts';
import { type HeartbeatReading, isHeardBy, listActingWatchers } from './read-heartbeat.ts';
import { RHYTHM_KINDS, type Rhythm } from './rhythms.ts';

// The following numbers are judgement calls.
/** Each rhythm takes up to two trials. */
const MAX_RHYTHMS = 5;
/** Trials are cheapest if they silence one of the first beats. */
const MAX_TRIED_BEATS = 8;
/** Bounds the search for a ping among the data that a watcher sends into the silence. */
const MAX_TRIED_MESSAGES = 500;
/** Odd shares of the healthy time, so that these silences meet every timer at other phases. */
const OTHER_PHASE_SHARES = [0.1373, 0.0659] as const;

/** Runs a trial whose link falls silent at `from`. */
type SilenceTrial = (from: Ms, length: Ms) => Promise<LinkActivity>;

interface Inquiry {
  readonly watcher: ConnectionEndName;
  /** The first trial. */
  readonly link: LinkActivity;
  silenceFrom(time: Ms): Promise<LinkActivity>;
}

interface PossibleReading {
  readonly measured: MeasuredWatcher;
  /** Whether the watcher gives up at the same time with and without the data between two beats. */
  readonly ignoresOtherData: boolean;
  /** Lower for a more likely heartbeat. */
  readonly rank: number;
}

export async function isolateHeartbeat(
  reading: HeartbeatReading,
  runTrial: SilenceTrial,
): Promise<MeasuredHeartbeat> {
  const { link, rhythms } = reading;
  const watchers = listActingWatchers(link, reading);
  const longestSilence = findMax(watchers.map((end) => link.ends[end].givingUp!.at - link.silentFrom));
  const length = 2 * (longestSilence + findMax([0, ...rhythms.map(({ interval }) => interval)]));
  const trials = new Map<Ms, LinkActivity>();
  const silenceFrom = async (time: Ms): Promise<LinkActivity> => {
    const from = Math.round(time);
    if (!trials.has(from)) trials.set(from, await runTrial(from, Math.ceil(length)));
    return trials.get(from)!;
  };
  const measured: MeasuredWatcher[] = [];
  for (const watcher of watchers) {
    const inquiry = { watcher, link, silenceFrom };
    const found = (await findIdlePing(inquiry, rhythms)) ?? (await chooseRhythm(inquiry, rhythms));
    if (found) measured.push(found);
  }
  if (measured.length === watchers.length) return combineWatchers(measured);
  await silenceFrom(OTHER_PHASE_SHARES[0] * link.silentFrom);
  return describeAmbiguity([link, ...trials.values()], watchers);
}

/** Finds a ping that the watcher sends only when it has heard nothing for a while. Pushed data hides it. */
async function findIdlePing(
  inquiry: Inquiry,
  rhythms: readonly Rhythm[],
): Promise<MeasuredWatcher | undefined> {
  const { watcher, link, silenceFrom } = inquiry;
  const { at, heardAt } = link.ends[watcher].givingUp!;
  const silence = at - heardAt;
  let delays = listPossibleIdleTimes(inquiry, rhythms);
  for (const share of OTHER_PHASE_SHARES) {
    if (delays.length === 0) return undefined;
    const trial = await silenceFrom(share * link.silentFrom);
    const again = trial.ends[watcher].givingUp;
    if (!again || !isAbout(again.at - again.heardAt, silence)) return undefined;
    delays = delays.filter((delay) => hasSentAt(trial, watcher, again.heardAt + delay));
  }
  const [delay] = delays;
  if (delay === undefined) return undefined;
  return {
    watcher,
    sender: watcher,
    interval: roundMeasuredTime(delay),
    timeout: roundMeasuredTime(silence - delay),
  };
}

/** Returns how long the watcher had heard nothing at each of its lost messages, except those of a fixed pace. */
function listPossibleIdleTimes({ watcher, link }: Inquiry, rhythms: readonly Rhythm[]): Ms[] {
  const { arrivals, givingUp } = link.ends[watcher];
  const measureIdleTime = (at: Ms): Ms => at - (arrivals[lowerBound(arrivals, at) - 1] ?? 0);
  const paced = rhythms.filter(({ kind, beats }) => {
    const usual = measureIdleTime(beats.at(-1)!.at);
    const followsIdleTime =
      usual > EXCHANGE_TIME_MS && beats.every(({ at }) => isAbout(measureIdleTime(at), usual));
    return kind === 'unanswered' || !followsIdleTime;
  });
  const pacedForms = new Set(paced.flatMap(({ beats }) => beats.map(({ form }) => form)));
  const longestIdleTime = findMax(arrivals.slice(1).map((at, i) => at - arrivals[i]!));
  // A log with gaps does not show how long the watcher was idle.
  const shortest = link.hasGaps ? 0 : longestIdleTime - EXCHANGE_TIME_MS;
  return link.silentMessages
    .filter(({ sender, form }) => sender === watcher && !pacedForms.has(form))
    .slice(0, MAX_TRIED_MESSAGES)
    .map(({ at }) => at - givingUp!.heardAt)
    .filter((delay) => delay >= shortest);
}

/**
 * The heartbeat is the slowest rhythm between whose beats no data matters. If all data does, it is the one
 * that is most like a ping. Returns undefined if two are equally so.
 */
async function chooseRhythm(
  inquiry: Inquiry,
  rhythms: readonly Rhythm[],
): Promise<MeasuredWatcher | undefined> {
  const { watcher } = inquiry;
  if (rhythms.length > MAX_RHYTHMS) return undefined;
  const slowestFirst = rhythms
    .filter((rhythm) => isHeardBy(rhythm, watcher))
    .sort((a, b) => b.interval - a.interval || rankRhythm(a, watcher) - rankRhythm(b, watcher));
  const readings: PossibleReading[] = [];
  for (const rhythm of slowestFirst) {
    const reading = await tryRhythm(inquiry, rhythm);
    if (reading?.ignoresOtherData) return reading.measured;
    if (reading) readings.push(reading);
  }
  const [best, next] = readings.sort((a, b) => a.rank - b.rank);
  return best?.rank === next?.rank ? undefined : best?.measured;
}

function rankRhythm({ sender, kind }: Rhythm, watcher: ConnectionEndName): number {
  return RHYTHM_KINDS.indexOf(kind) + (sender === watcher ? 0 : RHYTHM_KINDS.length);
}

/** Silences the link just after a beat, and just before the next. Returns undefined if it is no heartbeat. */
async function tryRhythm(inquiry: Inquiry, rhythm: Rhythm): Promise<PossibleReading | undefined> {
  const { watcher, link, silenceFrom } = inquiry;
  const { sender, interval } = rhythm;
  const [last, lost] = chooseBeats(rhythm);
  const after = (last.answeredAt ?? last.at) + SAME_MOMENT_MS;
  const before = lost.at - SAME_MOMENT_MS;
  const early = await silenceFrom(after);
  const givenUpAt = early.ends[watcher].givingUp?.at;
  if (givenUpAt === undefined || givenUpAt - lost.at <= SAME_MOMENT_MS) return undefined;
  if (sender === watcher && !hasSentAt(early, sender, lost.at)) return undefined;
  const timeout = givenUpAt - lost.at;
  if (!explainsFirstTrial(inquiry, interval, timeout)) return undefined;
  const hasOtherData = link.ends[watcher].arrivals.some((at) => at > after + EXCHANGE_TIME_MS && at < before);
  const late = hasOtherData ? (await silenceFrom(before)).ends[watcher].givingUp : undefined;
  return {
    measured: { watcher, sender, interval, timeout: roundMeasuredTime(timeout) },
    ignoresOtherData: late !== undefined && isAbout(late.at, givenUpAt),
    rank: rankRhythm(rhythm, watcher),
  };
}

/** Returns two early beats in a row whose gap is nearest to the interval. */
function chooseBeats({ beats, interval }: Rhythm): readonly [UnpromptedMessage, UnpromptedMessage] {
  const pairs = beats.slice(1, MAX_TRIED_BEATS).map((next, i) => [beats[i]!, next] as const);
  const measureError = ([last, next]: (typeof pairs)[number]): number =>
    Math.round(Math.abs(next.at - last.at - interval) / EXCHANGE_TIME_MS);
  return pairs.sort((a, b) => measureError(a) - measureError(b))[0]!;
}

/** Leaves half an interval on each side for jitter and periodic checks. */
function explainsFirstTrial({ watcher, link }: Inquiry, interval: Ms, timeout: Ms): boolean {
  const detectionTime = link.ends[watcher].givingUp!.at - link.silentFrom;
  return Math.abs(detectionTime - (timeout + interval / 2)) <= interval;
}

function hasSentAt(link: LinkActivity, end: ConnectionEndName, time: Ms): boolean {
  return [...link.healthyMessages.slice(-1), ...link.silentMessages].some(
    ({ sender, at }) => sender === end && isAbout(at, time),
  );
}

function isAbout(a: Ms, b: Ms): boolean {
  return Math.abs(a - b) <= SAME_MOMENT_MS;
}
