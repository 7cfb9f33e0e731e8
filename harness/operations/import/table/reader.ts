/**
 * Reads the probes of any table. If columns beyond the times and names may show a failure, a first pass
 * profiles them, because the first failure may be in the last row.
 */
import { FlatlineError } from '../../../base/util/errors.ts';
import { formatTruncatedList } from '../../../base/util/text.ts';
import { EMPTY_CELL_REGEX, IP_ADDRESS, isExplicitStatus } from '../cell-values.ts';
import {
  type ColumnRole,
  formatColumnsFlag,
  type GivenColumnRoles,
  parseColumnRoles,
} from '../column-roles.ts';
import type { ImportJob, LogDescription, ProbeTimes } from '../define.ts';
import { LatencyParser } from '../latencies.ts';
import type { NumberedLogLine } from '../lines.ts';
import { findLinkRole, findUnitInName, hasLatencyWord } from '../names.ts';
import { unknownIntervalError } from '../probes/interval.ts';
import { areConcurrent } from '../probes/labels.ts';
import { DiskBackedRecordList } from '../scratch.ts';
import { ColumnValueStatistics } from './column-statistics.ts';
import {
  findLatencyColumns,
  findSecondHostColumn,
  holdsLatencies,
  type LatencyColumns,
} from './latency-columns.ts';
import { detectTableLayout, findColumns, type TableLayout } from './layout.ts';
import { RowParser, type TableRow } from './rows.ts';
import { createRedactingRowFormatter, QuotableRow, type RowFormatter } from './secret-cells.ts';
import { type DetectedStatusColumns, findStatusColumns } from './status-columns.ts';

export type NumberedRecord = readonly [cells: readonly string[], line: number];

/** What the second pass knows about the profiled columns. */
interface ResultColumns {
  readonly statuses: DetectedStatusColumns;
  readonly latencies: LatencyColumns | undefined;
  readonly latencyParser: LatencyParser;
  /** The columns that are no status, but might still show that a probe failed. */
  readonly unused: readonly number[];
  /** The columns that might tell links apart. A status that was only guessed is one of them. */
  readonly labels: readonly number[];
  /** The unused columns in which an empty cell or another address does not contradict a success. */
  readonly optional: ReadonlySet<number>;
}

export class TableReader {
  readonly #job: ImportJob;
  readonly #given: GivenColumnRoles;
  readonly #table: TableLayout;
  readonly #parser: RowParser;
  readonly #quote: RowFormatter;
  readonly #spool: DiskBackedRecordList<readonly [TableRow, readonly string[]]>;
  /** The statistics of each column that may hold a result. */
  readonly #profiles: ReadonlyMap<number, ColumnValueStatistics>;
  /** The first row of each sender. */
  readonly #firstRows = new Map<string | undefined, NumberedLogLine>();

  /** @param sample The table's first records, which are read at once. */
  constructor(job: ImportJob, sample: readonly NumberedRecord[], separator: string) {
    const records = sample.map(([cells]) => cells);
    if (records.length === 0)
      throw new FlatlineError('invalid-file', 'the file has no header and no rows', { where: job.file });
    this.#job = job;
    this.#given = parseColumnRoles(job.options.columns);
    const table = detectTableLayout(records, this.#given);
    this.#table = table;
    this.#quote = createRedactingRowFormatter(table.header, separator);
    const [topCells, topLine] = sample[Math.max(0, table.start - 1)]!;
    const top = { line: topLine, text: topCells.join(separator) };
    this.#parser = new RowParser(job, table, records.slice(table.start), top);
    if (!this.#parser.time && job.interval === undefined) throw unknownIntervalError(job);
    this.#spool = new DiskBackedRecordList(job.scratch);
    const results = [undefined, 'status', 'latency'] as const;
    const profiled = results.flatMap((role) => findColumns(table, role)).sort((a, b) => a - b);
    this.#profiles = new Map(profiled.map((column) => [column, new ColumnValueStatistics()]));
    for (const [cells, line] of sample.slice(table.start)) this.add(cells, line);
  }

  add(cells: readonly string[], line: number): void {
    const source = new QuotableRow(line, cells, this.#quote);
    const row = this.#parser.parse(cells, source);
    if (!row) return;
    this.#firstRows.getOrInsert(row.peer, source);
    if (this.#profiles.size === 0) {
      this.#job.probes.of(row.peer, row.observer).add(row);
      return;
    }
    for (const [column, profile] of this.#profiles) profile.add(cells[column] ?? '', row.peer ?? '');
    this.#spool.push([row, cells]);
  }

  async end(): Promise<LogDescription> {
    const { options, unused, probes } = this.#job;
    const { time, arrived, calendar } = this.#parser;
    this.#requireOneHostPerRow();
    const results = this.#chooseResultColumns();
    await this.#spool.forEach(([row, cells]) => this.#addResults(row, cells, results));
    unused.describeFix = (names, hasUnknownStatus) => this.#describeUnusedFix(names, hasUnknownStatus);
    probes.labels.describeFix = (name) => this.#describeLabelFix(name);
    this.#requireRealSenders();
    const isNumbered = this.#table.roles.includes('seq');
    return {
      numbering: !time ? 'logger' : isNumbered ? 'sender' : 'checks',
      times: this.#describeTimes(results),
      clock: arrived ? 'shared by sender and observer' : 'the table’s clock',
      method: this.#describeMethod(results.statuses),
      calendar,
      keepsOrigin: arrived?.unit !== undefined,
      unrelatedClocks: arrived !== undefined && options.clocks === 'unrelated',
    };
  }

  #chooseResultColumns(): ResultColumns {
    const { file, options, unused: tracker, warn } = this.#job;
    const { time, arrived } = this.#parser;
    const table = this.#table;
    const statuses = findStatusColumns(table, this.#profiles, options, arrived !== undefined);
    const used = statuses.columns.map(({ column }) => column);
    const latencies = arrived
      ? undefined
      : findLatencyColumns(table, this.#profiles, statuses.isWide ? used : undefined);
    const chosen = latencies?.chosen.filter((column) => column !== undefined) ?? [];
    for (const column of chosen) tracker.omitFromIgnored(this.#getName(column));
    const samples = chosen.flatMap((column) => [...this.#profiles.get(column)!.values]);
    let unit = time?.takesUnitFlag ? undefined : options.unit;
    if (!time && !unit && !findUnitInName(this.#getName(chosen[0] ?? 0))) {
      warn('read round trips without a unit as milliseconds; if that is wrong, set --unit');
      unit = 'ms';
    }
    const unused = findColumns(table, undefined).filter((column) => !used.includes(column));
    const optional = unused.filter(
      (column) =>
        holdsLatencies(this.#getName(column), this.#profiles.get(column)!) ||
        findLinkRole(this.#getName(column)) ||
        this.#profiles.get(column)!.hasOnlyAddresses,
    );
    return {
      statuses,
      latencies,
      latencyParser: new LatencyParser(file, unit, samples),
      unused,
      labels: statuses.isWide ? unused : findColumns(table, undefined),
      optional: new Set(optional),
    };
  }

  #addResults(row: TableRow, cells: readonly string[], results: ResultColumns): void {
    const { probes, unused, options } = this.#job;
    const { columns, isWide } = results.statuses;
    const source = new QuotableRow(row.line, cells, this.#quote);
    const outcomes = columns.map(({ column, outcomeOf }) =>
      outcomeOf(cells[column] ?? '', row.peer ?? '', cells),
    );
    const isLost = row.isLost || (!isWide && outcomes.includes('lost'));
    const addProbe = (peer: string | undefined, hasFailed: boolean, column: number | undefined): void => {
      const written = { name: this.#table.header[column!] ?? '', text: cells[column!] ?? '' };
      const latency =
        hasFailed || column === undefined ? row.latency : results.latencyParser.parse(written, source);
      const series = probes.of(peer, row.observer);
      series.add({ ...row, isLost: hasFailed, latency });
      for (const label of results.labels)
        probes.labels.add(series, this.#getName(label), cells[label] ?? '', row.time!);
    };
    for (const [i, outcome] of outcomes.entries()) {
      const name = this.#getName(columns[i]!.column);
      if (outcome === 'unknown' && !isLost) unused.addUnknownStatus(name, source);
      if (isWide && outcome !== 'absent')
        addProbe(name, isLost || outcome === 'lost', results.latencies?.chosen[i]);
    }
    if (!isLost && outcomes.includes('absent')) probes.addOtherRow(row.time!);
    else if (!isWide) addProbe(row.peer, isLost, results.latencies?.chosen[0]);
    if (isLost || outcomes.includes('lost')) return;
    const statesSuccess = ({ column }: { readonly column: number }): boolean =>
      !results.latencies?.chosen.includes(column) &&
      (options.up !== undefined || isExplicitStatus(cells[column] ?? ''));
    // A request that fails has a duration too, but no round trip.
    const hasReply = columns.some(({ column }) => /rtt|ping|latency/i.test(this.#getName(column)));
    for (const column of results.unused) {
      const cell = cells[column] ?? '';
      const isExcused =
        results.optional.has(column) && (EMPTY_CELL_REGEX.test(cell) || IP_ADDRESS.test(cell));
      if (hasReply && cell === '' && this.#profiles.get(column)!.hasOnlyAddresses) continue;
      if (!isExcused || !(this.#parser.arrived || columns.some(statesSuccess)))
        unused.addCell(this.#getName(column), cell, row.peer ?? '', source);
    }
  }

  #describeTimes({ latencies, latencyParser }: ResultColumns): ProbeTimes {
    const { time, arrived } = this.#parser;
    const { header, roles } = this.#table;
    if (arrived || !time)
      return { kind: 'complete', role: 'sent', sendTimes: time ? 'stamped' : 'scheduled' };
    if (latencies) {
      const role = roles[time.index];
      const unitFix = `put it in the column name, such as rtt_ms${time.takesUnitFlag ? '' : ', or set it with --unit'}`;
      return {
        kind: 'logged',
        place: latencies.place,
        role: role === 'sent' || role === 'arrived' ? role : undefined,
        roleFix: `mark the time column as sent or arrived, as in ${this.#formatFlag([[time.index, 'sent']])}`,
        problem: latencies.problem ?? latencyParser.findProblem(unitFix),
      };
    }
    const skipped = findColumns(this.#table, '-').some((column) => hasLatencyWord(header[column] ?? ''));
    const varying = [...this.#profiles].find(([, profile]) => profile.mayBeLatency)?.[0];
    if (varying !== undefined && header.length === 0)
      this.#job.warn(
        `the table has no header; if column ${varying + 1} has round trips, pass ${this.#formatFlag([
          [time.index, 'sent'],
          [varying, 'latency'],
        ])} and their --unit`,
      );
    return { kind: 'alone', mayOmitLatency: skipped || varying !== undefined };
  }

  #describeMethod({ columns, isWide }: DetectedStatusColumns): string {
    const { time, arrived } = this.#parser;
    const { roles } = this.#table;
    const list = (indexes: readonly number[]): string =>
      formatTruncatedList(indexes.map((column) => `"${this.#getName(column)}"`));
    const peers = findColumns(this.#table, 'peer');
    const parts = [
      arrived
        ? 'send and arrival times as recorded'
        : time
          ? `times in ${list([time.index])}`
          : 'probes sent on schedule',
      peers.length > 0 && `senders in ${list(peers)}`,
      columns.length > 0 &&
        `${isWide ? 'one sender per column, with its status,' : 'status'} in ${list(columns.map(({ column }) => column))}`,
      roles.includes('seq') && 'missing sequence numbers are lost heartbeats',
      !roles.includes('seq') && !arrived && columns.length === 0 && 'assuming no loss',
    ];
    return parts.filter(Boolean).join(', ');
  }

  #requireOneHostPerRow(): void {
    const second = findSecondHostColumn(this.#table, this.#profiles);
    if (second === undefined) return;
    const [first] = this.#firstRows.values();
    throw new FlatlineError('unread-input', `the rows have another host in "${this.#getName(second)}"`, {
      where: `${this.#job.file}:${first!.line}`,
      fix: `write one row per host, or skip the other host, as in ${this.#formatFlag([
        [second, '-'],
        [second + 1, '-'],
      ])}`,
    });
  }

  /**
   * Throws if the column that was taken for senders may hold something else: the ids of rows, or values that
   * take turns in one schedule, as `an` and `aus` (German for on and off) do.
   */
  #requireRealSenders(): void {
    const { probes, file, options } = this.#job;
    const [column] = findColumns(this.#table, 'peer');
    const isGiven = this.#given.kind === 'all' || [...this.#given.roles.values()].includes('peer');
    if (column === undefined || isGiven || this.#firstRows.size < 2) return;
    const areUnique = probes.series.length > 2 && probes.series.every(({ count }) => count === 1);
    const areUrls = probes.series.every(({ peer }) => peer?.includes('://'));
    const takeTurns = () => !areConcurrent(probes.series.map((series) => series.load().time.sort()));
    if (areUnique ? this.#job.interval !== undefined : !this.#table.isPeerGuessed || areUrls || !takeTurns())
      return;
    const asStatus = options.up || options.down ? '' : ' and --up';
    throw new FlatlineError(
      'missing-value',
      `the values in "${this.#getName(column)}" never have heartbeats side by side, so they may be no senders`,
      {
        where: file,
        fix: `if all rows are of one sender, pass ${this.#formatFlag([[column, '-']])}; if the column is its status, ${this.#formatFlag([[column, 'status']])}${asStatus}; if it names senders, ${this.#formatFlag([[column, 'peer']])}`,
      },
    );
  }

  /** If a status column has unknown values, `--up` and `--down` come first, because `--columns` would not help. */
  #describeUnusedFix(names: readonly string[], hasUnknownStatus: boolean): string | undefined {
    const columns = names.map((name) => this.#findColumn(name));
    if (columns.length === 0) return undefined;
    const skip = `says nothing about losses, pass ${this.#formatFlag(columns.map((column) => [column, '-']))}`;
    if (hasUnknownStatus)
      return `list the success values with --up, or the failure values with --down; if the column ${skip}`;
    return `if a column is a status, mark it, as in ${this.#formatFlag([[columns[0]!, 'status']])}, and list its success values with --up; if it ${skip}`;
  }

  #describeLabelFix(name: string): string {
    const column = this.#findColumn(name);
    const hasPeers = this.#job.probes.series.some(({ peer }) => peer !== undefined);
    const role = hasPeers ? 'observer' : 'peer';
    const together = [...findColumns(this.#table, role), column].map((index) => [index, role] as const);
    return `if so, pass ${this.#formatFlag(together)}; if not, ${this.#formatFlag([[column, '-']])}`;
  }

  #formatFlag(added: readonly (readonly [column: number, role: ColumnRole])[]): string {
    if (this.#given.kind === 'all') {
      const roles = new Map([...this.#given.roles.entries(), ...added]);
      return `--columns "${[...roles.values()].join(',')}"`;
    }
    const { header } = this.#table;
    // A name with punctuation might not survive the shell, or the commas of the flag.
    const isUsable = (column: number): boolean =>
      /^\p{L}[\p{L}\d_ -]*$/u.test(header[column] ?? '') && header.indexOf(header[column]!) === column;
    return formatColumnsFlag(
      this.#given,
      added.map(([column, role]) => [isUsable(column) ? header[column]! : String(column + 1), role]),
    );
  }

  #getName(column: number): string {
    const { header } = this.#table;
    return header[column] && header.indexOf(header[column]) === column
      ? header[column]
      : `column ${column + 1}`;
  }

  #findColumn(name: string): number {
    return this.#table.roles.findIndex((_, column) => this.#getName(column) === name);
  }
}
