/** Parses the cells of a row that say when a probe was sent, on which link, and with which number. */
import { memoize } from '../../../base/stats/memoize.ts';
import { unescapeCsvFormula } from '../../../base/util/escape.ts';
import { findClosestName } from '../../../base/util/suggest.ts';
import { containsFailureWord, EMPTY_CELL_REGEX } from '../cell-values.ts';
import type { ColumnRole } from '../column-roles.ts';
import type { ImportJob, LogCalendar } from '../define.ts';
import type { NumberedLogLine } from '../lines.ts';
import { formatMicros, LineFieldParser } from '../lines.ts';
import { LogTimestampParser } from '../log-clock.ts';
import { normalizeColumnName } from '../names.ts';
import type { Probe } from '../probes/collector.ts';
import { toSafeSenderName } from '../sender-names.ts';
import { findColumns, isTimeRole, type TableLayout } from './layout.ts';
import { TimeColumn } from './times.ts';

/** The probe of a row, before its status and its latency are known. */
export interface TableRow extends Probe {
  readonly line: number;
  readonly peer: string | undefined;
  readonly observer: string | undefined;
}

const STANDARD_NAMES = ['seq', 'sent_ms', 'arrived_ms', 'peer', 'observer', 'incarnation'];
const HEADER_HINT =
  'start the file with the header seq,sent_ms,arrived_ms, include a column of times such as 2026-12-01 08:00:00, or list the columns, as in --columns "time,peer"';
/** Matches the label of a summary row that a spreadsheet adds below a table. */
const TOTAL_ROW_LABEL = /^(?:grand )?(?:total|sum|average|mean|summe|gesamt|somme|suma)\s*:?$/i;
/** Matches a date whose day and month could be swapped, such as 01/02/2026. */
const AMBIGUOUS_DATE = /^(?:0?\d|1[0-2])([/-])(?:0?\d|1[0-2])\1\d{2,4}\b/;

export class RowParser {
  /** The only time, or the send time of a table that has two. Undefined in a table of counts and round trips. */
  readonly time: TimeColumn | undefined;
  /** The arrival time of a table that has two times. */
  readonly arrived: TimeColumn | undefined;
  readonly #job: ImportJob;
  readonly #table: TableLayout;
  readonly #fields: LineFieldParser;
  readonly #clock: LogTimestampParser;
  readonly #seq: number;
  readonly #incarnation: number;
  readonly #links: Readonly<Record<'peer' | 'observer', readonly number[]>>;
  readonly #toName = memoize((cell: string) => toSafeSenderName(unescapeCsvFormula(cell)));
  /** The only sender so far, to which a row without a name belongs. Null once there are several. */
  #onlyPeer: string | null | undefined;
  #firstUnnamed: NumberedLogLine | undefined;
  #lastCount = -1;

  /** @param top The header, or the first line of a table that has none. */
  constructor(
    job: ImportJob,
    table: TableLayout,
    rows: readonly (readonly string[])[],
    top: NumberedLogLine,
  ) {
    const { roles, header } = table;
    const fields = new LineFieldParser(job.file);
    fields.line = top.line;
    fields.source = top;
    this.#job = job;
    this.#table = table;
    this.#fields = fields;
    this.#clock = new LogTimestampParser(job.timeZone);
    this.#seq = roles.indexOf('seq');
    this.#incarnation = roles.indexOf('incarnation');
    this.#links = { peer: findColumns(table, 'peer'), observer: findColumns(table, 'observer') };
    this.#requireKnownColumns();
    const timeColumns = roles.flatMap((role, index) => (isTimeRole(role) ? [index] : []));
    const [first, second] = timeColumns
      .toSorted((a, b) => Number(roles[b] === 'sent') - Number(roles[a] === 'sent'))
      .map((index) => {
        const name = header[index] || roles[index]!;
        const mayHaveLatency = timeColumns.length === 1 && roles.some((role) => !role || role === 'latency');
        return new TimeColumn({
          index,
          name,
          dateIndex: roles.indexOf('date'),
          rows,
          clock: this.#clock,
          fields,
          job,
          mayHaveLatency,
        });
      });
    this.time = first;
    this.arrived = second;
    for (const cells of rows) {
      fields.numbers.learn(cells[this.#seq] ?? '', true);
      this.#onlyPeer ||= this.#joinName(cells, 'peer');
    }
    const dates = rows.map(
      (cells) => cells[roles.includes('date') ? roles.indexOf('date') : (first?.index ?? -1)] ?? '',
    );
    const unclear = dates.find((text) => AMBIGUOUS_DATE.test(text));
    if (unclear)
      job.warn(
        `the order of day and month in "${unclear}" is ambiguous, so the date of the trace may be wrong`,
      );
  }

  /** Undefined unless the times are dates. */
  get calendar(): LogCalendar | undefined {
    return this.time && !this.time.unit ? this.#clock : undefined;
  }

  #requireKnownColumns(): void {
    const { header, roles } = this.#table;
    const names = header.map(normalizeColumnName);
    // A misspelt `arrived_ms` would pass for a latency.
    const isStandard = STANDARD_NAMES.slice(0, 3).filter((name) => names.includes(name)).length > 1;
    for (const [column, name] of isStandard ? header.entries() : []) {
      const meant = roles[column] ? undefined : findClosestName(name, STANDARD_NAMES);
      const fix = `rename it, or skip it with --columns "${column + 1}=-"`;
      if (meant === names[column] && names.indexOf(meant!) < column)
        throw this.#fields.error(`duplicate column "${name}"`, { fix });
      if (
        meant !== undefined &&
        name.length > 3 &&
        !names.includes(meant) &&
        !roles.includes(meant as ColumnRole)
      )
        throw this.#fields.error(`unknown column "${name}"; did you mean "${meant}"?`, { fix });
    }
    const times = roles.filter(isTimeRole);
    const isCounted = times.length === 0 && roles.includes('seq') && roles.includes('latency');
    if (times.length > 1 && times.includes('time'))
      throw this.#fields.error('a table has one "time", or "sent" and "arrived"', {
        fix: 'correct --columns',
      });
    if (times.length === 0 && !isCounted)
      throw this.#fields.error('found no column of times', { fix: HEADER_HINT });
    if (times.join() === 'sent' && roles.every((role) => role && role !== 'status' && role !== 'latency'))
      throw this.#fields.error('the table has send times, but does not say which heartbeats arrived', {
        fix: 'add a column arrived_ms, a latency or a status; if every row is a heartbeat, mark its time as "time" in --columns',
      });
  }

  /** Returns undefined for a row that is no probe, such as a row of units or a total. */
  parse(cells: readonly string[], source: NumberedLogLine): TableRow | undefined {
    const fields = this.#fields;
    const { line } = source;
    fields.line = line;
    fields.source = source;
    const { header, roles } = this.#table;
    const isTotal = TOTAL_ROW_LABEL.test(cells[0]!);
    const time = isTotal ? undefined : this.time?.read(cells);
    const seqText = cells[this.#seq] ?? '';
    if (this.time ? time === undefined : !/^\d/.test(seqText)) {
      this.#job.unused.addLine(source, !isTotal && this.#mayBeProbe(cells));
      return undefined;
    }
    if (cells.findLastIndex(Boolean) >= roles.length) this.#job.unused.addLine(source, true);
    const seq = EMPTY_CELL_REGEX.test(seqText) ? undefined : fields.seq(seqText, header[this.#seq] || 'seq');
    if (!this.time && seq! <= this.#lastCount)
      throw fields.error('the count does not rise', { fix: 'sort the rows, and import each run separately' });
    this.#lastCount = seq ?? -1;
    const latency = this.arrived && this.#readLatency(cells, time!);
    const observer = this.#joinName(cells, 'observer');
    if (observer === '') throw fields.error('expected the name of an observer');
    return {
      isLost: this.arrived !== undefined && latency === undefined,
      time,
      resolution: this.time?.resolution,
      latency,
      seq,
      incarnation:
        this.#incarnation < 0 ? undefined : fields.seq(cells[this.#incarnation] ?? '', 'incarnation'),
      line,
      peer: this.#readPeer(cells, source),
      observer,
    };
  }

  /** Returns the time from sending to arrival, or undefined if the heartbeat was lost. */
  #readLatency(cells: readonly string[], sent: number): number | undefined {
    const arrived = this.arrived!.read(cells);
    const field = this.#table.header[this.arrived!.index] || 'arrived';
    const text = cells[this.arrived!.index] ?? '';
    if (arrived === undefined) {
      if (EMPTY_CELL_REGEX.test(text) || containsFailureWord(text)) return undefined;
      throw this.#fields.error(`expected a time, not "${text}"`, {
        field,
        fix: 'leave it empty if the heartbeat was lost',
      });
    }
    if (arrived >= sent || this.#job.options.clocks === 'unrelated') return arrived - sent;
    throw this.#fields.error(`the heartbeat arrived ${formatMicros(sent - arrived)} before it was sent`, {
      field,
      fix: 'if sender and observer have different clocks, use --clocks unrelated',
    });
  }

  /** A failed probe may lack the address that would have answered it. */
  #readPeer(cells: readonly string[], source: NumberedLogLine): string | undefined {
    const name = this.#joinName(cells, 'peer');
    if (name === '') this.#firstUnnamed ??= source;
    else if (name !== this.#onlyPeer) this.#onlyPeer = null;
    if (!this.#firstUnnamed) return name;
    if (this.#onlyPeer) return this.#onlyPeer;
    this.#fields.line = this.#firstUnnamed.line;
    this.#fields.source = this.#firstUnnamed;
    const column = this.#links.peer[0]! + 1;
    throw this.#fields.error('the row names no sender, but other rows name several', {
      fix: `fill it in, or if all rows are of one sender, pass --columns "${column}=-"`,
    });
  }

  #joinName(cells: readonly string[], role: 'peer' | 'observer'): string | undefined {
    const columns = this.#links[role];
    if (columns.length < 2) return columns.length === 0 ? undefined : this.#toName(cells[columns[0]!] ?? '');
    const parts = columns.map((column) => this.#toName(cells[column] ?? ''));
    return parts.includes('') ? '' : parts.join('/');
  }

  /** Tells a row with a bad time from a repeated header, a row of units, a total or a count of rows. */
  #mayBeProbe(cells: readonly string[]): boolean {
    const column = this.time?.index ?? this.#seq;
    const time = cells[column] ?? '';
    if (time === this.#table.header[column] || cells.some((cell) => TOTAL_ROW_LABEL.test(cell))) return false;
    const filled = cells.filter(Boolean);
    return (
      filled.some(containsFailureWord) ||
      /\d.*[:/.-]\d|^\d+$/.test(time) ||
      (filled.length > 1 && filled.some((cell) => /\d/.test(cell)))
    );
  }
}
