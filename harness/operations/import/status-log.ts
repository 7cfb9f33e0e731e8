/**
 * Imports a log in which a script wrote a time and the result of a check on each line. The first pass reads
 * the lines, because only the whole log shows which words name senders, and what a 0 or a latency means.
 */
import type { Ms } from '../../base/model/cluster.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { escapeToSingleLine } from '../../base/util/escape.ts';
import { formatTruncatedList } from '../../base/util/text.ts';
import { NO_SEQUENCE_NUMBER, ProbeAttemptCollector } from './attempts.ts';
import type { ImportFormat, ImportJob } from './define.ts';
import { describeProbeTimes, type LatencyReader, reportLatencyDecision } from './latencies.ts';
import { chooseWholeLatency } from './latency-names.ts';
import { LineClock } from './line-time.ts';
import { forEachLogLine, stripTerminalFormatting } from './lines.ts';
import { warnAboutAbsentSenders } from './outages.ts';
import { DEFAULT_SENDER_NAME, type LogConversionMetadata } from './rows.ts';
import { DiskBackedRecordList } from './spool.ts';
import { StatusLatencyTally } from './status-latency-tally.ts';
import { type ParsedStatusLine, StatusLineParser } from './status-lines.ts';
import { CheckRoundDetector } from './status-rounds.ts';
import { type StatusSenders, SubjectTally } from './status-senders.ts';
import type { CheckOutcome } from './status-signs.ts';
import { type StatusReport, toAddressName } from './status-text.ts';
import { TiedCheckFilter } from './status-ties.ts';
import type { NumberedLogLine } from './unused.ts';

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
const TIE_HINT =
  'the check before has the same time but another result: remove the lines that are no checks, or name the host on every line';

const statusLog: ImportFormat = {
  description:
    'a time and the result of a check on each line, as cron or a shell loop writes them: up or down, OK or FAILED, an HTTP status, or JSON. Each host on the lines is a sender',
  options: ['up', 'down', 'unit'],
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
    const clock = new LineClock(job.log.head, job.warn);
    const reader = new StatusLogReader(job);
    const parser = new StatusLineParser(
      job.log.head.map(stripTerminalFormatting),
      clock,
      job.options,
      (line) => reader.add(line),
    );
    await forEachLogLine(job.log, (text, { line }) => parser.add({ line, text }));
    parser.end();
    return { ...(await reader.end()), epoch: clock.epoch, hasLocalTimes: clock.hasLocalTimes };
  },
};
export default statusLog;

type StoredCheck = readonly [source: NumberedLogLine, at: Ms, resolution: Ms, report: StatusReport];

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
  readonly #latencies = new StatusLatencyTally();
  #hasSkippedNames = false;
  #lastOutcome: CheckOutcome | undefined;
  /** The words beside the latency on the first line that has nothing else. */
  #latencyWording: string | undefined;

  constructor(job: ImportJob) {
    this.#job = job;
    this.#checks = new DiskBackedRecordList(job.scratch);
    job.unused.resolutionHint = UNCLEAR_HINT;
  }

  add(line: ParsedStatusLine): void {
    if (line.kind === 'other') {
      // The lines of an error message may follow a failed check. A header comes before all checks.
      const isNewFailure = line.outcome === 'down' && (this.#lastOutcome ?? 'down') !== 'down';
      this.#job.unused.addLine(line.source, isNewFailure);
      return;
    }
    if (line.unread?.kind === 'unclear') this.#reject(line.source, SEVERAL_HOSTS_HINT);
    else if (line.unread) this.#noteSkippedNames(line.unread.skipped, line.source);
    for (const report of line.reports) {
      const { outcome } = report;
      this.#counts[outcome]++;
      if (outcome !== 'unclear') this.#subjects.all.add(report);
      if (outcome !== 'unclear' && outcome !== 'answered') this.#subjects.explicit.add(report);
      this.#latencies.add(report, line.time);
      this.#checks.push([line.source, line.time.at, line.time.resolution, report]);
      this.#lastOutcome = outcome;
    }
  }

  async end(): Promise<LogConversionMetadata> {
    const job = this.#job;
    const senders = this.#subjects[this.#isLatencyLog ? 'all' : 'explicit'].decide();
    if (senders.kind === 'several' && job.peer !== undefined)
      throw new FlatlineError('unsupported', 'the log names several senders', {
        where: 'flag --peer',
        fix: 'remove --peer',
      });
    const attempts = new ProbeAttemptCollector(job);
    const latencies = this.#latencies.createReader(job);
    const first = await this.#addAttempts(senders, attempts, latencies);
    const latency = latencies && (await this.#latencies.decide(latencies));
    if (latency) reportLatencyDecision(job, latency);
    const repeated = await attempts.write(false, latency?.role);
    if (repeated > 0) job.warn(`duplicate lines dropped (same sender and time): ${repeated}`);
    if (first && attempts.areStatusChanges)
      this.#reject(first, 'the lines look like status changes, not periodic checks: log every check');
    // Unclear lines explain a missing interval better than the error below.
    if (!(job.rows.medianGap > 0)) job.unused.account(job.ignoreUnread ?? false);
    const interval = attempts.inferInterval();
    warnAboutAbsentSenders(job, interval);
    const perName = senders.kind === 'several' ? ', with one sender per name' : '';
    const withLatency = latency ? `; ${latency.method}` : '';
    return {
      ...describeProbeTimes('the script’s clock', latency),
      interval,
      mayOmitLatency: latency?.isComplete === false,
      startAtZero: true,
      method: `each successful check is a heartbeat, and each failed check a lost one${perName}${withLatency}`,
    };
  }

  /** Adds the checks whose sender and outcome are clear, and returns the line of the first. */
  async #addAttempts(
    senders: StatusSenders,
    attempts: ProbeAttemptCollector,
    latencies: LatencyReader | undefined,
  ): Promise<NumberedLogLine | undefined> {
    const rounds = new CheckRoundDetector();
    const ties = new TiedCheckFilter();
    let first: NumberedLogLine | undefined;
    for await (const checks of this.#checks.blocks()) {
      for (const [source, at, resolution, report] of checks) {
        const outcome = this.#resolveOutcome(report, senders);
        const sender = this.#findSender(report, outcome, senders);
        if (outcome === 'unclear') this.#job.unused.addLine(source, true);
        else if (sender !== undefined) {
          const isLost = outcome === 'down';
          if (!ties.accept(sender, { at, resolution, isLost, wording: report.wording })) {
            this.#reject(source, TIE_HINT);
            continue;
          }
          rounds.add(sender, at, isLost, source);
          if (isLost) latencies?.addFailure(sender, 1000 * at);
          const written = chooseWholeLatency(report.latencies ?? []);
          const latency = isLost ? undefined : latencies?.addReply(sender, 1000 * at, written, source);
          attempts.add(sender, 1000 * at, NO_SEQUENCE_NUMBER, isLost, latency);
          first ??= source;
        } else if (outcome === 'down') this.#reject(source, UNNAMED_HINT);
        else this.#job.unused.addLine(source, false);
      }
    }
    if (rounds.backwardStep)
      this.#job.warn(
        `the time goes backwards at line ${rounds.backwardStep.line}, so the checks were sorted by time`,
      );
    if (rounds.disagreement)
      this.#reject(rounds.disagreement, `the checks come in rounds, as if of several hosts: ${UNNAMED_HINT}`);
    else if (rounds.hasRounds)
      this.#job.warn(
        'the checks come in rounds, but their lines name no different hosts, so they count as one sender’s',
      );
    return first;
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
    this.#job.unused.resolutionHint = hint;
    this.#job.unused.addLine(source, true);
  }

  /** Returns undefined for a line about something else, such as `alert sent successfully`. */
  #findSender({ subject }: StatusReport, outcome: CheckOutcome, senders: StatusSenders): string | undefined {
    const name = subject?.name ?? '';
    if (senders.kind === 'several') return senders.names.has(name) ? name : undefined;
    if (outcome === 'up' && name !== '' && name !== (senders.usualName ?? name)) return undefined;
    return this.#job.peer ?? senders.address ?? DEFAULT_SENDER_NAME;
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
