/**
 * Imports a log in which a script wrote a time and the result of a check on each line. The first pass reads
 * the lines, because only the whole log shows which words name senders, and what a 0 or a latency means.
 */

import type { Ms } from '../../../base/model/cluster.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { escapeToSingleLine } from '../../../base/util/escape.ts';
import { formatTruncatedList } from '../../../base/util/text.ts';
import { COLUMNS_FLAG, formatColumnsFlag, type GivenColumnRoles, parseColumnRoles } from '../column-roles.ts';
import type { ImportFormat, ImportJob, LogDescription, ProbeTimes } from '../define.ts';
import { LatencyParser } from '../latencies.ts';
import { LineClock } from '../line-time.ts';
import type { NumberedLogLine } from '../lines.ts';
import { forEachLogLine, stripTerminalFormatting } from '../lines.ts';
import { chooseWholeLatency, findTimeRoleInName, type TimeRole } from '../names.ts';
import type { ProbeSeries } from '../probes/collector.ts';
import { DiskBackedRecordList } from '../scratch.ts';
import type { StatusField } from './fields.ts';
import { type ParsedStatusLine, StatusLineParser } from './lines.ts';
import { type StatusSenders, SubjectTally } from './senders.ts';
import type { CheckOutcome } from './signs.ts';
import { type StatusReport, toAddressName } from './text.ts';
import { TiedCheckFilter } from './ties.ts';

/** A log is recognized if this fraction of its timed lines, apart from remarks, has a result. A judgement call. */
const MIN_RESULT_FRACTION = 0.7;
const MAX_RECOGNITION_LINES = 200;
/** A latency alone is a success only if the log has this many such lines for each explicit success. */
const MIN_LATENCIES_PER_SUCCESS = 10;
/** Matches the header of a table that a log store exported. Its messages are not periodic checks. */
const LOG_EXPORT_HEADER = /^\D*(?:^|[,;\t])"?[@_]?(?:line|log|raw)"?(?:[,;\t]|$)/i;
const UNCLEAR_HINT = 'name the words that mean success with --up, or those that mean failure with --down';
const SEVERAL_HOSTS_HINT =
  'the line has several hosts or results: write one line per host, or pair each name with its result, as in "db1: UP | db2: DOWN"';
const UNNAMED_HINT = 'name the host on every line, or keep the lines of one host with grep';
const RENAMED_HINT =
  'the line looks like a check, but has another name: give each host one name, or keep the lines of one host with grep';
const TIE_HINT =
  'the check before has the same time but another result: remove the lines that are no checks, or name the host on every line';

const statusLog: ImportFormat = {
  description:
    'a time and the result of a check on each line, as cron or a shell loop writes them: up or down, OK or FAILED, an HTTP status, or JSON. Each host on the lines is a sender',
  options: ['up', 'down', 'unit', 'columns'],
  isFallback: true,
  recognize(head) {
    const lines = head.slice(0, MAX_RECOGNITION_LINES).map(stripTerminalFormatting);
    const checks: (readonly StatusReport[])[] = [];
    const parser = new StatusLineParser(lines, new LineClock(lines), {}, (line) => {
      // A line with unclear hosts counts as understood, so that the import can say what is wrong with it.
      if (line.kind === 'checks') checks.push(line.unread?.kind === 'unclear' ? [] : line.reports);
    });
    for (const [line, text] of lines.entries()) parser.add({ line, text });
    parser.end();
    const understood = checks.filter((reports) => reports.every(({ outcome }) => outcome !== 'unclear'));
    if (LOG_EXPORT_HEADER.test(lines[0] ?? '')) return false;
    return understood.length >= Math.max(2, MIN_RESULT_FRACTION * checks.length, lines.length / 10);
  },
  async read(job) {
    const clock = new LineClock(job.log.head, job.timeZone);
    const reader = new StatusLogReader(job);
    const parser = new StatusLineParser(
      job.log.head.map(stripTerminalFormatting),
      clock,
      job.options,
      (line) => reader.add(line),
    );
    await forEachLogLine(job.log, (text, { line }) => parser.add({ line, text }));
    parser.end();
    return { ...(await reader.end()), calendar: clock.calendar };
  },
};
export default statusLog;

type StoredCheck = readonly [
  source: NumberedLogLine,
  at: Ms,
  resolution: Ms,
  report: StatusReport,
  fields: readonly StatusField[],
];

const MAX_KEPT_LATENCIES = 100;
const MAX_KEPT_SHAPES = 1000;
/** The name by which `--columns` refers to the words on a line that were not understood. */
const TEXT_LABEL = 'text';

class StatusLogReader {
  readonly #job: ImportJob;
  readonly #checks: DiskBackedRecordList<StoredCheck>;
  readonly #counts: Record<CheckOutcome, number> = {
    up: 0,
    down: 0,
    answered: 0,
    one: 0,
    zero: 0,
    unclear: 0,
  };
  /** The subjects of all checks, and of those that have more than a latency. */
  readonly #subjects = { all: new SubjectTally(), explicit: new SubjectTally() };
  readonly #given: Extract<GivenColumnRoles, { readonly kind: 'some' }>;
  /** What the first pass shows about the latencies: some of their names and values, and the roles of their times. */
  readonly #latencies = {
    names: new Set<string>(),
    texts: new Set<string>(),
    roles: new Set<TimeRole | undefined>(),
    hasJson: false,
    hasWhole: false,
  };
  readonly #ties = new TiedCheckFilter();
  readonly #readShapes = new Set<string | undefined>();
  /** The first success of each shape that belongs to no sender. */
  readonly #skippedShapes = new Map<string | undefined, NumberedLogLine>();
  #hasSkippedNames = false;
  #lastOutcome: CheckOutcome | undefined;
  /** The words beside the latency on the first line that has nothing else. */
  #latencyWording: string | undefined;

  constructor(job: ImportJob) {
    this.#job = job;
    this.#checks = new DiskBackedRecordList(job.scratch);
    const given = parseColumnRoles(job.options.columns);
    if (
      given.kind === 'all' ||
      given.roles.values().some((role) => !['peer', 'observer', '-'].includes(role))
    )
      throw new FlatlineError(
        'invalid-value',
        'a field of a status log can only be a peer, an observer or -',
        {
          where: COLUMNS_FLAG,
          fix: 'name each field, as in "region=observer"',
        },
      );
    this.#given = given;
    job.unused.describeFix = () => UNCLEAR_HINT;
    job.probes.labels.describeFix = (name) => {
      const role = job.probes.series.some(({ peer }) => peer !== undefined) ? 'observer' : 'peer';
      const split =
        name === TEXT_LABEL
          ? 'keep only the lines of one link, for example with grep'
          : `pass ${formatColumnsFlag(given, [[name, role]])}`;
      return `if so, ${split}; if not, pass ${formatColumnsFlag(given, [[name, '-']])}`;
    };
  }

  add(line: ParsedStatusLine): void {
    if (line.kind === 'other') {
      // The lines of an error message may follow a failed check. A header comes before all checks.
      const isNewFailure = line.outcome === 'down' && (this.#lastOutcome ?? 'down') !== 'down';
      const hasUnreadTime = line.outcome === 'up' && /\d:\d\d/.test(line.source.text);
      this.#job.unused.addLine(line.source, isNewFailure || hasUnreadTime);
      return;
    }
    if (line.unread?.kind === 'unclear') this.#reject(line.source, SEVERAL_HOSTS_HINT);
    else if (line.unread) this.#noteSkippedNames(line.unread.skipped, line.source);
    for (const report of line.reports) {
      const { outcome } = report;
      this.#counts[outcome]++;
      if (outcome !== 'unclear') this.#subjects.all.add(report);
      if (outcome !== 'unclear' && outcome !== 'answered') this.#subjects.explicit.add(report);
      this.#noteLatencies(report, line.time.key);
      this.#checks.push([line.source, line.time.at, line.time.resolution, report, line.fields]);
      this.#lastOutcome = outcome;
    }
  }

  #noteLatencies({ outcome, latencies, isJson = false }: StatusReport, timeKey: string): void {
    if (!latencies || outcome === 'down') return;
    const seen = this.#latencies;
    const whole = chooseWholeLatency(latencies);
    for (const { name, text } of whole ? [whole] : latencies) {
      if (name !== '' && seen.names.size < MAX_KEPT_LATENCIES) seen.names.add(`"${name}"`);
      if (seen.texts.size < MAX_KEPT_LATENCIES) seen.texts.add(text);
    }
    seen.roles.add(findTimeRoleInName(timeKey));
    seen.hasJson ||= isJson;
    seen.hasWhole ||= whole !== undefined;
  }

  async end(): Promise<LogDescription> {
    const { file, options } = this.#job;
    const senders = this.#subjects[this.#isLatencyLog ? 'all' : 'explicit'].decide();
    const latencyParser = new LatencyParser(file, options.unit, this.#latencies.texts);
    await this.#checks.forEach((check) => this.#addProbe(check, senders, latencyParser));
    for (const [shape, source] of this.#skippedShapes)
      if (this.#readShapes.has(shape)) this.#reject(source, RENAMED_HINT);
    const perName = senders.kind === 'several' ? ', with one sender per name' : '';
    return {
      numbering: 'checks',
      times: this.#describeTimes(latencyParser),
      clock: 'the script’s clock',
      method: `each successful check is a heartbeat, and each failed check a lost one${perName}`,
    };
  }

  /** Adds a check if its link and its outcome are clear. */
  #addProbe(
    [source, at, resolution, report, fields]: StoredCheck,
    senders: StatusSenders,
    latencyParser: LatencyParser,
  ): void {
    const { probes, unused } = this.#job;
    const time = 1000 * at;
    const outcome = this.#resolveOutcome(report, senders);
    const series = outcome === 'unclear' ? undefined : this.#findSeries(report, outcome, senders, fields);
    const isLost = outcome === 'down';
    if (!series) {
      if (outcome === 'up') this.#skippedShapes.getOrInsert(report.shape, source);
      if (isLost) this.#reject(source, UNNAMED_HINT);
      else unused.addLine(source, outcome === 'unclear');
      probes.addOtherRow(time);
      return;
    }
    if (this.#readShapes.size < MAX_KEPT_SHAPES) this.#readShapes.add(report.shape);
    const labels = [...fields, [TEXT_LABEL, report.wording] as const];
    for (const [name, value] of labels)
      if (!this.#given.roles.has(name)) probes.labels.add(series, name, value, time);
    if (!this.#ties.accept(series, { at, resolution, isLost, wording: report.wording })) {
      this.#reject(source, TIE_HINT);
      return;
    }
    const written = isLost ? undefined : chooseWholeLatency(report.latencies ?? []);
    const latency = written && latencyParser.parse(written, source);
    series.add({ isLost, time, resolution: 1000 * resolution, latency, line: source.line });
  }

  #describeTimes(latencyParser: LatencyParser): ProbeTimes {
    const { names, texts, roles, hasJson, hasWhole } = this.#latencies;
    if (texts.size === 0) return { kind: 'alone' };
    return {
      kind: 'logged',
      place: names.size > 0 ? `in ${formatTruncatedList([...names])}` : 'on the lines',
      role: roles.size === 1 ? [...roles][0] : undefined,
      roleFix: 'write each time as a field named sent_at or received_at',
      problem: hasWhole
        ? latencyParser.findProblem('set it with --unit')
        : 'it is unclear which value times the whole check; name it latency_ms',
      mayBeWording: !hasJson && texts.size === 1,
    };
  }

  #noteSkippedNames(names: readonly string[], { line }: NumberedLogLine): void {
    if (this.#hasSkippedNames) return;
    this.#hasSkippedNames = true;
    const list = formatTruncatedList(names.map((name) => escapeToSingleLine(toAddressName(name))));
    this.#job.unused.addNotice(
      `line ${line} counts as one check, although it names ${list}; if these are hosts, write one line for each`,
    );
  }

  #reject(source: NumberedLogLine, hint: string): void {
    this.#job.unused.describeFix = () => hint;
    this.#job.unused.addLine(source, true);
  }

  /** Returns undefined for a line that lacks its link, or is about something else, as `alert sent successfully` is. */
  #findSeries(
    { subject }: StatusReport,
    outcome: CheckOutcome,
    senders: StatusSenders,
    fields: readonly StatusField[],
  ): ProbeSeries | undefined {
    const joinFields = (wanted: 'peer' | 'observer'): string | undefined => {
      const values = [...this.#given.roles]
        .filter(([, role]) => role === wanted)
        .map(([name]) => toAddressName(fields.find(([key]) => key === name)?.[1] ?? ''));
      return values.includes('') ? '' : values.join('/') || undefined;
    };
    const peer = joinFields('peer');
    const observer = joinFields('observer');
    if (peer === '' || observer === '') return undefined;
    const name = subject?.name ?? '';
    if (senders.kind === 'several')
      return senders.names.has(name) || peer ? this.#job.probes.of(peer ?? name, observer) : undefined;
    const isOtherMessage = outcome === 'up' && !peer && name !== '' && name !== (senders.usualName ?? name);
    return isOtherMessage ? undefined : this.#job.probes.of(peer ?? senders.address, observer);
  }

  get #isLatencyLog(): boolean {
    return this.#counts.answered > MIN_LATENCIES_PER_SUCCESS * this.#counts.up;
  }

  #resolveOutcome({ outcome, subject, wording }: StatusReport, senders: StatusSenders): CheckOutcome {
    if (outcome === 'answered') {
      // A failure takes time too, so a latency shows success only in the log's usual wording.
      const usual = senders.kind === 'several' ? wording.replace(subject?.name ?? '', '') : wording;
      this.#latencyWording ??= usual;
      return this.#isLatencyLog && usual === this.#latencyWording ? 'up' : 'unclear';
    }
    if (outcome !== 'one' && outcome !== 'zero') return outcome;
    // Mostly zeros are unclear, because an exit code is 0 for success.
    if (this.#counts.zero > this.#counts.one) return 'unclear';
    return outcome === 'one' ? 'up' : 'down';
  }
}
