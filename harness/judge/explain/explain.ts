/** Why did a setting suspect a live peer, or notice a crash so late? Finds the event in a recording, and says what would have prevented it. */
import type { Ms, NodeId } from '../../base/model.ts';
import type { Incident, IncidentCause } from '../../base/result.ts';
import { partitionPoint } from '../../base/stats/arrays.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { version } from '../../base/util/host.ts';
import { didYouMean } from '../../base/util/suggest.ts';
import type { DamagedFile } from '../../trace/damage.ts';
import type { Span } from '../../trace/timeline.ts';
import type { About, TracedRun } from '../../trace/trace.ts';
import { incidentOf, incidentOfFalsePositive } from '../scoring/incident.ts';
import type { PeerStory } from '../scoring/stories.ts';
import type { WatchedSetting } from '../watch/settings.ts';
import { type Gap, SAME_TIME } from './gaps.ts';
import { outcomeOf, remedyAmong, type SettingOutcome } from './remedies.ts';
import type { ExplainedStory } from './run-stories.ts';
import { type EventChoice, type FoundEvent, Search } from './search.ts';
import type { ExplainedSetting } from './settings.ts';

const EXPLANATION_SCHEMA = 'flatline-explanation/1';

export interface Explanation {
  readonly schema: typeof EXPLANATION_SCHEMA;
  readonly flatline: string;
  /** As typed. */
  readonly recording: string;
  /** About the settings file: that it yielded no value, and what was not read. */
  readonly settingsNotices?: readonly string[];
  /** Of a run: its scenario. */
  readonly scenario?: string;
  /** Of a run: what it counts for this setting in that scenario, or in all if nothing went wrong. */
  readonly counts?: RunCounts;
  /** Of a run: rows for which the replay does not count what the run stored. Absent without any. */
  readonly mismatches?: readonly ReplayMismatch[];
  /** Of a run, from 0. */
  readonly trial?: number;
  /** When the times of the incident begin, in ms since 1970, if known. */
  readonly startedAt?: number;
  /** Of `--at`, and of the times in the text, if it was named. */
  readonly timeZone?: string;
  readonly setting: {
    readonly kind: ExplainedSetting['kind'];
    readonly title: string;
    readonly param: string;
    readonly today: string;
    /** It uses TCP, so a lost heartbeat would have come late instead. */
    readonly repeats?: boolean;
    /** It was in use at that time, but another one is now. */
    readonly isPast?: boolean;
  };
  /** Nothing went wrong at the time that was asked about. The nearest event counts from the start of the recording. */
  readonly nothing?: {
    /** As typed. */
    readonly at: string;
    readonly peer?: string;
    readonly nearest?: { readonly kind: Incident['kind']; readonly peer: string; readonly at: Ms };
    /** Explains the nearest event. */
    readonly command?: string;
  };
  /** Absent if there are too few heartbeats to judge anything. */
  readonly incident?: Incident;
  /** When the peer was taken for dead, if the watch did not listen for some of the time that it allowed. */
  readonly suspectedAt?: Ms;
  /** The detector still learned, so this does not count as a false positive. */
  readonly isEarly?: true;
  /** The watch did not record at the time that was asked about, or during the incident. */
  readonly gap?: Gap;
  /** What followed the crash in the recording of a watch; times as in the incident. */
  readonly after?:
    | {
        readonly what: 'silent now';
        /** When its last heartbeat came, if that was not recorded. */
        readonly unrecorded?: Ms;
      }
    | { readonly what: 'heard again'; readonly until: Ms };
  /** Set if most peers were silent at that moment. */
  readonly together?: { readonly silent: number; readonly of: number };
  /** What each setting would have done, from fast to slow. */
  readonly outcomes: readonly SettingOutcome[];
  readonly remedy?: SettingOutcome;
  /** The command that decides whether to change the setting, on all of the recording. */
  readonly decide?: string;
  /** What the figures of all settings rest on. */
  readonly basis: Basis;
  /** What is missing of the recording. */
  readonly damaged?: readonly DamagedFile[];
}

export interface RunCounts {
  readonly falsePositives: number;
  /** Once per observer. */
  readonly missedCrashes: number;
}

export interface ReplayMismatch {
  readonly scenario: string;
  readonly label: string;
  /** Of a user's detector. */
  readonly file?: string;
  /** The version that stored the result. */
  readonly flatline: string;
  readonly stored: RunCounts;
  readonly replayed: RunCounts;
}

interface Basis {
  readonly heartbeats: number;
  readonly peers: number;
  /** From the first heartbeat to the end, of all trials together, without gaps. */
  readonly length: Ms;
}

/** A recording, a period of a long one, or a scenario of a run. */
export interface Chapter {
  readonly startedAt?: number | undefined;
  readonly scenario?: string;
  /** The time whose events it explains (default: all). Its stories begin earlier and end later. */
  readonly own?: Span;
  /** How long it was recorded (default: until the end of its stories). */
  readonly length?: Ms;
  stories(): Iterable<ExplainedStory>;
}

/** A trace file with what stands at its beginning. */
export interface TracePart {
  readonly path: string;
  readonly about: About;
  readonly run: TracedRun | undefined;
  /** In ms since 1970, if it is one of several. */
  readonly began?: number;
  /** How many heartbeats it has, if it is one of several. */
  readonly heard: number;
}

/** Which event people ask about, as they write it. */
export interface NamedEvent {
  readonly peer?: string | undefined;
  /** `3h12m` after the start, `03:12` or an ISO time. */
  readonly at?: string | undefined;
  /** Of `at` (default: UTC). */
  readonly timeZone?: string | undefined;
}

/** Adds up what the figures rest on, while others read the same stories. */
export class BasisTally {
  readonly #peers = new Set<NodeId>();
  #heartbeats = 0;
  #length: Ms = 0;
  #chapter: Ms = 0;

  add(story: PeerStory): void {
    this.#peers.add(story.link.from);
    this.#heartbeats += story.at.length;
    this.#chapter = Math.max(this.#chapter, story.time(story.until));
  }

  endChapter({ length = this.#chapter }: Chapter): void {
    this.#length += length;
    this.#chapter = 0;
  }

  get peers(): ReadonlySet<NodeId> {
    return this.#peers;
  }

  get basis(): Basis {
    return { heartbeats: this.#heartbeats, peers: this.#peers.size, length: this.#length };
  }
}

/** The event in the chapter, or else the closest call. @param tally takes what was read */
export function findIn(
  chapter: Chapter,
  { settings }: Pick<ExplainedSetting, 'settings'>,
  wanted: EventChoice,
  tally: BasisTally,
): {
  readonly found?: FoundEvent | undefined;
  readonly closest?: Search['closest'];
  readonly counts: RunCounts;
} {
  const search = new Search(settings.all.find(({ isToday }) => isToday)!, { ...wanted, within: chapter.own });
  for (const story of chapter.stories()) {
    tally.add(story);
    search.add(story);
  }
  tally.endChapter(chapter);
  const { found, closest, tried, missedCrashes } = search;
  return { found, closest, counts: { falsePositives: tried.falsePositives, missedCrashes } };
}

/** @param chapters from which the price of other settings comes; the one with the event is the first */
export function explainEvent(
  { event, chapter }: { readonly event: FoundEvent; readonly chapter: Chapter },
  chapters: Iterable<Chapter>,
  setting: ExplainedSetting,
  interval: Ms,
): Omit<Explanation, 'recording'> {
  const incident = onClock(incidentIn(event, interval, setting.memory), event.story);
  const { settings } = setting;
  const tries =
    event.story.isImplied || event.kind === 'close call'
      ? []
      : [...worthTrying(event, settings), ...setting.against(incident.cause)];
  const searches = tries.map((one) => new Search(one, undefined, interval));
  const tally = new BasisTally();
  const silence = new SharedSilence(event, interval);
  let isFirst = true;
  if (searches.length > 0)
    for (const one of chapters) {
      for (const story of one.stories()) {
        tally.add(story);
        if (isFirst) silence.add(story);
        for (const search of searches) search.add(story);
      }
      isFirst = false;
      tally.endChapter(one);
    }
  const outcomes = tries.map((one, i) => outcomeOf(event, one, searches[i]!.tried));
  const remedy = outcomes.length > 0 ? remedyAmong(event.kind, outcomes) : undefined;
  return {
    ...aboutSetting(setting),
    ...(chapter.scenario !== undefined && { scenario: chapter.scenario }),
    ...(event.story.trial !== undefined && { trial: event.story.trial }),
    ...(chapter.startedAt !== undefined && { startedAt: chapter.startedAt }),
    incident,
    ...aboutSuspicion(event, incident),
    ...afterCrash(event),
    ...(silence.isShared && { together: silence.together }),
    outcomes,
    ...(remedy && { remedy }),
    basis: tally.basis,
  };
}

function aboutSuspicion({ kind, story, from }: FoundEvent, { at, allowed }: Incident) {
  if (kind === 'close call' || story.trial !== undefined) return {};
  const suspectedAt = story.time(from);
  return {
    ...(Math.abs(suspectedAt - at - (allowed ?? 0)) > SAME_TIME && { suspectedAt }),
    ...(kind === 'false positive' && !story.isScored(from) && { isEarly: true as const }),
  };
}

/** What people would not see from the incident. */
function afterCrash({ kind, story: { ending, after } }: FoundEvent): Pick<Explanation, 'after'> {
  if (!kind.endsWith('detection') || ending !== 'gone' || !after || after.what === 'recording ended')
    return {};
  return {
    after:
      after.what === 'silent now'
        ? { what: after.what, ...(after.unrecorded !== undefined && { unrecorded: after.unrecorded }) }
        : { what: after.what, until: after.until },
  };
}

/** How many peers were silent when one was taken for dead: what they share may be the reason. */
class SharedSilence {
  readonly #event: FoundEvent;
  readonly #interval: Ms;
  readonly #silent = new Set<NodeId>();
  readonly #all = new Set<NodeId>();

  constructor(event: FoundEvent, interval: Ms) {
    this.#event = event;
    this.#interval = interval;
  }

  add({ trial, link, at, until, after, time }: PeerStory): void {
    const { story, from } = this.#event;
    // each peer of a watch has a time of its own
    const moment = story.time(from);
    const end = after?.until ?? time(until);
    if (trial !== story.trial || link.to !== story.link.to || moment < time(at[0]!) || moment > end) return;
    this.#all.add(link.from);
    const next = partitionPoint(at.length, (row) => time(at[row]!) < moment);
    const last = at[Math.max(0, next - 1)]!;
    const silence = next < at.length ? at[next]! - last : end - time(last);
    if (silence > 2 * this.#interval) this.#silent.add(link.from);
  }

  get together() {
    return { silent: this.#silent.size, of: this.#all.size };
  }

  /** Most of at least three. */
  get isShared(): boolean {
    const { silent, of } = this.together;
    return of >= 3 && silent > of / 2;
  }
}

/** So many shorter and longer settings are shown. */
const EACH_SIDE = 2;

/** The neighbours of the setting, and the first longer one that would have tolerated the silence. */
function worthTrying(event: FoundEvent, { all }: ExplainedSetting['settings']): WatchedSetting[] {
  const today = all.findIndex(({ isToday }) => isToday);
  const near = all.slice(Math.max(0, today - EACH_SIDE), today + EACH_SIDE + 1);
  const tolerates = (setting: WatchedSetting): boolean =>
    outcomeOf(event, setting, { falsePositives: 0, allowed: 0 }).outcome === 'avoided';
  if (event.kind !== 'false positive' || near.some(tolerates)) return near;
  const longer = all.slice(today + EACH_SIDE + 1).find(tolerates);
  return longer ? [...near, longer] : near;
}

export function aboutSetting({ kind, title, settings, repeats, isPast }: ExplainedSetting) {
  const today = settings.all.find(({ isToday }) => isToday)!.name;
  return {
    schema: EXPLANATION_SCHEMA,
    flatline: version(),
    setting: {
      kind,
      title,
      param: settings.param,
      today,
      ...(repeats && { repeats }),
      ...(isPast && { isPast }),
    },
  } as const;
}

function incidentIn(event: FoundEvent, interval: Ms, memory: number | undefined): Incident {
  const { kind, row, from, story, judged, counted } = event;
  if (counted) return incidentOfFalsePositive(story, judged, counted, interval);
  return incidentOf(
    story,
    judged,
    { kind, row, ...(kind === 'false positive' && { suspected: from }) },
    interval,
    memory,
  );
}

/** Of a recording, pauses of the watch are taken out of the time of peers, but people read a clock. */
function onClock(incident: Incident, story: PeerStory): Incident {
  if (story.trial !== undefined) return incident;
  const { cause } = incident;
  return {
    ...incident,
    at: story.time(incident.at),
    heartbeats: incident.heartbeats.map((one) => ({ ...one, at: story.time(one.at) })),
    cause: 'at' in cause ? { ...cause, at: story.time(cause.at) } : (moved(cause, story) as IncidentCause),
  };
}

function moved(cause: IncidentCause, { time }: PeerStory): IncidentCause {
  return 'from' in cause ? { ...cause, from: time(cause.from), until: time(cause.until) } : cause;
}

/** Throws if nobody has heard of it. */
export function requirePeer(peer: string | undefined, { peers }: BasisTally): void {
  if (peer === undefined || peers.has(peer)) return;
  throw new FlatlineError('unknown-name', `the trace has no peer ${peer}${didYouMean(peer, [...peers])}`, {
    where: 'flag --peer',
    fix: `use one of ${[...peers].slice(0, 8).join(', ')}`,
  });
}
