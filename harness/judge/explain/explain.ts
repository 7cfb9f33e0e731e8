/**
 * Explains why a configuration suspected a live peer, or detected a crash late. Finds the event in a trace
 * and reports which configuration would have prevented it.
 */

import type { Ms, NodeId } from '../../base/model/cluster.ts';
import type { Incident, IncidentCause } from '../../base/result/incident.ts';
import { partitionPoint } from '../../base/stats/arrays.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { flatlineVersion } from '../../base/util/host.ts';
import { didYouMean } from '../../base/util/suggest.ts';
import type { DamagedFile } from '../../trace/damage.ts';
import type { TimeSpan } from '../../trace/timeline.ts';
import type { TracedScenarioRun, TraceMetadata } from '../../trace/trace.ts';
import { buildFalsePositiveIncident, buildIncident } from '../scoring/trial/incident.ts';
import type { ReplayablePeerHistory } from '../scoring/trial/stories.ts';
import type { WatchedConfiguration } from '../tuning/neighbours.ts';
import { EVENT_TIME_TOLERANCE_MS, type UnrecordedPeriod } from './gaps.ts';
import { type ConfigurationOutcome, chooseRemedy, replayEventWithConfiguration } from './remedies.ts';
import type { ScorablePeerHistory } from './run-stories.ts';
import { type EventCriteria, EventSearch, type EventToExplain } from './search.ts';
import type { ExplainedConfiguration } from './settings.ts';
import { describeSubtractedPauses, type SubtractedWatchPauses } from './watch-pauses.ts';

const EXPLANATION_SCHEMA = 'flatline-explanation/1';

/** The result of `flatline explain` for one event in a trace or a run. */
export interface Explanation {
  readonly schema: typeof EXPLANATION_SCHEMA;
  readonly flatline: string;
  /** The trace or run that was explained, as the user typed it. */
  readonly recording: string;
  /** Notices about the settings file: that no value was found in it, and which parts were not read. */
  readonly settingsNotices?: readonly string[];
  /** The name of the scenario. Only set when a run is explained. */
  readonly scenario?: string;
  /**
   * The false positives and missed crashes of the explained configuration in the explained scenario. If the
   * run had nothing to explain, they are summed over all searched configurations and scenarios. Only set when
   * a run is explained.
   */
  readonly counts?: RunErrorCounts;
  /** The rows of a run whose replayed counts differ from the stored counts. Absent if there are none. */
  readonly mismatches?: readonly ReplayMismatch[];
  /** The rules of a chaos search that failed in the run. Absent if a time or a peer was requested. */
  readonly failedRules?: readonly FailedRule[];
  /** The zero-based index of the trial. Only set when a run is explained. */
  readonly trial?: number;
  /** The number of that trial as the text shows it. A real system and its model each count their own trials. */
  readonly trialNumber?: number;
  /** Set if the heartbeats were simulated for the model of a real system: the label of that system. */
  readonly modelOf?: string;
  /** The warm-up of that trial, which the times of the incident include. */
  readonly warmup?: Ms;
  /** The time of a run's suspicion as `--at` counts it: through all trials and their warm-ups. */
  readonly offset?: Ms;
  /** The wall-clock time from which the times of the incident count, in ms since the epoch, if known. */
  readonly startedAt?: number;
  /** The time zone for `--at` and for the times in the report, if the user specified it. */
  readonly timeZone?: string;
  readonly setting: {
    readonly kind: ExplainedConfiguration['kind'];
    readonly title: string;
    readonly param: string;
    readonly today: string;
    /**
     * Whether the system uses TCP, so that a lost heartbeat would have been retransmitted and arrived late.
     */
    readonly repeats?: boolean;
    /** Whether this configuration was in use at the time of the event but has since been replaced. */
    readonly isPast?: boolean;
  };
  /** Set if nothing went wrong at the requested time. `nearest.at` is relative to the start of the trace. */
  readonly nothing?: {
    /** The value of `--at`, as the user typed it. */
    readonly at: string;
    readonly peer?: string;
    readonly nearest?: { readonly kind: Incident['kind']; readonly peer: string; readonly at: Ms };
    /** The command that explains the nearest event. */
    readonly command?: string;
  };
  /** The event that is explained. Absent if there are too few heartbeats to evaluate anything. */
  readonly incident?: Incident;
  /**
   * When the peer was suspected. Only set if `flatline watch` was not listening during part of the timeout,
   * which delayed the suspicion.
   */
  readonly suspectedAt?: Ms;
  /** Set if pauses of `flatline watch` were subtracted from the gaps of the incident. */
  readonly watchPauses?: SubtractedWatchPauses;
  /** Set if the detector was still warming up, so that the suspicion does not count as a false positive. */
  readonly isEarly?: true;
  /**
   * The period in which `flatline watch` was not recording, if it affects the requested time or the incident.
   */
  readonly gap?: UnrecordedPeriod;
  /**
   * What became of a crashed peer: it is still silent, or it was heard again. Only set for a trace from
   * `flatline watch`. Times have the same origin as in `incident`.
   */
  readonly after?:
    | {
        readonly what: 'silent now';
        /** When the peer's last heartbeat arrived, if that heartbeat is missing from the trace. */
        readonly unrecorded?: Ms;
      }
    | { readonly what: 'heard again'; readonly until: Ms };
  /**
   * The number of peers that were silent at the moment of the event, and the number of all peers (`of`). Only
   * set if there were at least three peers and most of them were silent.
   */
  readonly together?: { readonly silent: number; readonly of: number };
  /** How each configuration would have handled the event, ordered from fast to slow. */
  readonly outcomes: readonly ConfigurationOutcome[];
  readonly remedy?: ConfigurationOutcome;
  /**
   * The command that the user can run to decide, from the whole trace, whether to change the configuration.
   */
  readonly decide?: string;
  /** The amount of data on which the configurations were evaluated. */
  readonly basis: Basis;
  /** The damaged files of the trace, whose data is missing from the analysis. */
  readonly damaged?: readonly DamagedFile[];
}

export interface RunErrorCounts {
  readonly falsePositives: number;
  /** The number of missed crashes. A crash counts once for each observer that missed it. */
  readonly missedCrashes: number;
}

/** A rule of a chaos search that a configuration violated, in the words of the run's check. */
export interface FailedRule {
  readonly scenario: string;
  readonly label: string;
  readonly condition: string;
  readonly why: string;
}

/** A row of a run whose replay yields other counts than the stored result. */
export interface ReplayMismatch {
  readonly scenario: string;
  readonly label: string;
  /** The path of the detector's file. Only set for a custom detector. */
  readonly file?: string;
  /** The flatline version that stored the result. */
  readonly flatline: string;
  readonly stored: RunErrorCounts;
  readonly replayed: RunErrorCounts;
}

interface Basis {
  readonly heartbeats: number;
  readonly peers: number;
  /**
   * The time from the first heartbeat to the end, summed over all trials and excluding unrecorded periods.
   */
  readonly length: Ms;
}

/**
 * The data that `explain` searches in one pass: a whole trace, one period of a long trace, or one scenario of
 * a run.
 */
export interface SearchableTracePart {
  readonly startedAt?: number | undefined;
  readonly scenario?: string;
  /**
   * The time span in which to look for events (default: no limit). Heartbeats outside the span are still
   * replayed.
   */
  readonly own?: TimeSpan;
  /**
   * The time for which this part of the trace was recorded (default: until the end of the last peer history).
   */
  readonly length?: Ms;
  stories(): Iterable<ScorablePeerHistory>;
}

/** One trace file, with the metadata from its header. */
export interface TraceFileInfo {
  readonly path: string;
  readonly about: TraceMetadata;
  readonly run: TracedScenarioRun | undefined;
  /** When this file begins, in ms since the epoch. Only set if the trace consists of several files. */
  readonly began?: number;
  /** The number of heartbeats in this file. Only meaningful if the trace consists of several files. */
  readonly heard: number;
}

/** The user's unparsed options that select the event to explain. */
export interface EventSelectionOptions {
  readonly peer?: string | undefined;
  /** The time of the event: an offset into the trace (`3h12m`), a time of day (`03:12`) or an ISO time. */
  readonly at?: string | undefined;
  /** The time zone in which `at` is interpreted (default: UTC). */
  readonly timeZone?: string | undefined;
}

/**
 * Counts the peers, heartbeats and recorded time that an explanation is based on, while the peer histories
 * are read.
 */
export class DataVolumeCounter {
  readonly #peers = new Set<NodeId>();
  #heartbeats = 0;
  #length: Ms = 0;
  #chapterLength: Ms = 0;

  add(story: ReplayablePeerHistory): void {
    this.#peers.add(story.link.from);
    this.#heartbeats += story.at.length;
    this.#chapterLength = Math.max(this.#chapterLength, story.time(story.until));
  }

  endChapter({ length = this.#chapterLength }: SearchableTracePart): void {
    this.#length += length;
    this.#chapterLength = 0;
  }

  get peers(): ReadonlySet<NodeId> {
    return this.#peers;
  }

  get basis(): Basis {
    return { heartbeats: this.#heartbeats, peers: this.#peers.size, length: this.#length };
  }
}

/**
 * Replays the current configuration on one part of a trace. Returns the event that the user asked about, and
 * the gap that came closest to its timeout.
 * @param tally Accumulates the amount of data that was read.
 */
export function findEventInTracePart(
  chapter: SearchableTracePart,
  { settings }: Pick<ExplainedConfiguration, 'settings'>,
  wanted: EventCriteria,
  tally: DataVolumeCounter,
): {
  readonly found?: EventToExplain | undefined;
  readonly closest?: EventSearch['closest'];
  readonly counts: RunErrorCounts;
} {
  const search = new EventSearch(settings.all.find(({ isToday }) => isToday)!, {
    ...wanted,
    within: chapter.own,
  });
  for (const story of chapter.stories()) {
    tally.add(story);
    search.add(story);
  }
  tally.endChapter(chapter);
  const { found, closest, tried, missedCrashes } = search;
  return { found, closest, counts: { falsePositives: tried.falsePositives, missedCrashes } };
}

/**
 * Builds the explanation of an event: its cause, and how alternative configurations would have handled it.
 * @param chapters The parts of the trace on which the alternatives are evaluated. The part with the event
 * comes first.
 */
export function explainEvent(
  { event, chapter }: { readonly event: EventToExplain; readonly chapter: SearchableTracePart },
  chapters: Iterable<SearchableTracePart>,
  setting: ExplainedConfiguration,
  interval: Ms,
): Omit<Explanation, 'recording'> {
  const incident = toClockTime(buildEventIncident(event, interval, setting.memory), event.story);
  const { settings } = setting;
  const alternatives =
    event.story.isImplied || event.story.hasUnknownDeadlines || event.kind === 'close call'
      ? []
      : [...selectAlternatives(event, settings), ...setting.against(incident.cause)];
  const searches = alternatives.map((alternative) => new EventSearch(alternative, undefined, interval));
  const tally = new DataVolumeCounter();
  const silence = new SharedSilence(event, interval);
  let isFirst = true;
  if (searches.length > 0)
    for (const evaluatedChapter of chapters) {
      for (const story of evaluatedChapter.stories()) {
        tally.add(story);
        if (isFirst) silence.add(story);
        for (const search of searches) search.add(story);
      }
      isFirst = false;
      tally.endChapter(evaluatedChapter);
    }
  const outcomes = alternatives.map((alternative, i) =>
    replayEventWithConfiguration(event, alternative, searches[i]!.tried),
  );
  const watchPauses = describeSubtractedPauses(event, incident);
  const remedy = outcomes.length > 0 ? chooseRemedy(event.kind, outcomes) : undefined;
  return {
    ...buildExplanationHeader(setting),
    ...(chapter.scenario !== undefined && { scenario: chapter.scenario }),
    ...(event.story.trial !== undefined && { trial: event.story.trial }),
    ...(chapter.startedAt !== undefined && { startedAt: chapter.startedAt }),
    incident,
    ...(watchPauses && { watchPauses }),
    ...describeSuspicion(event, incident),
    ...describeCrashAftermath(event),
    ...(silence.isShared && { together: silence.together }),
    outcomes,
    ...(remedy && { remedy }),
    basis: tally.basis,
  };
}

function describeSuspicion({ kind, story, from }: EventToExplain, { at, allowed }: Incident) {
  if (kind === 'close call' || story.trial !== undefined) return {};
  const suspectedAt = story.time(from);
  return {
    ...(Math.abs(suspectedAt - at - (allowed ?? 0)) > EVENT_TIME_TOLERANCE_MS && { suspectedAt }),
    ...(kind === 'false positive' && !story.isScored(from) && { isEarly: true as const }),
  };
}

/** Returns what became of a crashed peer afterwards, which the incident itself does not show. */
function describeCrashAftermath({
  kind,
  story: { ending, after },
}: EventToExplain): Pick<Explanation, 'after'> {
  if (!kind.endsWith('detection') || ending !== 'gone' || !after || after.what === 'recording ended')
    return {};
  return {
    after:
      after.what === 'silent now'
        ? { what: after.what, ...(after.unrecorded !== undefined && { unrecorded: after.unrecorded }) }
        : { what: after.what, until: after.until },
  };
}

/**
 * Counts how many peers were silent when one peer was suspected. If most were, the silence may have a common
 * cause, such as the network.
 */
class SharedSilence {
  readonly #event: EventToExplain;
  readonly #interval: Ms;
  readonly #silent = new Set<NodeId>();
  readonly #presentPeers = new Set<NodeId>();

  constructor(event: EventToExplain, interval: Ms) {
    this.#event = event;
    this.#interval = interval;
  }

  add({ trial, link, at, until, after, time }: ReplayablePeerHistory): void {
    const { story, from } = this.#event;
    // In a trace from `flatline watch`, each peer has its own time axis, so times are converted to a common
    // axis first.
    const moment = story.time(from);
    const end = after?.until ?? time(until);
    if (trial !== story.trial || link.to !== story.link.to || moment < time(at[0]!) || moment > end) return;
    this.#presentPeers.add(link.from);
    const next = partitionPoint(at.length, (row) => time(at[row]!) < moment);
    const last = at[Math.max(0, next - 1)]!;
    const silence = next < at.length ? at[next]! - last : end - time(last);
    if (silence > 2 * this.#interval) this.#silent.add(link.from);
  }

  get together() {
    return { silent: this.#silent.size, of: this.#presentPeers.size };
  }

  /** Whether there are at least three peers and more than half of them were silent. */
  get isShared(): boolean {
    const { silent, of } = this.together;
    return of >= 3 && silent > of / 2;
  }
}

/** How many faster and how many slower configurations are shown next to the current configuration. */
const NEIGHBOURS_PER_SIDE = 2;

/**
 * Returns the current configuration, and the next faster and slower configurations. If the event is a false
 * positive that none of them avoids, adds the first slower configuration that does.
 */
function selectAlternatives(
  event: EventToExplain,
  { all }: ExplainedConfiguration['settings'],
): WatchedConfiguration[] {
  const currentIndex = all.findIndex(({ isToday }) => isToday);
  const neighbours = all.slice(
    Math.max(0, currentIndex - NEIGHBOURS_PER_SIDE),
    currentIndex + NEIGHBOURS_PER_SIDE + 1,
  );
  const tolerates = (setting: WatchedConfiguration): boolean =>
    replayEventWithConfiguration(event, setting, { falsePositives: 0, allowed: 0 }).outcome === 'avoided';
  if (event.kind !== 'false positive' || neighbours.some(tolerates)) return neighbours;
  const longer = all.slice(currentIndex + NEIGHBOURS_PER_SIDE + 1).find(tolerates);
  return longer ? [...neighbours, longer] : neighbours;
}

/** Returns the fields that every explanation starts with: schema, version and the explained configuration. */
export function buildExplanationHeader({ kind, title, settings, repeats, isPast }: ExplainedConfiguration) {
  const today = settings.all.find(({ isToday }) => isToday)!.name;
  return {
    schema: EXPLANATION_SCHEMA,
    flatline: flatlineVersion(),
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

function buildEventIncident(event: EventToExplain, interval: Ms, memory: number | undefined): Incident {
  const { kind, row, from, story, judged, counted } = event;
  if (counted) return buildFalsePositiveIncident(story, judged, counted, interval);
  return buildIncident(
    story,
    judged,
    { kind, row, ...(kind === 'false positive' && { suspected: from }) },
    interval,
    memory,
  );
}

/**
 * Converts the times of an incident to clock time, which the user reads. Before the conversion, they leave
 * out the periods in which `flatline watch` was paused or off. Incidents of a run are returned unchanged.
 */
function toClockTime(incident: Incident, story: ReplayablePeerHistory): Incident {
  if (story.trial !== undefined) return incident;
  const { cause } = incident;
  return {
    ...incident,
    at: story.time(incident.at),
    heartbeats: incident.heartbeats.map((heartbeat) => ({ ...heartbeat, at: story.time(heartbeat.at) })),
    cause:
      'at' in cause
        ? { ...cause, at: story.time(cause.at) }
        : (spanCauseToClockTime(cause, story) as IncidentCause),
  };
}

function spanCauseToClockTime(cause: IncidentCause, { time }: ReplayablePeerHistory): IncidentCause {
  return 'from' in cause ? { ...cause, from: time(cause.from), until: time(cause.until) } : cause;
}

/** Throws if the user named a peer that does not appear in the trace. */
export function requireKnownPeer(peer: string | undefined, { peers }: DataVolumeCounter): void {
  if (peer === undefined || peers.has(peer)) return;
  throw new FlatlineError('unknown-name', `the trace has no peer ${peer}${didYouMean(peer, [...peers])}`, {
    where: 'flag --peer',
    fix: `use one of ${[...peers].slice(0, 8).join(', ')}`,
  });
}
