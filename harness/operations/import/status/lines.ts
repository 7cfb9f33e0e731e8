/** Sorts the lines of a status log into checks, headings and remarks, and gives each check its time. */

import type { Ms } from '../../../base/model/cluster.ts';
import { MINUTE } from '../../../base/util/units.ts';
import type { ImportFormatOptions } from '../define.ts';
import { LineClock, type LineTime } from '../line-time.ts';
import type { NumberedLogLine } from '../lines.ts';
import { listLineFields, type StatusField } from './fields.ts';
import type { HostResult, HostsOnLine } from './host-results.ts';
import { findJsonHosts, parseJsonOnLine } from './json-hosts.ts';
import type { CheckOutcome } from './signs.ts';
import { parseStatusReports, parseUnclearReport, type StatusReport, toAddressName } from './text.ts';
import { TextHostFinder } from './text-hosts.ts';

export type ParsedStatusLine =
  | {
      readonly kind: 'checks';
      readonly source: NumberedLogLine;
      readonly time: LineTime;
      readonly reports: readonly StatusReport[];
      /** The fields of the whole line. */
      readonly fields: readonly StatusField[];
      /** The hosts on the line that have no report. */
      readonly unread?: Exclude<HostsOnLine, { readonly kind: 'results' }> | undefined;
    }
  /** A remark or a line without a time. `outcome` is what the line seems to report. */
  | { readonly kind: 'other'; readonly source: NumberedLogLine; readonly outcome: CheckOutcome | undefined };

const END_REMARK =
  /\b(?:monitor|script|logg|session|program|check)\w* (?:stopp|finish|end|exit|complet|beendet)/i;
/** Matches what a script says about itself. `nginx is stopped` is no remark, but the result of a check. */
const REMARK = new RegExp(
  [
    String.raw`(?<!\bis )\b(?:start(?:ed|ing)|gestartet|next check|sleeping)\b`,
    END_REMARK.source,
    String.raw`^\W*(?:\w+\W+)?(?:checking|pinging|testing)(?: \S+){0,4}?(?:\.\.\.|…)?$(?<!(?:\.\.\.|…|:) \S+)`,
  ].join('|'),
  'i',
);
/** The text about one check is cut to this length, so that it does not take long to interpret. */
const MAX_LINE_CHARS = 2000;
/** A bare time is the heading of the timed lines that follow it within this time. A judgement call. */
const MAX_HEADING_LEAD_MS: Ms = 1000;
/** A host's own time that is further from its line's time is in another zone. No zones are closer than this. */
const MAX_HOST_TIME_OFFSET_MS: Ms = 15 * MINUTE;
const MAX_HEAD_LINES = 200;
const MAX_REMEMBERED_TEXTS = 10_000;

interface InterpretedText {
  readonly parsed: readonly StatusReport[];
  readonly hosts: HostsOnLine | undefined;
  readonly fields: readonly StatusField[];
}

export class StatusLineParser {
  readonly #textHosts: TextHostFinder;
  readonly #interpreted = new Map<string, InterpretedText>();
  /** Whether results usually stand below their time, so that a line with a time and any text may be a heading. */
  readonly #usesHeadings: boolean;
  readonly #clock: LineClock;
  readonly #options: ImportFormatOptions;
  readonly #emit: (line: ParsedStatusLine) => void;
  /** The time on a line that has no result, which applies to the results below it. */
  #timeAbove: LineTime | undefined;
  /** The latest line that has a time but no known result. It is a heading if a result follows. */
  #possibleHeading: Extract<ParsedStatusLine, { readonly kind: 'checks' }> | undefined;

  /** @param head The log's first lines, which show whether a line usually has several hosts. */
  constructor(
    head: readonly string[],
    clock: LineClock,
    options: ImportFormatOptions,
    emit: (line: ParsedStatusLine) => void,
  ) {
    const headClock = new LineClock(head);
    const lines = head.slice(0, MAX_HEAD_LINES).map((line) => line.slice(0, MAX_LINE_CHARS));
    const times = lines.map((line) => headClock.read(line));
    const belowTimes = lines.filter((line, i) => !times[i] && times[i - 1] && hasContent(line));
    this.#usesHeadings = belowTimes.length > times.filter(Boolean).length / 2;
    this.#textHosts = new TextHostFinder(lines.map((line, i) => times[i]?.rest ?? line));
    this.#clock = clock;
    this.#options = options;
    this.#emit = emit;
  }

  add(source: NumberedLogLine): void {
    const line = source.text.slice(0, MAX_LINE_CHARS);
    const own = this.#clock.read(line);
    // Taking the time out of a JSON line would leave no valid JSON.
    const text = own && !line.trimStart().startsWith('{') ? own.rest : line;
    const { parsed, hosts, fields } = this.#interpret(text, source.text);
    const hasVerdict = parsed.some(({ outcome }) => outcome === 'up' || outcome === 'down');
    if (own) this.#endHeading(own);
    const time = own ?? this.#timeAbove;
    const reports =
      hosts?.kind === 'results' ? hosts.results.map((result) => this.#parseHostResult(result)) : [];
    // A list of hosts without any result is a remark, such as the configuration at the start of a script.
    if (
      hosts?.kind === 'results' &&
      time &&
      (reports.some(({ outcome }) => outcome !== 'unclear') || !REMARK.test(text))
    ) {
      if (own) this.#timeAbove = undefined;
      this.#possibleHeading = undefined;
      for (const [i, report] of reports.entries())
        this.#emit({
          kind: 'checks',
          source,
          time: this.#findHostTime(hosts.results[i]!, time),
          reports: [report],
          fields,
        });
      return;
    }
    if (!hasVerdict && !parsed[0]?.isJson && REMARK.test(text)) {
      this.#timeAbove = END_REMARK.test(text) ? undefined : time;
      this.#emit({ kind: 'other', source, outcome: undefined });
      return;
    }
    if (!own && !hasContent(text)) return;
    const mayBeHeading = own !== undefined && !hasVerdict && (this.#usesHeadings || !hasContent(text));
    if (own) this.#timeAbove = mayBeHeading ? own : undefined;
    if (!time) {
      this.#emit({ kind: 'other', source, outcome: parsed[0]?.outcome });
      return;
    }
    const checks = {
      kind: 'checks',
      source,
      time,
      reports: this.#applyLists(text, parsed.length > 0 ? parsed : [parseUnclearReport(text)]),
      fields,
      unread: hosts?.kind === 'results' ? undefined : hosts,
    } as const;
    this.#possibleHeading = mayBeHeading ? checks : undefined;
    if (!this.#possibleHeading) this.#emit(checks);
  }

  /** Passes on the last line, if it was held back as a possible heading. */
  end(): void {
    if (this.#possibleHeading) this.#emit(this.#possibleHeading);
    this.#possibleHeading = undefined;
  }

  /** Most lines repeat an earlier one apart from their time, so each text is interpreted only once. */
  #interpret(text: string, wholeLine: string): InterpretedText {
    const json = parseJsonOnLine(wholeLine);
    const wholeText = text + wholeLine.slice(MAX_LINE_CHARS);
    const interpret = (): InterpretedText => ({
      parsed: parseStatusReports(text),
      hosts: json ? findJsonHosts(json) : this.#textHosts.find(wholeText),
      fields: listLineFields(text, json),
    });
    if (json || wholeText !== text) return interpret();
    if (this.#interpreted.size === MAX_REMEMBERED_TEXTS) this.#interpreted.clear();
    return this.#interpreted.getOrInsertComputed(text, interpret);
  }

  #parseHostResult(result: HostResult): StatusReport {
    const text = result.text.slice(0, MAX_LINE_CHARS);
    const parsed = parseStatusReports(text);
    const [report] = this.#applyLists(text, parsed.length === 1 ? parsed : [parseUnclearReport(text)]);
    return { ...report!, subject: { kind: 'address', name: toAddressName(result.name) } };
  }

  #findHostTime({ timeField }: HostResult, lineTime: LineTime): LineTime {
    const own = timeField === undefined ? undefined : this.#clock.read(timeField);
    if (!own) return lineTime;
    return own.key === lineTime.key || Math.abs(own.at - lineTime.at) < MAX_HOST_TIME_OFFSET_MS
      ? own
      : lineTime;
  }

  #endHeading(next: LineTime): void {
    const time = this.#possibleHeading?.time;
    if (time && !hasContent(time.rest) && Math.abs(next.at - time.at) <= MAX_HEADING_LEAD_MS)
      this.#possibleHeading = undefined;
    this.end();
  }

  /** Applies `--up` and `--down`. If only one is given, the lines that remain unclear mean the opposite. */
  #applyLists(text: string, reports: readonly StatusReport[]): readonly StatusReport[] {
    const { up, down } = this.#options;
    if ((!up && !down) || reports.length > 1) return reports;
    const [report] = reports as [StatusReport];
    if (down?.some((words) => containsWords(text, words))) return [{ ...report, outcome: 'down' }];
    if (up?.some((words) => containsWords(text, words))) return [{ ...report, outcome: 'up' }];
    if (report.outcome === 'up' || report.outcome === 'down' || (up && down)) return reports;
    return [{ ...report, outcome: up ? 'down' : 'up' }];
  }
}

function hasContent(text: string): boolean {
  return /[\p{L}\p{So}\d]/u.test(text);
}

function containsWords(text: string, words: string): boolean {
  return padWords(text).includes(padWords(words.trim()));
}

/** Puts a single space around each word, so that a search finds only whole words. */
function padWords(text: string): string {
  const words = text.toLowerCase().split(/[\s,;:=|()[\]{}"'!]+|\.(?!\S)/);
  return ` ${words.join(' ')} `;
}
