import { pipeline } from 'node:stream/promises';
import { stripVTControlCharacters } from 'node:util';
import { CsvError, parse } from 'csv-parse';
import type { Ms } from '../../base/model.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { fromCell } from '../../base/util/escape.ts';
import { arrivalsIn, withoutUnit } from './arrival-columns.ts';
import { ArrivalReader, TOTAL } from './arrival-table.ts';
import { mentionsFailure } from './cell-values.ts';
import {
  type CsvColumn,
  HEADER,
  headerAt,
  isComplete,
  MOST_ABOVE,
  REQUIRED,
  readHeader,
  separatorIn,
} from './csv-header.ts';
import { isLocalTime } from './daylight-saving.ts';
import type { ImportFormat, ImportJob } from './define.ts';
import { Fields, type TimeUnit } from './lines.ts';
import { LogClock } from './log-clock.ts';
import { DEFAULT_PEER, OBSERVER, SHIFTED_CLOCK } from './rows.ts';
import { nominalInterval } from './schedule.ts';
import { rowQuoter } from './secret-cells.ts';
import { TimestampCheck } from './timestamps.ts';

const MAX_RECORD = 65_536;
/** So many records say how the file writes numbers. */
const FIRST_RECORDS = 1000;

const csv: ImportFormat = {
  description:
    'one heartbeat per line, in any order: seq,sent_ms,arrived_ms and optionally peer. Leave arrived_ms empty for a lost heartbeat. Any other table also works if it has a column of dates or times. Give the unit of the times in the column name (time_s) or with --unit',
  options: ['clocks', 'unit', 'columns', 'up', 'down'],
  recognize: (head) => !/^\s*\{/.test(head[0] ?? '') && separatorIn(head) !== undefined,
  async read(job) {
    const unrelatedClocks = job.options.clocks === 'unrelated';
    const separator = separatorIn(job.log.head) ?? ',';
    const reader = new RecordReader(job, unrelatedClocks, separator);
    const parser = parse({
      bom: true,
      delimiter: separator,
      record_delimiter: ['\r\n', '\n'],
      relax_column_count: true,
      // titles can have quotes anywhere
      relax_quotes: true,
      skip_empty_lines: true,
      max_record_size: MAX_RECORD,
      on_record: (record: string[], { lines }) => {
        reader.add(record, lines);
        return undefined;
      },
    });
    try {
      await pipeline(job.log.bytes, parser, drain);
      reader.end();
    } catch (error) {
      if (error instanceof CsvError) throw reader.syntaxError(error);
      throw error;
    }
    if (reader.arrivals) return await reader.arrivals.end();
    reader.warnAboutGaps();
    return {
      interval: nominalInterval(job),
      sendTimes: 'stamped',
      unrelatedClocks,
      epoch: reader.epoch,
      hasLocalTimes: reader.hasLocalTimes,
      clock: unrelatedClocks ? SHIFTED_CLOCK : 'shared by sender and observer',
      method: 'send and arrival times as recorded',
    };
  },
};
export default csv;

async function drain(records: AsyncIterable<unknown>): Promise<void> {
  for await (const _ of records);
}

type NumberedRecord = readonly [record: readonly string[], line: number];

/** How programs write an empty cell. */
const NOTHING = /^(?:nan|null|none|n\/?a|nil|-|–)$/i;
const DATED = /\d:\d\d:\d\d/;
/** Such as 01/02/2026. */
const UNCLEAR = /^(?:0?\d|1[0-2])([/-])(?:0?\d|1[0-2])\1\d{2,4}\b/;

/** Without colours, if it was copied from a terminal. */
function withoutCodes(cell: string): string {
  return (cell.includes('\u001B') ? stripVTControlCharacters(cell) : cell).trim();
}

class RecordReader {
  /** For tables with other columns than those of flatline. */
  arrivals: ArrivalReader | undefined;
  hasLocalTimes = false;
  readonly #job: ImportJob;
  readonly #fields: Fields;
  readonly #timestamps: TimestampCheck;
  /** Until the header is known. */
  #first: NumberedRecord[] | undefined = [];
  #columns: Partial<Record<CsvColumn, number>> = {};
  /** Of columns with times. */
  #units: Partial<Record<CsvColumn, TimeUnit>> = {};
  #width = 0;
  /** For tables that have dates instead of milliseconds. */
  #dates: LogClock | undefined;
  readonly #separator: string;
  #quote: (record: readonly string[]) => string;
  /** Names by column. */
  #unusedColumns: readonly (readonly [column: number, name: string])[] = [];
  /** By link and incarnation. */
  readonly #numbers = new Map<string, { lowest: number; highest: number; rows: number }>();

  constructor(job: ImportJob, unrelated: boolean, separator: string) {
    this.#separator = separator;
    this.#quote = rowQuoter([], separator);
    this.#job = job;
    this.#fields = new Fields(job.log.file);
    this.#timestamps = new TimestampCheck({ sent: 'sent_ms', arrived: 'arrived_ms', unrelated });
  }

  /** The first records wait for one another: a header can be below a title, and one number explains another. */
  add(record: readonly string[], line: number): void {
    if (record.every((cell) => cell.trim() === '')) return;
    if (!this.#first) this.#read(record, line);
    else if (this.#first.push([record, line]) === FIRST_RECORDS) this.#begin(this.#first);
  }

  end(): void {
    if (this.#first?.length === 0)
      throw new FlatlineError('invalid-file', 'the file has no header', {
        where: this.#job.log.file,
        fix: HEADER,
      });
    if (this.#first) this.#begin(this.#first);
  }

  #begin(records: readonly NumberedRecord[]): void {
    this.#first = undefined;
    const all = records.map(([record]) => record);
    const { unit, columns: layout } = this.#job.options;
    const at = headerAt(all.slice(0, MOST_ABOVE), unit);
    const [header, line] = records[at]!;
    const table = isComplete(header, unit) ? undefined : arrivalsIn(all, unit, layout);
    if (table) {
      const times = all.slice(table.start).map((cells) => cells[table.time] ?? '');
      if (table.unit === undefined) this.#warnIfUnclear(times);
      else for (const text of times) this.#fields.numbers.learn(text);
      this.arrivals = new ArrivalReader(this.#job, table, all.slice(table.start), this.#separator);
      const headerIndex = all.findIndex(
        (cells) => table.header.length > 0 && table.header.every((name, i) => name === cells[i]?.trim()),
      );
      for (const [record, own] of records.slice(headerIndex < 0 ? table.start : headerIndex + 1))
        this.#read(record, own);
      return;
    }
    this.#fields.line = line;
    this.#columns = readHeader(header, this.#fields, this.#job);
    this.#refuseStatusOptions();
    this.#width = header.length;
    this.#quote = rowQuoter(header, this.#separator);
    const used = Object.values(this.#columns);
    this.#unusedColumns = [...header.map(withoutCodes).entries()].filter(
      ([column]) => !used.includes(column),
    );
    this.#job.unused.settle = 'leave arrived_ms empty for each heartbeat that was lost';
    for (const column of ['sent_ms', 'arrived_ms'] as const)
      this.#units[column] = withoutUnit(header[this.#columns[column]!]!, unit).unit ?? 'ms';
    const { numbers } = this.#fields;
    for (const [record] of records.slice(at + 1))
      for (const column of REQUIRED) numbers.learn(this.#text(record, column) ?? '', column === 'seq');
    const sent = records.slice(at + 1).flatMap(([record]) => this.#text(record, 'sent_ms') || []);
    if (sent.some((text) => DATED.test(text))) {
      this.#dates = new LogClock();
      this.#dates.recognize(sent);
      this.#warnIfUnclear(sent);
      this.hasLocalTimes = sent.every(isLocalTime);
    }
    for (const [record, own] of records.slice(at + 1)) this.#read(record, own);
  }

  #refuseStatusOptions(): void {
    const given = (['columns', 'up', 'down'] as const).find((option) => this.#job.options[option]);
    if (given)
      throw new FlatlineError(
        'unsupported',
        `--${given} does not apply to a table with ${REQUIRED.join(', ')}`,
        {
          where: `flag --${given}`,
          fix: 'remove the flag; an empty arrived_ms already marks a lost heartbeat',
        },
      );
  }

  #warnIfUnclear(dates: readonly string[]): void {
    const unclear = dates.find((text) => UNCLEAR.test(text));
    if (unclear !== undefined)
      this.#job.warn(
        `the order of day and month in "${unclear}" is ambiguous, so the date of the trace may be wrong`,
      );
  }

  /** In microseconds. */
  #time(text: string, column: CsvColumn, fix?: string): number {
    const at = this.#dates?.read(text);
    return at === undefined ? this.#fields.time(text, this.#units[column]!, column, fix) : 1000 * at;
  }

  /** Time 0 in milliseconds since 1970. */
  get epoch(): Ms {
    return this.#dates?.epoch || 0;
  }

  #text(record: readonly string[], column: CsvColumn): string | undefined {
    const at = this.#columns[column];
    return at === undefined || record[at] === undefined ? undefined : withoutCodes(record[at]);
  }

  #read(record: readonly string[], line: number): void {
    const fields = this.#fields;
    fields.line = line;
    if (this.arrivals) {
      this.arrivals.add(record.map(withoutCodes), fields);
      return;
    }
    const text = (column: CsvColumn): string | undefined => this.#text(record, column);
    // units below the header, another header, or the end of a code block
    if (!REQUIRED.some((column) => /\d/.test(text(column) ?? ''))) {
      const isHeader = /seq/i.test(text('seq') ?? '');
      this.#job.unused.addLine(
        { line, text: this.#quote(record) },
        !isHeader && record.some(mentionsFailure),
      );
      return;
    }
    if (record.length < this.#width || record.slice(this.#width).some((cell) => cell.trim() !== ''))
      throw fields.problem(`expected ${this.#width} fields, as in the header, not ${record.length}`);
    if (TOTAL.test(record[0]!))
      throw fields.problem(`"${record[0]}" is not a heartbeat`, { fix: 'remove the line below the table' });
    const { rows, peer: defaultPeer = DEFAULT_PEER } = this.#job;
    const seq = fields.seq(text('seq')!, 'seq');
    const sent = this.#time(text('sent_ms')!, 'sent_ms');
    const arrived = text('arrived_ms')!.replace(NOTHING, '');
    const incarnation = fields.seq(text('incarnation') ?? '0', 'incarnation');
    const name = fromCell(text('peer') ?? defaultPeer);
    const observer = fromCell(text('observer') ?? OBSERVER);
    if (name === '') throw fields.problem('expected the name of a sender', { field: 'peer' });
    if (observer === '') throw fields.problem('expected the name of an observer', { field: 'observer' });
    const peer = rows.peerIndex(name, observer);
    this.#count(`${peer}.${incarnation}`, seq);
    if (arrived === '') {
      // With restarts, the incarnation of a lost heartbeat is uncertain, and so is its order.
      if (this.#columns.incarnation === undefined) this.#timestamps.lost(fields, peer, seq, sent);
      rows.lost(peer, seq, sent);
      return;
    }
    const at = this.#time(arrived, 'arrived_ms', 'leave it empty if the heartbeat was lost');
    this.#timestamps.heard(fields, peer, seq, sent, at, incarnation);
    rows.heard(peer, seq, sent, at, incarnation);
    if (this.#unusedColumns.length === 0) return;
    const source = { line, text: this.#quote(record) };
    for (const [column, columnName] of this.#unusedColumns)
      this.#job.unused.addCell(column, columnName, withoutCodes(record[column]!), name, source);
  }

  #count(incarnation: string, seq: number): void {
    const numbers = this.#numbers.get(incarnation);
    if (!numbers) this.#numbers.set(incarnation, { lowest: seq, highest: seq, rows: 1 });
    else {
      numbers.lowest = Math.min(numbers.lowest, seq);
      numbers.highest = Math.max(numbers.highest, seq);
      numbers.rows++;
    }
  }

  /** Heartbeats without a row may have been lost, but only rows without an arrival say so. */
  warnAboutGaps(): void {
    let missing = 0;
    for (const { lowest, highest, rows } of this.#numbers.values())
      missing += Math.max(0, highest - lowest + 1 - rows);
    if (missing > 0)
      this.#job.warn(
        `${missing} sequence numbers have no row and are ignored; if these heartbeats were lost, add rows with an empty arrived_ms`,
      );
  }

  syntaxError({ message, ...details }: CsvError): Error {
    this.#fields.line = (details as { lines?: number }).lines ?? this.#fields.line;
    return this.#fields.problem(message, { fix: 'close or remove the quote; numbers do not need quotes' });
  }
}
