/** Parses a column of times: dates, Unix times, or numbers with a unit. */
import { MINUTE } from '../../../base/util/units.ts';
import { addMissingSeconds, isTimestampCell, respellDate } from '../cell-values.ts';
import type { ImportJob } from '../define.ts';
import type { LineFieldParser, TimeUnit } from '../lines.ts';
import type { LogTimestampParser } from '../log-clock.ts';
import { findUnitInName } from '../names.ts';

/** Spreadsheets count days since 1900, so that this century has five digits before a long fraction. */
const SPREADSHEET_DATE = /^[45]\d{4}[.,]\d{7,}$/;

const SECOND_MICROS = 1_000_000;
const TIME_OF_DAY = /\d:\d\d/;
/** The unit of a Unix time, by the number of its whole digits. */
const UNIX_TIME_UNITS: Readonly<Record<number, TimeUnit>> = { 10: 's', 13: 'ms', 16: 'us', 19: 'ns' };

export class TimeColumn {
  readonly index: number;
  /** The unit of the numbers. Undefined if the column holds dates. */
  readonly unit: TimeUnit | undefined;
  /** Whether `--unit` is the unit of these times, and therefore not that of the latencies. */
  readonly takesUnitFlag: boolean = false;
  /** The step in which the latest time was written, in microseconds. */
  resolution = 0;
  readonly #name: string;
  readonly #dateIndex: number;
  readonly #clock: LogTimestampParser;
  readonly #fields: LineFieldParser;

  constructor({ index, name, dateIndex, rows, clock, fields, job, mayHaveLatency }: TimeColumnOptions) {
    this.index = index;
    this.#name = name;
    this.#dateIndex = dateIndex;
    this.#clock = clock;
    this.#fields = fields;
    const texts = rows.map((cells) => this.#getText(cells)).filter((text) => /\p{Nd}/u.test(text));
    if (texts.some((text) => TIME_OF_DAY.test(text))) {
      clock.recognize(texts.map(addMissingSeconds));
      return;
    }
    for (const text of texts) fields.numbers.learn(text);
    const unixTime = texts.find(isTimestampCell);
    const unixUnit =
      unixTime && texts.filter(isTimestampCell).length > texts.length / 2
        ? UNIX_TIME_UNITS[unixTime.split('.')[0]!.length]
        : undefined;
    const flag = unixUnit && mayHaveLatency ? undefined : job.options.unit;
    this.unit = flag ?? findUnitInName(name) ?? unixUnit;
    this.takesUnitFlag = flag !== undefined;
    if (
      this.unit === undefined &&
      texts.filter((text) => SPREADSHEET_DATE.test(text)).length > texts.length / 2
    )
      throw fields.error(`the numbers in "${name}" look like the days of a spreadsheet`, {
        fix: 'format the column as a date with seconds, and export it again; --unit would misread it',
      });
    if (this.unit === undefined)
      throw fields.error(`the numbers in "${name}" have neither a unit nor a date`, {
        fix: 'set the unit with --unit s, or put it in the column name, such as time_s or "time (ms)"',
      });
  }

  /** Returns the time in microseconds, or undefined if the cell is not meant to be a time. */
  read(cells: readonly string[]): number | undefined {
    const text = this.#getText(cells);
    if (this.unit !== undefined) {
      if (!/\p{Nd}/u.test(text)) return undefined;
      this.resolution = this.unit === 's' && /^\d+$/.test(text) ? SECOND_MICROS : 0;
      return this.#fields.time(text, this.unit, this.#name);
    }
    const complete = addMissingSeconds(text);
    const at = isTimestampCell(text) ? this.#clock.read(complete) : undefined;
    if (complete !== text) this.resolution = 1000 * MINUTE;
    else this.resolution = this.#clock.precision > 1 ? SECOND_MICROS : 0;
    return at === undefined || Number.isNaN(at) ? undefined : 1000 * at;
  }

  #getText(cells: readonly string[]): string {
    const time = respellDate(cells[this.index] ?? '');
    return this.#dateIndex < 0 ? time : `${cells[this.#dateIndex] ?? ''} ${time}`.trim();
  }
}

interface TimeColumnOptions {
  readonly index: number;
  readonly name: string;
  /** The column that has the date of a time of day, or -1. */
  readonly dateIndex: number;
  /** The first rows, from which the notation is detected. */
  readonly rows: readonly (readonly string[])[];
  readonly clock: LogTimestampParser;
  readonly fields: LineFieldParser;
  readonly job: ImportJob;
  /** Whether `--unit` may be meant for another column. */
  readonly mayHaveLatency: boolean;
}
