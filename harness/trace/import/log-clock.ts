/** Reads the times of log lines, in any spelling that is in use. */
import { stripVTControlCharacters } from 'node:util';
import type { Ms } from '../../base/model.ts';
import { greatest } from '../../base/stats/arrays.ts';
import { DAY, HOUR, MINUTE } from '../../base/util/units.ts';
import { DateWords, ENGLISH } from './date-words.ts';

/** Lines can be slightly out of order, and the clock goes back by an hour in autumn. */
export const SLACK: Ms = 1.5 * HOUR;

const MONTHS = ENGLISH.map((name) => name.toLowerCase());
const MONTH = `(?<name>${MONTHS.join('|')})[a-z]*`;
const TIME = String.raw`(?<hour>\d\d?):(?<minute>\d\d):(?<second>\d\d)(?:[.,:](?<fraction>\d+))?(?:\s?(?<half>[AP])(?:\.\s?)?M\b\.?)?(?:\s?(?<zone>Z\b|[+-]\d\d:?\d\d\b))?`;

/** Those that say most come first. */
const DATED = [
  // 2026-12-01 08:00:00,123 or 2026-12-01T08:00:00.123Z or 2026/12/01 08:00:00; Kibana: 2026-12-01 @ 08:00:00.123
  String.raw`(?<![\d.])(?<year>\d{4})[-/.](?<month>\d\d?)[-/.](?<day>\d\d?)(?:T|_|,? +(?:@ )?)${TIME}`,
  // 2026年12月1日 08:00:00
  String.raw`(?<year>\d{4}) ?[年년] ?(?<month>\d\d?) ?[月월] ?(?<day>\d\d?) ?[日일]\D{0,9}?${TIME}`,
  // 20261201 08:00:00.123; MySQL up to 5.6: 261201  8:00:00
  String.raw`(?<!\d)(?<year>(?:20)?\d\d)(?<month>[01]\d)(?<day>[0-3]\d)(?:[T_-]| +)${TIME}`,
  // 12/01/2026 08:00:00, 1.12.2026 08:00:00 or 26/12/01 08:00:00: which number is the day shows when the date changes
  String.raw`(?<![\d.])(?<first>\d\d?)(?<between>[-/. ])(?<middle>\d\d?)\k<between>(?<last>\d{4}|\d\d),? ${TIME}`,
  // Redis: 01 Dec 2026 08:00:00.123, without a year before version 5; Erlang: 1-Dec-2026::08:00:00; Apache: 01/Dec/2026:08:00:00
  String.raw`(?<!\d)(?<day>\d\d?)(?:[-/ ]|\. )${MONTH}[-/ ,.]{1,2}(?:(?<year>\d{4})(?::{1,2}|,? ))?${TIME}`,
  // Java: Dec 01, 2026 8:00:00 AM; syslog: Dec  1 08:00:00; C: Tue Dec  1 08:00:00 2026
  String.raw`\b${MONTH} +(?<day>\d\d?)(?:,? (?<year>\d{4}))?,? (?:@ )?${TIME}(?: (?<later>\d{4})\b(?![-/.]))?`,
  // programs of Kubernetes: I1201 08:00:00.123456
  String.raw`(?<![\w.])[IWEF](?<month>[01]\d)(?<day>[0-3]\d) ${TIME}`,
  // 1796112000.123, or in milliseconds, microseconds or nanoseconds
  String.raw`(?:^|[\s["|:])(?<epoch>1\d{9}(?:\.\d+)?|1\d{12}|1\d{15}|1\d{18})(?![\d.:])`,
];
const UNDATED = String.raw`(?<![\d:])${TIME}`;
const FORMATS = [...DATED, UNDATED].map((pattern) => new RegExp(pattern, 'i'));
/** Most lines without a time have nothing like it. */
const HAS_TIME = /\d:\d\d:\d\d|1\d{9}/;
/** Lines of the same log can have months that are spelled otherwise. */
const NAMED = FORMATS.filter(({ source }) => source.includes('<name>'));
/** For lines that differ from most others. A bare number there can be anything. */
const AT_THE_START = DATED.slice(0, -1).map((pattern) => new RegExp(String.raw`^\W{0,3}${pattern}`, 'i'));

const ALONE = DATED.map((pattern) => new RegExp(String.raw`^\W*${pattern}\W*$`, 'i'));
const LONGEST_ALONE = 50;
const LEVEL = /^\W*(?:TRACE|DEBUG|INFO|NOTICE|WARN|WARNING|ERROR|FATAL)\b/;

function isTimeAlone(line: string): boolean {
  return line.length <= LONGEST_ALONE && HAS_TIME.test(line) && ALONE.some((format) => format.test(line));
}

/** Copied from the page of a log store, each record can be below a time in the zone of the reader, although it has its own. */
function haveTimesAbove(lines: readonly string[]): boolean {
  const written = lines.filter((line) => line.trim() !== '');
  const below = written.filter((_, i) => i > 0 && isTimeAlone(written[i - 1]!));
  const dated = below.filter((line) => {
    const place = placeOfTime(line).replace(LEVEL, '');
    return !isTimeAlone(line) && AT_THE_START.some((format) => format.test(place));
  });
  return dated.length > 0 && 2 * dated.length >= below.length;
}

/** What is before the time of a line, unlike one in its message. */
const BEGINS_LINE = /(?:^|["'\t\]}|])[\s[(]*$/;
/** So many lines show whose time it is. */
const FEWEST = 3;
const MUCH = 10;

/** Times further on belong to the message. */
const HEAD = 150;
/** JSON can have its time at the end. */
const JSON_TIME = /"(?:@?timestamp|time|ts|asctime|datetime|__REALTIME_TIMESTAMP)"\s*:\s*"?([^"]+)/i;

function placeOfTime(line: string): string {
  const [, field] = (line.startsWith('{') && JSON_TIME.exec(line)) || [];
  const place = field ?? line.slice(0, HEAD);
  return place.includes('\u001B') ? stripVTControlCharacters(place) : place;
}

/** The text behind the first time, which can be that of a collector. */
function behindTime(line: string, time: RegExp): string {
  const place = placeOfTime(line);
  const { 0: found = '', index = 0 } = time.exec(place) ?? {};
  const rest = line.startsWith(place) ? line.slice(index + found.length) : line.replace(place, '');
  return rest.slice(0, 2 * HEAD);
}

type Field =
  | ('year' | 'month' | 'name' | 'day' | 'later' | 'epoch')
  | ('first' | 'between' | 'middle' | 'last')
  | ('hour' | 'minute' | 'second' | 'fraction' | 'half' | 'zone');
type FoundTime = Readonly<Partial<Record<Field, string>>>;

/** Only the differences between times count, except that a log with years also has dates. */
export class LogClock {
  /** Of the last time that was read. */
  precision: Ms = 1;
  /** Whether lines say when a day has passed. If not, days without a line are missing. */
  hasDates = true;
  #format = FORMATS[0]!;
  /** For lines without one. */
  #year: number | undefined;
  #last = Number.NEGATIVE_INFINITY;
  /** Other lines of the log can have none. */
  #zone: Ms | undefined;
  #order: NumberedDate | undefined;
  #leapDay: Ms = 0;
  readonly #words = new DateWords();
  /** Of the time before that of the line, if it is one of collection. */
  #collected: RegExp | undefined;
  #hasTimesAbove = false;

  /** @param head the first lines of a log; some can be without a time, or have others in their message */
  recognize(head: readonly string[]): void {
    this.#collected = undefined;
    this.#hasTimesAbove = haveTimesAbove(head);
    const lines = this.#hasTimesAbove ? head.filter((line) => !isTimeAlone(line)) : head;
    this.#choose(this.#behindCollection(lines) ?? lines.map(placeOfTime));
  }

  #choose(texts: readonly string[]): void {
    const places = texts.map((text) => this.#words.recognize(text));
    const counts = FORMATS.map((format) => places.filter((place) => format.test(place)).length);
    const most = greatest(counts);
    const index = counts.findIndex((count) => count >= most / 2);
    this.#format = FORMATS[index]!;
    this.hasDates &&= index < DATED.length || most === 0;
    if (this.#year !== undefined) return;
    for (const place of places) {
      const { year, later = year } = FORMATS.map((format) => format.exec(place)?.groups).find(hasYear) ?? {};
      if (later) this.#year = Number(later);
    }
  }

  /** Collectors can put their own time before lines that are much older: it hardly goes on while the other does. */
  #behindCollection(lines: readonly string[]): string[] | undefined {
    const collected = new LogClock();
    const written = new LogClock();
    collected.#choose(lines.map(placeOfTime));
    const texts = lines.map((line) => behindTime(line, collected.#format));
    written.#choose(texts);
    const times = lines.flatMap((line, i) => {
      const late = collected.read(line);
      const early = written.#find(texts[i]!);
      const before = texts[i]!.slice(0, written.#format.exec(texts[i]!)?.index);
      const isOwn = late !== undefined && early !== undefined && early <= late && BEGINS_LINE.test(before);
      return isOwn ? [[early, late] as const] : [];
    });
    const first = times[0];
    const last = times.at(-1);
    if (!first || times.length < Math.max(FEWEST, lines.length / 2)) return undefined;
    const isOrdered = times.every(([early], i) => early >= (times[i - 1]?.[0] ?? early));
    if (!isOrdered || last![0] - first[0] <= MUCH * Math.abs(last![1] - first[1])) return undefined;
    this.#collected = collected.#format;
    return texts;
  }

  /** Milliseconds since 1970 in the time zone of the first line, or undefined for a line without a time. */
  read(line: string): Ms | undefined {
    if (this.#hasTimesAbove && isTimeAlone(line)) return undefined;
    return this.#find(this.#collected ? behindTime(line, this.#collected) : placeOfTime(line));
  }

  #find(text: string): Ms | undefined {
    const place = this.#words.areForeign ? this.#words.translate(text) : text;
    const found = this.#format.exec(place) ?? (HAS_TIME.test(place) ? this.#otherwise(place) : null);
    return found?.groups && this.#complete(found.groups);
  }

  /** A time that is written in another way than most. */
  #otherwise(place: string): RegExpExecArray | null | undefined {
    const others = this.hasDates ? AT_THE_START : [];
    return this.#inWords(place) ?? firstOf(others, (format) => format.exec(place));
  }

  /** The first months of a log can be spelled as in English, and later ones not. */
  #inWords(place: string): RegExpExecArray | null {
    if (this.#words.areForeign || !NAMED.includes(this.#format)) return null;
    return this.#format.exec(this.#words.translate(place));
  }

  /** What a time of 0 is in milliseconds since 1970; unknown without a year. */
  get epoch(): Ms {
    if (!this.hasDates || this.#year === undefined) return Number.NaN;
    return -(this.#zone ?? 0) - (this.#order?.shift ?? 0);
  }

  #complete(found: FoundTime): Ms {
    const { epoch, fraction, zone } = found;
    this.precision = epoch || fraction ? 1 : 1000;
    if (epoch) {
      this.#year ??= 1970;
      return this.#remember(Math.round(Number(epoch) / 10 ** (epoch.split('.')[0]!.length - 13)));
    }
    const ahead = zone === undefined ? this.#zone : zoneOf(zone);
    this.#zone ??= ahead;
    return this.#remember(this.#dated(found) + (this.#zone ?? 0) - (ahead ?? 0));
  }

  #remember(at: Ms): Ms {
    this.#last = at;
    return at;
  }

  #dated(found: FoundTime): Ms {
    const { year, later = year, day, first, between, middle, last } = found;
    const time = timeOfDay(found);
    if (first) {
      this.#order ??= new NumberedDate(between === '.' ? ORDERS.slice(1) : ORDERS);
      const date = this.#order.read([first, middle!, last!].map(Number));
      this.#year ??= new Date(date).getUTCFullYear();
      return date + time;
    }
    if (!day) {
      // midnight has passed since the last line
      const missing = Math.ceil((this.#last - SLACK - time) / DAY);
      return time + Math.max(0, missing) * DAY;
    }
    const at = (of: number): Ms =>
      Date.UTC(of < 100 ? 2000 + of : of, monthOf(found) - 1, Number(day)) +
      time +
      (monthOf(found) > 2 ? this.#leapDay : 0);
    if (later) {
      this.#year ??= Number(later);
      return at(Number(later));
    }
    // in a year that nobody knows, there was a 29 February if the log has one
    if (this.#year === undefined && monthOf(found) === 2 && Number(day) === 29) this.#leapDay = DAY;
    if (!Number.isFinite(this.#last)) return at(this.#year ?? 2001);
    let own = new Date(this.#last).getUTCFullYear();
    // the first lines of a year can be followed by the last ones of the year before
    if (at(own) - this.#last > 360 * DAY) own--;
    while (at(own) < this.#last - SLACK && this.#last - at(own) > 180 * DAY) own++;
    return at(own);
  }
}

function firstOf<T, R>(all: readonly T[], find: (one: T) => R | null): R | undefined {
  for (const one of all) {
    const found = find(one);
    if (found !== null) return found;
  }
  return undefined;
}

function monthOf({ name, month }: FoundTime): number {
  return name ? MONTHS.indexOf(name.toLowerCase()) + 1 : Number(month);
}

function hasYear(found: FoundTime | undefined): found is FoundTime {
  return found?.year !== undefined || found?.later !== undefined;
}

function zoneOf(text: string): Ms {
  const [, sign, hours, minutes] = /([+-])(\d\d):?(\d\d)/.exec(text) ?? [];
  return (sign === '-' ? -1 : 1) * (Number(hours ?? 0) * HOUR + Number(minutes ?? 0) * MINUTE);
}

function timeOfDay({ hour, minute, second, fraction = '0', half }: FoundTime): Ms {
  const hours = half ? (Number(hour) % 12) + (half.toUpperCase() === 'P' ? 12 : 0) : Number(hour);
  const seconds = Number(second) + Number(`0.${fraction}`);
  return hours * HOUR + Number(minute) * MINUTE + Math.floor(1000 * seconds + 1e-6);
}

type Order = (numbers: readonly number[]) => readonly [year: number, month: number, day: number];
/** Americans write the month first, and most others the day. */
const ORDERS: readonly Order[] = [
  ([month, day, year]) => [year!, month!, day!],
  ([day, month, year]) => [year!, month!, day!],
  ([year, month, day]) => [year!, month!, day!],
];

/** A date such as 12/01/2026. Logs go on from day to day, so the right order is the one in which least time passes. */
class NumberedDate {
  /** What to add so that times before the order was known fit together with those after. */
  shift: Ms = 0;
  #orders: readonly Order[];
  #before: readonly number[] | undefined;

  constructor(orders: readonly Order[]) {
    this.#orders = orders;
  }

  read(numbers: readonly number[]): Ms {
    const before = this.#before;
    this.#before = numbers;
    const possible = this.#orders.filter((order) => Number.isFinite(dateOf(order, numbers)));
    if (!before) this.#orders = possible;
    else if (this.#orders.length > 1 && numbers.some((number, i) => number !== before[i])) {
      const stepOf = (order: Order): Ms => Math.abs(dateOf(order, numbers) - dateOf(order, before));
      const [nearest] = possible.toSorted((a, b) => stepOf(a) - stepOf(b));
      if (nearest) {
        this.shift = dateOf(this.#orders[0]!, before) - dateOf(nearest, before);
        this.#orders = [nearest];
      }
    }
    return this.#orders[0] ? dateOf(this.#orders[0], numbers) + this.shift : Number.NaN;
  }
}

/** NaN if there is no such day. */
function dateOf(order: Order, numbers: readonly number[]): Ms {
  const [year, month, day] = order(numbers);
  const isDay = month >= 1 && month <= 12 && day >= 1 && day <= 31;
  return isDay ? Date.UTC(year < 100 ? 2000 + year : year, month - 1, day) : Number.NaN;
}
