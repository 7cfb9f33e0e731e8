/** Arranges a timeline in rows, and words what each of its marks means. Times are in seconds since the warm-up. */
import type { Ms } from '../../../harness/base/model/cluster.ts';
import type {
  CheckMoment,
  TimelineLane,
  TimelineSuspicion,
  TrialTimeline,
} from '../../../harness/base/result/timeline.ts';
import { unique } from '../../../harness/base/stats/arrays.ts';
import { formatDurationSpaced } from '../../../harness/base/util/format-time.ts';
import type { TimeSpan } from '../../../harness/trace/timeline.ts';
import { formatFaultName } from '../../wording/fault-text.ts';
import { formatAbbreviatedList } from '../../wording/text.ts';

export type MarkKind =
  | 'warmup'
  | 'fault'
  | 'state'
  | 'observer'
  | 'arrived'
  | 'lost'
  | 'uncounted'
  | 'detection'
  | 'mistake'
  | 'moment';

interface PlacedText {
  readonly text: string;
  readonly y: number;
}

interface TimelineMark {
  readonly kind: MarkKind;
  readonly from: number;
  readonly until: number;
  /** In pixels from the top of the plot. */
  readonly top: number;
  readonly bottom: number;
  /** What the mark is, without its times. */
  readonly text: string;
  readonly label?: PlacedText;
}

export interface TimelineLayout {
  readonly from: number;
  readonly until: number;
  readonly height: number;
  /** The names of the rows, to the left of the plot. */
  readonly names: readonly PlacedText[];
  /** The marks with labels are in the order of time within each row. */
  readonly marks: readonly TimelineMark[];
}

/** A configuration whose suspicions are drawn. */
export interface DrawnRow {
  readonly label: string;
  readonly name: string;
}

const ROW_HEIGHT_PX = 22;
const BAR_ROW_HEIGHT_PX = 16;
const LANE_GAP_PX = 10;

const STATE_WORDS = { up: 'up', down: 'crashed', stalled: 'paused', cut: 'partitioned' } as const;
const SUSPICION_KINDS = {
  detection: 'detection',
  'false positive': 'mistake',
  'not counted': 'uncounted',
} as const;
const MOMENT_LABELS: Readonly<Record<CheckMoment['kind'], string>> = {
  'false positive': 'false positive for',
  detection: 'detected after',
  'undetected crash': 'undetected for',
  silence: 'silent for',
};

export function layOutTimeline(timeline: TrialTimeline, rows: readonly DrawnRow[]): TimelineLayout {
  const sheet = new Sheet(timeline);
  sheet.addFaults();
  sheet.addObservers();
  for (const lane of timeline.lanes) sheet.addLane(lane, rows);
  return sheet.finish();
}

/** Fills the rows of a timeline from top to bottom. */
class Sheet {
  readonly #timeline: TrialTimeline;
  readonly #names: PlacedText[] = [];
  readonly #marks: TimelineMark[] = [];
  #height = 0;

  constructor(timeline: TrialTimeline) {
    this.#timeline = timeline;
    if (this.#showsWarmup) this.#height += BAR_ROW_HEIGHT_PX;
  }

  addFaults(): void {
    const { faults, lanes } = this.#timeline;
    const peerCount = unique(lanes.map(({ peer }) => peer)).length;
    for (const [fault, spans] of Map.groupBy(faults, ({ name }) => name)) {
      const name = formatFaultName({ fault });
      // Faults of one kind share a row, unless they overlap.
      const rows: { readonly top: number; until: Ms }[] = [];
      for (const span of spans) {
        if (rows.every(({ until }) => until > span.from))
          rows.push({ top: this.#addRow(name, ROW_HEIGHT_PX), until: span.from });
        const row = rows.find(({ until }) => until <= span.from)!;
        row.until = span.until;
        const target = span.peers.length < peerCount ? `on ${formatAbbreviatedList(span.peers)}` : '';
        const text = [name, span.strength, target].filter(Boolean).join(' ');
        this.#addBand('fault', span, row.top, text, text);
      }
    }
  }

  addObservers(): void {
    for (const [observer, [lane]] of Map.groupBy(this.#timeline.lanes, (lane) => lane.observer)) {
      if (lane!.observerStates.length === 0) continue;
      const top = this.#addRow(observer, ROW_HEIGHT_PX);
      for (const span of lane!.observerStates) {
        const word = STATE_WORDS[span.state];
        this.#addBand('observer', span, top, `${observer} ${word}`, word);
      }
    }
  }

  addLane(lane: TimelineLane, rows: readonly DrawnRow[]): void {
    const { peer, observer } = lane;
    const { lanes } = this.#timeline;
    const moments = this.#timeline.moments.filter(
      (moment) => moment.peer === peer && moment.observer === observer,
    );
    this.#height += moments.length > 0 ? BAR_ROW_HEIGHT_PX + LANE_GAP_PX / 2 : LANE_GAP_PX;
    const name = lanes.every((other) => other.observer === observer) ? peer : `${peer} → ${observer}`;
    const top = this.#addRow(name, ROW_HEIGHT_PX);
    for (const span of lane.peerStates) {
      const word = STATE_WORDS[span.state];
      this.#addBand('state', span, top, `${peer} ${word}`, word);
    }
    const middle = top + ROW_HEIGHT_PX / 2;
    for (const at of lane.arrived)
      this.#add('arrived', { from: at, until: at }, middle - 6, middle + 6, `${name}: heartbeat arrived`);
    for (const at of lane.lost)
      this.#add('lost', { from: at, until: at }, middle, middle + 0.1, `${name}: lost heartbeat sent`);

    for (const row of rows) {
      const barTop = this.#addRow(rows.length > 1 ? row.name : '', BAR_ROW_HEIGHT_PX);
      for (const suspicion of lane.suspicions.filter(({ row: label }) => label === row.label)) {
        const kind = SUSPICION_KINDS[suspicion.kind];
        // A false positive is also thicker than the other bars.
        const inset = kind === 'mistake' ? 2 : 6;
        const text = `${row.name} suspected ${peer}: ${describeSuspicion(suspicion)}`;
        this.#add(kind, suspicion, barTop + inset, barTop + BAR_ROW_HEIGHT_PX - inset, text);
      }
    }
    for (const moment of moments.toSorted((a, b) => a.from - b.from)) {
      const text = `${MOMENT_LABELS[moment.kind]} ${formatDurationSpaced(moment.until - moment.from)}`;
      const label = { text, y: top - BAR_ROW_HEIGHT_PX / 2 };
      this.#add('moment', moment, top, this.#height + 1, `${peer}: ${text}`, label);
    }
  }

  finish(): TimelineLayout {
    const { from, until, warmup } = this.#timeline;
    const height = this.#height + LANE_GAP_PX / 2;
    if (this.#showsWarmup) {
      const label = { text: 'warm-up', y: BAR_ROW_HEIGHT_PX / 2 };
      this.#add('warmup', { from: 0, until: warmup }, 0, height, 'warm-up, not scored', label);
    }
    const names = this.#names;
    return { from: this.#toSeconds(from), until: this.#toSeconds(until), height, names, marks: this.#marks };
  }

  get #showsWarmup(): boolean {
    return this.#timeline.from < this.#timeline.warmup;
  }

  /** Returns the top of the new row. */
  #addRow(name: string, height: number): number {
    const top = this.#height;
    this.#height += height;
    if (name !== '') this.#names.push({ text: name, y: top + height / 2 });
    return top;
  }

  #addBand(kind: MarkKind, span: TimeSpan, top: number, text: string, label: string): void {
    this.#add(kind, span, top + 2, top + ROW_HEIGHT_PX - 2, text, {
      text: label,
      y: top + ROW_HEIGHT_PX / 2,
    });
  }

  #add(kind: MarkKind, span: TimeSpan, top: number, bottom: number, text: string, label?: PlacedText): void {
    const from = this.#toSeconds(span.from);
    const until = this.#toSeconds(span.until);
    this.#marks.push({ kind, from, until, top, bottom, text, ...(label && { label }) });
  }

  #toSeconds(time: Ms): number {
    return toTimelineSeconds(this.#timeline, time);
  }
}

export function toTimelineSeconds({ warmup }: TrialTimeline, time: Ms): number {
  return Math.round(time - warmup) / 1000;
}

function describeSuspicion(suspicion: TimelineSuspicion): string {
  if (suspicion.kind !== 'detection') return suspicion.kind;
  return `detection, ${formatDurationSpaced(suspicion.from - suspicion.crashedAt)} after the crash`;
}
