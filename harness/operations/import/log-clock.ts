/** Parses the timestamps of log lines in all common formats. */
import { stripVTControlCharacters } from 'node:util';
import type { Ms } from '../../base/model/cluster.ts';
import { findMax } from '../../base/stats/arrays.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { formatDateIso } from '../../base/util/format-time.ts';
import { DAY, HOUR, MINUTE, wallClockToUtcTimes } from '../../base/util/units.ts';
import { DateWordTranslator, ENGLISH_MONTH_ABBREVIATIONS } from './date-words.ts';

/**
 * How far a log's time may go backwards. Lines can be slightly out of order, and clocks go back by an hour in
 * autumn.
 */
export const MAX_LOG_TIME_REGRESSION_MS: Ms = 1.5 * HOUR;

/** Clocks change only at a multiple of this. */
const QUARTER_HOUR: Ms = 15 * MINUTE;

const MONTHS = ENGLISH_MONTH_ABBREVIATIONS.map((name) => name.toLowerCase());
const MONTH = `(?<name>${MONTHS.join('|')})[a-z]*`;
const TIME = String.raw`(?<hour>\d\d?):(?<minute>\d\d):(?<second>\d\d)(?:[.,:](?<fraction>\d+))?(?:\s?(?<half>[AP])(?:\.\s?)?M\b\.?)?(?<zone>(?:\s?(?:UTC|GMT))?\s?[+-]\d\d:?\d\d\b|[+-](?:0\d|1[0-4])\b(?![-:.]\d)|\s?(?:Z|UTC|GMT)\b)?`;

/** Patterns for timestamps that include a date, with the most informative formats first. */
const DATED_PATTERNS = [
  // ISO order: 2026-12-01 08:00:00,123, 2026-12-01T08:00:00.123Z or 2026/12/01 08:00:00. Kibana writes
  // 2026-12-01 @ 08:00:00.123.
  String.raw`(?<![\d.])(?<year>\d{4})[-/.](?<month>\d\d?)[-/.](?<day>\d\d?)(?:T|_|,? +(?:@ )?)${TIME}`,
  // Chinese, Japanese and Korean dates, as in 2026年12月1日 08:00:00.
  String.raw`(?<year>\d{4}) ?[年년] ?(?<month>\d\d?) ?[月월] ?(?<day>\d\d?) ?[日일]\D{0,9}?${TIME}`,
  // Dates without separators, as in 20261201 08:00:00.123. MySQL up to 5.6 writes 261201 8:00:00.
  String.raw`(?<!\d)(?<year>(?:20)?\d\d)(?<month>[01]\d)(?<day>[0-3]\d)(?:[T_-]| +)${TIME}`,
  // Numeric dates in any order: 12/01/2026 08:00:00, 1.12.2026 08:00:00 or 26/12/01 08:00:00. Which number is
  // the day becomes clear when the date changes.
  String.raw`(?<![\d.])(?<first>\d\d?)(?<between>[-/. ])(?<middle>\d\d?)\k<between>(?<last>\d{4}|\d\d),? ${TIME}`,
  // Day before month name. Redis writes 01 Dec 2026 08:00:00.123 (without the year before version 5), Erlang
  // 1-Dec-2026::08:00:00, and Apache 01/Dec/2026:08:00:00.
  String.raw`(?<!\d)(?<day>\d\d?)(?:[-/ ]|\. )${MONTH}[-/ ,.]{1,2}(?:(?<year>\d{4})(?::{1,2}|,? ))?${TIME}`,
  // Month name before day. Java writes Dec 01, 2026 8:00:00 AM, syslog Dec 1 08:00:00, and C Tue Dec 1
  // 08:00:00 2026.
  String.raw`\b${MONTH} +(?<day>\d\d?)(?:,? (?<year>\d{4}))?,? (?:@ )?${TIME}(?: (?<later>\d{4})\b(?![-/.]))?`,
  // The klog format of Kubernetes components, as in I1201 08:00:00.123456.
  String.raw`(?<![\w.])[IWEF](?<month>[01]\d)(?<day>[0-3]\d) ${TIME}`,
  // Unix time in seconds, as in 1796112000.123, or in milliseconds, microseconds or nanoseconds.
  String.raw`(?:^|[\s["|:])(?<epoch>1\d{9}(?:\.\d+)?|1\d{12}|1\d{15}|1\d{18})(?![\d.:])`,
];
const TIME_OF_DAY_PATTERN = String.raw`(?<![\d:])${TIME}`;
const FORMATS = [...DATED_PATTERNS, TIME_OF_DAY_PATTERN].map((pattern) => new RegExp(pattern, 'i'));
/** A quick test that rules out most lines without a timestamp. */
const HAS_TIME = /\d:\d\d:\d\d|1\d{9}/;
/** The formats with month names. A log in such a format may later turn out to use non-English names. */
const MONTH_NAME_FORMATS = FORMATS.filter(({ source }) => source.includes('<name>'));
/**
 * Fallback formats, anchored at the start of the line, for lines that differ from the log's usual format.
 * Unix times are excluded, because a bare number could be anything.
 */
const LINE_START_FORMATS = DATED_PATTERNS.slice(0, -1).map(
  (pattern) => new RegExp(String.raw`^\W{0,3}${pattern}`, 'i'),
);

const WHOLE_LINE_FORMATS = DATED_PATTERNS.map((pattern) => new RegExp(String.raw`^\W*${pattern}\W*$`, 'i'));
const MAX_TIMESTAMP_LINE_LENGTH = 50;
const LEVEL = /^\W*(?:TRACE|DEBUG|INFO|NOTICE|WARN|WARNING|ERROR|FATAL)\b/;

function isTimeAlone(line: string): boolean {
  return (
    line.length <= MAX_TIMESTAMP_LINE_LENGTH &&
    HAS_TIME.test(line) &&
    WHOLE_LINE_FORMATS.some((format) => format.test(line))
  );
}

/**
 * Returns whether records are preceded by lines that hold only a timestamp. Text copied from a log store's
 * web page can show the viewer's local time above each record, in addition to the record's own timestamp.
 */
function hasTimestampLinesAbove(lines: readonly string[]): boolean {
  const nonBlank = lines.filter((line) => line.trim() !== '');
  const below = nonBlank.filter((_, i) => i > 0 && isTimeAlone(nonBlank[i - 1]!));
  const dated = below.filter((line) => {
    const timeText = extractTimeText(line).replace(LEVEL, '');
    return !isTimeAlone(line) && LINE_START_FORMATS.some((format) => format.test(timeText));
  });
  return dated.length > 0 && 2 * dated.length >= below.length;
}

/** Matches the text that can precede a line's own timestamp, as opposed to a time inside its message. */
const BEGINS_LINE = /(?:^|["'\t\]}|])[\s[(]*$/;
/**
 * A log collector may put its own timestamp before the application's. At least this many lines with both are
 * needed to detect that. The value is a judgement call.
 */
const MIN_DOUBLY_STAMPED_LINES = 3;
/**
 * If lines have two timestamps, the first is ignored as a log collector's only if the second advances more
 * than this many times as far. For example, Loki can put the same time before all lines. The ratio is a
 * judgement call.
 */
const MIN_CLOCK_ADVANCE_RATIO = 10;

/**
 * Only this many leading characters are searched for a timestamp. A time further along is part of the
 * message.
 */
const TIMESTAMP_SEARCH_LENGTH = 150;
/** Captures the time field of a JSON line, which can be anywhere in the line. */
const JSON_TIME = /"(?:@?timestamp|time|ts|asctime|datetime|__REALTIME_TIMESTAMP)"\s*:\s*"?([^"]+)/i;

function extractTimeText(line: string): string {
  const [, field] = (line.startsWith('{') && JSON_TIME.exec(line)) || [];
  const timeText = field ?? line.slice(0, TIMESTAMP_SEARCH_LENGTH);
  return timeText.includes('\u001B') ? stripVTControlCharacters(timeText) : timeText;
}

/** Returns the text after a line's first timestamp, which may have been added by a log collector. */
function textAfterFirstTime(line: string, time: RegExp): string {
  const timeText = extractTimeText(line);
  const { 0: matched = '', index = 0 } = time.exec(timeText) ?? {};
  const rest = line.startsWith(timeText) ? line.slice(index + matched.length) : line.replace(timeText, '');
  return rest.slice(0, 2 * TIMESTAMP_SEARCH_LENGTH);
}

type Field =
  | ('year' | 'month' | 'name' | 'day' | 'later' | 'epoch')
  | ('first' | 'between' | 'middle' | 'last')
  | ('hour' | 'minute' | 'second' | 'fraction' | 'half' | 'zone');
type TimeFields = Readonly<Partial<Record<Field, string>>>;

/**
 * Detects a log's timestamp format and parses its timestamps. Only differences between times are meaningful,
 * unless the log includes years: then `epoch` gives the absolute date.
 */
export class LogTimestampParser {
  /** The resolution of the most recently parsed timestamp: 1 ms or 1 s. */
  precision: Ms = 1;
  /** Whether the timestamps include a date. If they do not, whole days without a line go unnoticed. */
  hasDates = true;
  /** Whether any timestamp has no offset from UTC, unless the user has said that they are in UTC. */
  hasLocalTimes = false;
  /** The year in which timestamps without one are taken to start, because their time zone needs it. */
  assumedYear: number | undefined;
  readonly #timeZone: string | undefined;
  /** The offsets of the time zone by quarter of an hour in local time: two if that time repeats. */
  readonly #offsets = new Map<Ms, readonly Ms[]>();
  /** The latest timestamp in the time zone, as the log has it, and the `shift` that applied to its date. */
  #lastLocal: { readonly at: Ms; readonly shift: Ms } | undefined;
  /** What is added to the times in the time zone, so that they go on evenly when `shift` changes. */
  #correction: Ms = 0;
  #format = FORMATS[0]!;
  /** The year to assume for timestamps that have none. */
  #year: number | undefined;
  #last = Number.NEGATIVE_INFINITY;
  /** The first UTC offset seen in the log. It also applies to timestamps without an offset. */
  #zone: Ms | undefined;
  #order: NumericDateParser | undefined;
  #leapDay: Ms = 0;
  readonly #words = new DateWordTranslator();
  /**
   * The format of the timestamp that a log collector put before each line's own timestamp, if there is one.
   */
  #collectorFormat: RegExp | undefined;
  #hasTimesAbove = false;

  /** @param timeZone The zone of the timestamps that have no offset. Without it, no clock ever changes. */
  constructor(timeZone?: string) {
    this.#timeZone = timeZone;
    if (timeZone !== undefined) this.#zone = 0;
  }

  /**
   * Detects the timestamp format.
   * @param head The log's first lines. Some may have no timestamp, or further times in their message.
   */
  recognize(head: readonly string[]): void {
    this.#collectorFormat = undefined;
    this.#hasTimesAbove = hasTimestampLinesAbove(head);
    const lines = this.#hasTimesAbove ? head.filter((line) => !isTimeAlone(line)) : head;
    this.#chooseFormat(this.#stripCollectorTimes(lines) ?? lines.map(extractTimeText));
  }

  #chooseFormat(texts: readonly string[]): void {
    const timeTexts = texts.map((text) => this.#words.recognize(text));
    const counts = FORMATS.map((format) => timeTexts.filter((timeText) => format.test(timeText)).length);
    const maxCount = findMax(counts);
    const index = counts.findIndex((count) => count >= maxCount / 2);
    this.#format = FORMATS[index]!;
    this.hasDates &&= index < DATED_PATTERNS.length || maxCount === 0;
    if (this.#year !== undefined) return;
    for (const timeText of timeTexts) {
      const { year, later = year } =
        FORMATS.map((format) => format.exec(timeText)?.groups).find(hasYear) ?? {};
      if (later) this.#year = Number(later);
    }
  }

  /**
   * Detects that a log collector put its own timestamp before lines that were written much earlier. That
   * timestamp barely advances, while the lines' own timestamps do. Returns each line's text after it, or
   * undefined if there is no such prefix.
   */
  #stripCollectorTimes(lines: readonly string[]): string[] | undefined {
    const collectorClock = new LogTimestampParser();
    const writerClock = new LogTimestampParser();
    collectorClock.#chooseFormat(lines.map(extractTimeText));
    const texts = lines.map((line) => textAfterFirstTime(line, collectorClock.#format));
    writerClock.#chooseFormat(texts);
    const times = lines.flatMap((line, i) => {
      const collectedAt = collectorClock.read(line);
      const writtenAt = writerClock.#find(texts[i]!);
      const before = texts[i]!.slice(0, writerClock.#format.exec(texts[i]!)?.index);
      const isOwn =
        collectedAt !== undefined &&
        writtenAt !== undefined &&
        writtenAt <= collectedAt &&
        BEGINS_LINE.test(before);
      return isOwn ? [[writtenAt, collectedAt] as const] : [];
    });
    const first = times[0];
    const last = times.at(-1);
    if (!first || times.length < Math.max(MIN_DOUBLY_STAMPED_LINES, lines.length / 2)) return undefined;
    const isOrdered = times.every(([writtenAt], i) => writtenAt >= (times[i - 1]?.[0] ?? writtenAt));
    if (!isOrdered || last![0] - first[0] <= MIN_CLOCK_ADVANCE_RATIO * Math.abs(last![1] - first[1]))
      return undefined;
    this.#collectorFormat = collectorClock.#format;
    return texts;
  }

  /**
   * Parses a line's timestamp into milliseconds since 1970, in the time zone of the first line. Returns
   * undefined for a line without a timestamp.
   */
  read(line: string): Ms | undefined {
    if (this.#hasTimesAbove && isTimeAlone(line)) return undefined;
    return this.#find(
      this.#collectorFormat ? textAfterFirstTime(line, this.#collectorFormat) : extractTimeText(line),
    );
  }

  #find(text: string): Ms | undefined {
    const timeText = this.#words.areForeign ? this.#words.translate(text) : text;
    const match =
      this.#format.exec(timeText) ?? (HAS_TIME.test(timeText) ? this.#matchOtherFormat(timeText) : null);
    return match?.groups && this.#toTimestamp(match.groups);
  }

  /** Matches a timestamp that is not in the log's usual format. */
  #matchOtherFormat(timeText: string): RegExpExecArray | null | undefined {
    const others = this.hasDates ? LINE_START_FORMATS : [];
    return this.#matchTranslated(timeText) ?? findFirstMatch(others, (format) => format.exec(timeText));
  }

  /**
   * Retries the usual format with the month name translated. A localized log can start with months that are
   * spelled as in English.
   */
  #matchTranslated(timeText: string): RegExpExecArray | null {
    if (this.#words.areForeign || !MONTH_NAME_FORMATS.includes(this.#format)) return null;
    return this.#format.exec(this.#words.translate(timeText));
  }

  /** The Unix time, in ms, that a parsed time of 0 corresponds to. NaN if the log has no year. */
  get epoch(): Ms {
    if (!this.hasDates || this.#year === undefined) return Number.NaN;
    return -(this.#zone ?? 0) - (this.#order?.shift ?? 0) - this.#correction;
  }

  #toTimestamp(fields: TimeFields): Ms {
    const { epoch, fraction, zone } = fields;
    this.precision = epoch || fraction ? 1 : 1000;
    if (epoch) {
      this.#year ??= 1970;
      return this.#remember(Math.round(Number(epoch) / 10 ** (epoch.split('.')[0]!.length - 13)));
    }
    const utcOffset = zone === undefined ? this.#zone : parseUtcOffset(zone);
    this.#zone ??= utcOffset;
    const local = this.#toLocalTime(fields);
    const needsTimeZone = zone === undefined && this.#timeZone !== undefined && this.#timeZone !== 'UTC';
    this.hasLocalTimes ||= needsTimeZone || utcOffset === undefined;
    if (needsTimeZone && !Number.isNaN(local)) return this.#remember(this.#convertFromTimeZone(local));
    return this.#remember(local + (this.#zone ?? 0) - (utcOffset ?? 0));
  }

  #convertFromTimeZone(local: Ms): Ms {
    const shift = this.#order?.shift ?? 0;
    const before = this.#lastLocal;
    // The earlier dates had their day and month swapped, and so may have got the offset of another season.
    if (before && before.shift !== shift)
      this.#correction = this.#last - before.at + this.#findOffsets(before.at - shift)[0]!;
    this.#lastLocal = { at: local, shift };
    const times = this.#findOffsets(local - shift).map((offset) => local - offset + this.#correction);
    // In the hour that repeats, a time that falls back has reached the second pass.
    return times.find((at) => at > this.#last - MINUTE) ?? times.at(-1)!;
  }

  #findOffsets(local: Ms): readonly Ms[] {
    const quarter = Math.floor(local / QUARTER_HOUR) * QUARTER_HOUR;
    return this.#offsets.getOrInsertComputed(quarter, () => {
      const times = quarter < Date.UTC(2001) ? undefined : wallClockToUtcTimes(this.#timeZone!, quarter);
      if (times?.length) return times.map((at) => quarter - at);
      const problem = times
        ? `the log has the time ${formatDateIso(local)}, which the clocks of ${this.#timeZone} skipped`
        : 'the times have no full date, so their offset from UTC is unknown';
      throw new FlatlineError('invalid-value', problem, {
        where: 'flag --time-zone',
        fix: times
          ? 'name the zone in which the log was written'
          : 'remove the flag, or write the date on each line',
      });
    });
  }

  #remember(at: Ms): Ms {
    this.#last = at;
    return at;
  }

  #toLocalTime(fields: TimeFields): Ms {
    const { year, later = year, day, first, between, middle, last } = fields;
    const time = timeOfDay(fields);
    if (first) {
      this.#order ??= new NumericDateParser(between === '.' ? ORDERS.slice(1) : ORDERS);
      const date = this.#order.read([first, middle!, last!].map(Number));
      this.#year ??= new Date(date).getUTCFullYear();
      return date + time;
    }
    if (!day) {
      // Without a date, a time of day that is well before the previous line's means that midnight has passed.
      const daysPassed = Math.ceil((this.#last - MAX_LOG_TIME_REGRESSION_MS - time) / DAY);
      return time + Math.max(0, daysPassed) * DAY;
    }
    const at = (fullYear: number): Ms =>
      Date.UTC(fullYear < 100 ? 2000 + fullYear : fullYear, parseMonth(fields) - 1, Number(day)) +
      time +
      (parseMonth(fields) > 2 ? this.#leapDay : 0);
    if (later) {
      this.#year ??= Number(later);
      return at(Number(later));
    }
    // If the year is unknown, assume a leap year once the log contains 29 February.
    if (this.#year === undefined && parseMonth(fields) === 2 && Number(day) === 29) this.#leapDay = DAY;
    if (this.#year === undefined && this.#timeZone !== undefined && this.#timeZone !== 'UTC') {
      const { year: thisYear } = Temporal.Now.plainDateISO('UTC');
      this.#leapDay = 0;
      this.assumedYear =
        at(thisYear) > Temporal.Now.instant().epochMilliseconds + DAY ? thisYear - 1 : thisYear;
      this.#year = this.assumedYear;
    }
    if (!Number.isFinite(this.#last)) return at(this.#year ?? 2001);
    let inferredYear = new Date(this.#last).getUTCFullYear();
    // Around New Year, lines from the end of the old year can follow the first lines of the new year.
    if (at(inferredYear) - this.#last > 360 * DAY) inferredYear--;
    while (
      at(inferredYear) < this.#last - MAX_LOG_TIME_REGRESSION_MS &&
      this.#last - at(inferredYear) > 180 * DAY
    )
      inferredYear++;
    return at(inferredYear);
  }
}

function findFirstMatch<T, R>(items: readonly T[], find: (item: T) => R | null): R | undefined {
  for (const item of items) {
    const result = find(item);
    if (result !== null) return result;
  }
  return undefined;
}

function parseMonth({ name, month }: TimeFields): number {
  return name ? MONTHS.indexOf(name.toLowerCase()) + 1 : Number(month);
}

function hasYear(fields: TimeFields | undefined): fields is TimeFields {
  return fields?.year !== undefined || fields?.later !== undefined;
}

function parseUtcOffset(text: string): Ms {
  const [, sign, hours, minutes] = /([+-])(\d\d):?(\d\d)?/.exec(text) ?? [];
  return (sign === '-' ? -1 : 1) * (Number(hours ?? 0) * HOUR + Number(minutes ?? 0) * MINUTE);
}

function timeOfDay({ hour, minute, second, fraction = '0', half }: TimeFields): Ms {
  const hours = half ? (Number(hour) % 12) + (half.toUpperCase() === 'P' ? 12 : 0) : Number(hour);
  const seconds = Number(second) + Number(`0.${fraction}`);
  return hours * HOUR + Number(minute) * MINUTE + Math.floor(1000 * seconds + 1e-6);
}

type Order = (numbers: readonly number[]) => readonly [year: number, month: number, day: number];
/**
 * The possible field orders of a numeric date: month first (American), day first (most other countries) and
 * year first.
 */
const ORDERS: readonly Order[] = [
  ([month, day, year]) => [year!, month!, day!],
  ([day, month, year]) => [year!, month!, day!],
  ([year, month, day]) => [year!, month!, day!],
];

/**
 * Parses ambiguous numeric dates such as 12/01/2026. A log advances day by day, so at the first change of
 * date, the day/month order that gives the smallest step is chosen.
 */
class NumericDateParser {
  /**
   * The offset that is added to every date if the first guess of the day/month order was wrong. For example,
   * 01/12 is first read as 12 January. If 02/12 follows, it is returned as 13 January, so that the log does
   * not jump by months.
   */
  shift: Ms = 0;
  #orders: readonly Order[];
  #before: readonly number[] | undefined;

  constructor(orders: readonly Order[]) {
    this.#orders = orders;
  }

  read(numbers: readonly number[]): Ms {
    const before = this.#before;
    this.#before = numbers;
    const possible = this.#orders.filter((order) => Number.isFinite(toUtcDate(order, numbers)));
    if (!before) this.#orders = possible;
    else if (this.#orders.length > 1 && numbers.some((number, i) => number !== before[i])) {
      const measureStep = (order: Order): Ms =>
        Math.abs(toUtcDate(order, numbers) - toUtcDate(order, before));
      const [nearest] = possible.toSorted((a, b) => measureStep(a) - measureStep(b));
      if (nearest) {
        this.shift = toUtcDate(this.#orders[0]!, before) - toUtcDate(nearest, before);
        this.#orders = [nearest];
      }
    }
    return this.#orders[0] ? toUtcDate(this.#orders[0], numbers) + this.shift : Number.NaN;
  }
}

/**
 * Converts three numbers in the given field order to a UTC date. Returns NaN if the month or day is out of
 * range.
 */
function toUtcDate(order: Order, numbers: readonly number[]): Ms {
  const [year, month, day] = order(numbers);
  const isDay = month >= 1 && month <= 12 && day >= 1 && day <= 31;
  return isDay ? Date.UTC(year < 100 ? 2000 + year : year, month - 1, day) : Number.NaN;
}
