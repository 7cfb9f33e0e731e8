import type { ImportFormat, ImportJob } from './define.ts';
import type { NumberedLogLine } from './lines.ts';
import { forEachLogLine, type LineFieldParser, TIME_UNITS, type TimeUnit } from './lines.ts';
import { LogTimestampParser } from './log-clock.ts';
import type { ProbeSeries } from './probes/collector.ts';

/**
 * Matches a line of tcpdump output: a timestamp followed by the protocol. The timestamp is a time of day,
 * Unix seconds (`-tt`) or a date and time (`-tttt`).
 */
const TCPDUMP = /^(?:\d{9,}|(?:\d{4}-\d\d-\d\d )?\d\d:\d\d:\d\d)\.\d{6,9} (IP6?|ARP)\b/;
/** Captures the source and the destination of a packet. An IPv4 address keeps its four parts, and loses its port. */
const PACKET_ENDS = / IP6? ((?:\d+\.){3}\d+|\S+?)(?:\.[\w-]+)? > ((?:\d+\.){3}\d+|\S+?)(?:\.[\w-]+)?: /;
/** Matches the start of a line through the end of its time of day, or else the line's first field. */
const THROUGH_TIME = /^.{0,40}?\d:\d\d:\d\d(?:[.,]\d{3,})?[^\s,;]*(?: [AP]M\b)?[,;]?|^\s*[^\s,;]+[,;]?/;
const MAX_INSPECTED_WORDS = 20;

const arrivals: ImportFormat = {
  description:
    'one arrival per line, in order, starting with a time (see --unit) or a date; also reads the output of tcpdump -tt -n udp port N',
  options: ['unit', 'lost'],
  recognize: (head) => head.length > 0 && head.every((line) => TCPDUMP.test(line)),
  async read(job) {
    const { log, options, probes, unused } = job;
    const unit = options.unit ?? (TCPDUMP.test(log.head[0] ?? '') ? 's' : 'ms');
    const calendar = createParserIfDated(job);
    const parseTime = calendar ? createDateParser(calendar) : createNumberParser(job, unit);
    unused.describeFix = () => 'keep only the heartbeat lines, for example with grep';
    probes.labels.describeFix = () =>
      'keep only the lines of one sender with grep, or read the log as a table with --from csv and --columns';
    await forEachLogLine(log, (text, fields) => {
      const time = parseTime(text, fields);
      const isPacket = TCPDUMP.test(text);
      const [, peer, observer] = (isPacket && PACKET_ENDS.exec(text)) || [];
      const series = probes.of(peer, observer);
      series.add({ isLost: false, time, line: fields.line });
      const rest = text.replace(THROUGH_TIME, '').trim();
      unused.addText(rest, { line: fields.line, text });
      if (rest !== '' && !isPacket) addWords(job, rest, series, time, { line: fields.line, text });
    });
    if (probes.series.length === 1)
      Object.assign(probes.series[0]!, { peer: undefined, observer: undefined });
    const infersLosses = options.lost === 'infer';
    const losses = infersLosses
      ? 'losses inferred from the interval'
      : 'numbered consecutively, assuming no loss';
    return {
      numbering: infersLosses ? 'schedule' : 'arrivals',
      times: { kind: 'alone' },
      calendar,
      clock: 'the observer’s clock',
      method: `arrival times ${calendar ? 'from dates' : `in ${TIME_UNITS[unit][1]}`}, ${losses}`,
    };
  },
};
export default arrivals;

/** Parses the arrival time of a line, in microseconds. */
type TimeParser = (line: string, fields: LineFieldParser) => number;

/** Returns undefined if the first line starts with a bare number, or has no date. */
function createParserIfDated({ log: { head }, timeZone }: ImportJob): LogTimestampParser | undefined {
  const [first = ''] = head;
  if (/^\s*\d+(?:[.,]\d+)?(?:[\s,;]|$)/.test(first)) return undefined;
  const clock = new LogTimestampParser(timeZone);
  clock.recognize(head);
  return clock.read(first) === undefined ? undefined : clock;
}

function createDateParser(clock: LogTimestampParser): TimeParser {
  return (line, fields) => {
    const at = clock.read(line);
    if (at !== undefined) return 1000 * at;
    throw fields.error('the line has no date', { fix: 'remove lines that are not heartbeats' });
  };
}

function createNumberParser({ file, warn }: ImportJob, unit: TimeUnit): TimeParser {
  let hasWarned = false;
  let last = Number.NEGATIVE_INFINITY;
  return (line, fields) => {
    const [first = ''] = line.trimStart().split(/[\s,;]/, 1);
    if (!hasWarned && /^\d+,\d+$/.test(line)) {
      hasWarned = true;
      warn(
        `read "${line}" as ${first} followed by a second column; if it is a single number, use a decimal point`,
      );
    }
    const fix =
      fields.line === 1
        ? `if this is a header, skip it: tail -n +2 ${file} | flatline trace import - --from arrivals`
        : 'remove lines that do not start with a time';
    const time = fields.time(first, unit, undefined, fix);
    if (time < last)
      throw fields.outOfOrder(
        last,
        time,
        'sort the lines with sort -g; if the numbers are round trips, pass --from rtt',
      );
    last = time;
    return time;
  };
}

/** The words after a line's time might show that a probe failed, or name its sender. */
function addWords(
  { unused, probes }: ImportJob,
  rest: string,
  series: ProbeSeries,
  time: number,
  source: NumberedLogLine,
): void {
  for (const [i, word] of rest.split(/[\s,;=]+/, MAX_INSPECTED_WORDS).entries()) {
    probes.labels.add(series, `word ${i + 1}`, word, time);
    if (/\d/.test(word)) unused.addWord(i, word, source);
  }
}
