/**
 * Formats the output of `flatline trace info`. The charts are made of block characters and need no colour.
 */
import { sumBy } from '../../../base/stats/arrays.ts';
import { escapeForTerminal } from '../../../base/util/escape.ts';
import { formatDate, formatDateIso, formatDuration } from '../../../base/util/format-time.ts';
import { pluralize } from '../../../base/util/text.ts';
import { formatPercent, formatThreeDigits } from '../../../base/util/units.ts';
import { HISTOGRAM_BIN_COUNT, type TraceInfo } from '../../../trace/info/info.ts';
import type { DurationStatistics, LinkInfo } from '../../../trace/info/link.ts';
import type { TimeSpan } from '../../../trace/timeline.ts';

const WIDTH = 80;
const MAX_LISTED_LINKS = 12;
const NAME_WIDTH = 18;

const SEND_TIME_NOTES = {
  stamped: 'stamped by the sender',
  scheduled: 'calculated from the sender’s schedule',
  unknown: 'unknown',
};

type Column = readonly [head: string, cell: (link: LinkInfo) => string];

/** Formats the statistics of a trace as tables and charts for a terminal of 80 columns. */
export function formatTraceInfo(info: TraceInfo): string {
  const links = selectLinks(info);
  const omittedCount = info.links.length - links.filter((link) => link !== info.all).length;
  const lines = [
    escapeForTerminal(info.about.name),
    ...formatMetadata(info),
    '',
    ...formatTable('heartbeats', links, HEARTBEAT_COLUMNS),
    ...(omittedCount > 0 ? [`  … and ${omittedCount} more links with shorter gaps: see --json`] : []),
    ...describeLossBursts(info.all),
    '',
    ...formatTable('gaps between arrivals, ms', links, GAP_COLUMNS),
    ...wrapWithPrefix('  ', describeSendSchedule(info.all.gaps.correlation)),
    '',
    ...formatTable('gaps longer than', links, LONG_GAP_COLUMNS),
    '',
    ...(info.all.delays ? [...formatTable('delays, ms', links, DELAY_COLUMNS), ''] : []),
    ...drawGapHistogram(info),
    ...drawGapTimeline(info, links),
    ...info.notes.flatMap((note) => wrapWithPrefix('  note  ', note)),
  ];
  return `${lines.map((line) => line.trimEnd()).join('\n')}\n`;
}

/**
 * Returns the rows of the tables: the total over all links, then each link. If there are too many links,
 * keeps those with the longest gaps, counting silence at the end of the trace as a gap.
 */
function selectLinks({ all, links }: TraceInfo): readonly LinkInfo[] {
  if (links.length <= 1) return links;
  if (links.length <= MAX_LISTED_LINKS) return [all, ...links];
  const longest = ({ gaps, silentAtEnd }: LinkInfo): number => Math.max(gaps.max ?? 0, silentAtEnd ?? 0);
  const byGap = links.toSorted((a, b) => longest(b) - longest(a));
  return [all, ...byGap.slice(0, MAX_LISTED_LINKS)];
}

function formatMetadata(info: TraceInfo) {
  const { about, unfinished, trials, from, until, truth, marks, opinions, all, links } = info;
  const measured =
    all.interval === null ? 'not measured' : `${formatDuration(all.interval, { digits: 5 })} measured`;
  const happened = Object.entries(truth).flatMap(([cause, count]) =>
    count > 0 ? pluralize(count, cause, cause === 'crash' ? 'crashes' : undefined) : [],
  );
  const events = [
    happened.length > 0 ? happened.join(', ') : 'none known',
    ...(marks > 0 ? [pluralize(marks, 'mark')] : []),
    ...(opinions > 0 ? [`suspicions of ${pluralize(opinions, 'configuration')}`] : []),
  ];
  const lines: [string, string | undefined][] = [
    ['origin', about.origin],
    ['licence', about.licence],
    ['clock', about.clock],
    ['sent at', SEND_TIME_NOTES[about.sendTimes]],
    ['interval', `${formatDuration(about.interval, { digits: 5 })} nominal, ${measured}`],
    ['started', about.startedAt === undefined ? undefined : formatDate(about.startedAt)],
    [
      'time',
      `${trials > 1 ? `${trials} trials of ` : ''}${formatDuration(until - from)}, ${pluralize(links.length, 'link')}${unfinished ? ', unfinished' : ''}`,
    ],
    ['missing', describeUnrecordedPeriods(info)],
    ['events', events.join(' · ')],
  ];
  return lines.flatMap(([name, text]) =>
    text === undefined
      ? []
      : wrapWithPrefix(`  ${name.padEnd(9)} `, escapeForTerminal(text).replaceAll('\n', ' ')),
  );
}

const MAX_LISTED_PERIODS = 5;

/** Describes the longest periods in which nothing was recorded, in chronological order. */
function describeUnrecordedPeriods({ notRecorded: periods = [] }: TraceInfo): string | undefined {
  if (periods.length === 0) return undefined;
  const lengthOf = ({ from, until }: TimeSpan): number => Math.max(0, until - from);
  const longest = new Set(periods.toSorted((a, b) => lengthOf(b) - lengthOf(a)).slice(0, MAX_LISTED_PERIODS));
  const named = periods
    .filter((gap) => longest.has(gap))
    .map((gap) => {
      const date = `${formatDateIso(gap.from)}Z`;
      const length = formatDuration(Math.abs(gap.until - gap.from));
      return gap.until < gap.from
        ? `the clock was set back by ${length} at ${date}`
        : `${length} from ${date}`;
    });
  const more =
    periods.length > MAX_LISTED_PERIODS
      ? `, and ${periods.length - MAX_LISTED_PERIODS} shorter periods: see --json`
      : '';
  const sum = formatDuration(sumBy(periods, lengthOf));
  return `nothing was recorded for ${periods.length > 1 ? `${sum}: ` : ''}${named.join(', ')}${more}`;
}

const HEARTBEAT_COLUMNS: readonly Column[] = [
  ['arrived', ({ heartbeats }) => String(heartbeats.heard)],
  ['lost', ({ heartbeats }) => String(heartbeats.lost)],
  ['loss', ({ loss }) => (loss ? formatPercent(loss.value) : '–')],
  ['95% CI', ({ loss }) => (loss ? `${formatPercent(loss.low)} to ${formatPercent(loss.high)}` : '–')],
  ['stale', ({ heartbeats }) => String(heartbeats.stale)],
  ['dup', ({ heartbeats }) => String(heartbeats.duplicates)],
  ['restarts', ({ heartbeats }) => String(heartbeats.restarts)],
];

const GAP_COLUMNS: readonly Column[] = [
  ['mean', ({ gaps }) => formatMs(gaps.mean)],
  ['sd', ({ gaps }) => formatMs(gaps.sd)],
  ...quantileColumns(({ gaps }) => gaps),
];

const LONG_GAP_COLUMNS: readonly Column[] = [
  ...[0, 1, 2, 3].map((i): Column => {
    const over = [2, 5, 10, 100][i]!;
    return [i === 0 ? `${over} intervals` : String(over), ({ gaps }) => String(gaps.beyond[i]!.count)];
  }),
  ['silent at the end', ({ silentAtEnd }) => (silentAtEnd === null ? '–' : formatDuration(silentAtEnd))],
];

const DELAY_COLUMNS: readonly Column[] = [
  ['min', ({ delays }) => formatMs(delays!.min)],
  ...quantileColumns(({ delays }) => delays!),
];

function quantileColumns(getStatistics: (link: LinkInfo) => DurationStatistics): Column[] {
  return [
    ['p50', (link) => formatMs(getStatistics(link).p50)],
    ['p90', (link) => formatMs(getStatistics(link).p90)],
    ['p99', (link) => formatMs(getStatistics(link).p99)],
    ['p99.9', (link) => formatMs(getStatistics(link).p999)],
    ['max', (link) => formatMs(getStatistics(link).max)],
  ];
}

function formatTable(title: string, links: readonly LinkInfo[], columns: readonly Column[]): string[] {
  const cells = columns.map(([head, cell]) => {
    const column = [head, ...links.map(cell)];
    const width = Math.max(...column.map(({ length }) => length));
    return column.map((text) => text.padStart(width));
  });
  const names = links.map(({ link }) => escapeForTerminal(link).replaceAll('\n', ' '));
  const width = Math.max(...[title, ...names].map(({ length }) => Math.min(length, NAME_WIDTH)));
  // A title that fits goes above the link names. A longer title gets its own line.
  const short = title.length <= NAME_WIDTH;
  const heads = short ? title : '';
  const rows = [heads, ...names].map((name, row) => {
    const label = name.length > NAME_WIDTH ? `${name.slice(0, NAME_WIDTH - 1)}…` : name;
    return `  ${[label.padEnd(width), ...cells.map((column) => column[row]!)].join('  ')}`;
  });
  return short ? rows : [`  ${title}`, ...rows];
}

function describeLossBursts({ bursts }: LinkInfo): string[] {
  if (bursts.count === 0) return [];
  const lengths = bursts.lengths.map(
    ({ from, to, count }) => `${count} of length ${from === to ? from : `${from} to ${to}`}`,
  );
  const longest = bursts.longest
    .filter(({ length }) => length > 1)
    .map(
      ({ link, length, sentAt }) =>
        `${length} lost at ${formatDuration(sentAt)} on ${escapeForTerminal(link).replaceAll('\n', ' ')}`,
    );
  return [
    ...wrapWithPrefix(
      '  ',
      `losses came in ${pluralize(bursts.count, 'burst')} (mean length ${formatThreeDigits(bursts.mean!)}): ${lengths.join(', ')}`,
    ),
    ...(longest.length > 0 ? wrapWithPrefix('  ', `longest bursts: ${longest.join(', ')}`) : []),
  ];
}

/**
 * Describes how the sender appears to schedule its heartbeats. On a fixed schedule with independent delays, a
 * late heartbeat lengthens one gap and shortens the next, which gives a correlation of −0.5. If the sender
 * waits a full interval after each heartbeat, its own lateness causes no correlation. The cut-offs around
 * those two values are a judgement call.
 * @param correlation The correlation between each gap and the previous gap, or null if there are too few
 * gaps.
 */
function describeSendSchedule(correlation: number | null): string {
  if (correlation === null) return 'too few gaps to infer how the sender schedules heartbeats';
  const measured = `(correlation between successive gaps: ${correlation.toFixed(2)})`;
  if (correlation < -0.35)
    return `the sender appears to keep a fixed schedule: a late heartbeat does not delay the next one ${measured}`;
  if (correlation < -0.15)
    return `it is unclear whether the sender keeps a fixed schedule or waits a full interval after each heartbeat ${measured}`;
  if (correlation < 0.15)
    return `the sender appears to wait a full interval after each heartbeat, although outages and slowly changing delays can hide a fixed schedule ${measured}`;
  return `long gaps tend to follow each other, as they do under congestion ${measured}`;
}

function formatMs(value: number | null): string {
  return value === null ? '–' : formatThreeDigits(value);
}

/** Wraps `text` after the prefix `lead`, with a hanging indent as wide as the prefix. */
function wrapWithPrefix(lead: string, text: string): string[] {
  const lines: string[] = [];
  let line = lead;
  for (const word of text.split(' ')) {
    if (line.length > lead.length && line.length + word.length >= WIDTH) {
      lines.push(line);
      line = ' '.repeat(lead.length);
    }
    line += line.length > lead.length ? ` ${word}` : word;
  }
  return [...lines, line];
}

const LABEL_WIDTH = 12;
/**
 * In the sparkline of gaps over time, a gap of up to this many heartbeat intervals counts as normal and is
 * drawn as the lowest bar.
 */
const MAX_NORMAL_GAP_INTERVALS = 1.5;
const MAX_SPARKLINES = 8;

function drawGapHistogram({ histogram }: TraceInfo): string[] {
  if (histogram.length === 0) return [];
  const maxCount = histogram.reduce((high, { count }) => Math.max(high, count), 0);
  // The vertical scale is logarithmic. A bar of one line stands for 1 gap, two lines for 10 gaps, three lines
  // for 100, and so on.
  const heights = histogram.map(({ count }) => (count === 0 ? 0 : 1 + Math.log10(count)));
  const lines = drawBarChart(heights, Math.ceil(1 + Math.log10(maxCount)));
  const scaleMin = histogram[0]!.from;
  const last = histogram.at(-1)!.until;
  const ticks = chooseLogScaleTicks(scaleMin, last).map((value) => ({
    column: Math.min(
      HISTOGRAM_BIN_COUNT - 1,
      Math.floor((HISTOGRAM_BIN_COUNT * Math.log(value / scaleMin)) / Math.log(last / scaleMin)),
    ),
    label: formatThreeDigits(value),
  }));
  const [rule, labels] = drawAxis(HISTOGRAM_BIN_COUNT, ticks);
  const blank = ' '.repeat(LABEL_WIDTH);
  return [
    '  histogram of gap lengths (log-log scale)',
    ...lines.map(
      (line, i) => `${abbreviatePowerOfTen(10 ** (lines.length - 1 - i)).padStart(LABEL_WIDTH - 2)} ┤${line}`,
    ),
    `${' '.repeat(LABEL_WIDTH - 1)}└${rule}`,
    `${blank}${labels.padEnd(HISTOGRAM_BIN_COUNT)} ms`,
    '',
  ];
}

/**
 * Draws one sparkline per link, which shows the longest gap in each slice of time.
 * @param shown The links to draw. If there are several, the first is the total over all links.
 */
function drawGapTimeline({ about, from, until, all }: TraceInfo, shown: readonly LinkInfo[]): string[] {
  const scaleMin = MAX_NORMAL_GAP_INTERVALS * about.interval;
  const worst = all.worst.reduce<number>((high, silence) => Math.max(high, silence ?? 0), 0);
  if (shown.length === 0 || worst === 0) return [];
  const scaleMax = Math.max(worst, 2 * scaleMin);
  const level = (silence: number | null): number | null =>
    silence === null ? null : Math.max(0, Math.log(silence / scaleMin) / Math.log(scaleMax / scaleMin));
  const strips = shown.slice(0, MAX_SPARKLINES).map((link) => {
    const name = escapeForTerminal(link.link).replaceAll('\n', ' ');
    const label = name.length < LABEL_WIDTH ? name : `${name.slice(0, LABEL_WIDTH - 2)}…`;
    return `${label.padEnd(LABEL_WIDTH)}${drawSparkline(link.worst.map(level))}`;
  });
  const start = formatDuration(from);
  const end = formatDuration(until);
  const ends = `${start}${end.padStart(HISTOGRAM_BIN_COUNT - start.length)}`;
  return [
    `  longest gap over time: ▁ up to ${formatDuration(scaleMin)}, █ ${formatDuration(scaleMax)}`,
    ...strips.map((line) => `  ${line}`),
    `  ${' '.repeat(LABEL_WIDTH)}${ends}`,
    '',
  ];
}

/** Abbreviates a power of ten, as in 100, 1k or 10M. */
function abbreviatePowerOfTen(power: number): string {
  if (power >= 1e6) return `${power / 1e6}M`;
  return power >= 1000 ? `${power / 1000}k` : String(power);
}

const EIGHTHS = ' ▁▂▃▄▅▆▇█';

/**
 * Draws a vertical bar chart with block characters, and returns its lines from top to bottom.
 * @param heights The height of each bar, in lines. Any height above 0 is visible, however small.
 */
export function drawBarChart(heights: readonly number[], lines: number): string[] {
  return Array.from({ length: lines }, (_, i) => {
    const below = lines - 1 - i;
    return heights.map((height) => blockCharacter(height - below, below === 0 && height > 0)).join('');
  });
}

/**
 * Draws a sparkline with one block character for each level in [0, 1]. Level 0 is the lowest block, and null
 * is a space.
 */
export function drawSparkline(levels: readonly (number | null)[]): string {
  return levels.map((level) => (level === null ? ' ' : EIGHTHS[1 + Math.round(7 * level)])).join('');
}

/**
 * Draws a horizontal axis as two lines: a rule with tick marks, and the labels. A tick is omitted if its
 * label would overlap the previous label.
 */
export function drawAxis(
  width: number,
  ticks: readonly { readonly column: number; readonly label: string }[],
): [string, string] {
  const rule = Array.from({ length: width }, () => '─');
  const labels = Array.from({ length: width }, () => ' ');
  let firstFreeColumn = 0;
  for (const { column, label } of ticks) {
    const start = Math.max(0, Math.min(width - label.length, column - Math.floor(label.length / 2)));
    if (start < firstFreeColumn) continue;
    rule[column] = '┬';
    labels.splice(start, label.length, ...label);
    firstFreeColumn = start + label.length + 1;
  }
  return [rule.join(''), labels.join('').trimEnd()];
}

/**
 * Returns round tick values between two positive numbers, few enough that their labels do not overlap on a
 * log scale.
 */
export function chooseLogScaleTicks(from: number, until: number): number[] {
  const decades = Math.log10(until / from);
  if (decades < 0.7) return linearTicks(from, until);
  const factors = decades > 4 ? [1] : decades > 2 ? [1, 3] : [1, 2, 5];
  const first = Math.floor(Math.log10(from));
  const count = Math.ceil(Math.log10(until)) - first + 1;
  return Array.from({ length: count }, (_, i) => 10 ** (first + i))
    .flatMap((power) => factors.map((factor) => Number((factor * power).toPrecision(3))))
    .filter((number) => number >= from && number <= until);
}

function linearTicks(from: number, until: number): number[] {
  const rough = (until - from) / 5;
  const power = 10 ** Math.floor(Math.log10(rough));
  const step = [1, 2, 5, 10].map((factor) => factor * power).find((size) => size >= rough)!;
  const first = Math.ceil(from / step);
  const count = Math.floor(until / step) - first + 1;
  return Array.from({ length: Math.max(0, count) }, (_, i) => Number(((first + i) * step).toPrecision(9)));
}

function blockCharacter(height: number, mustBeVisible: boolean): string {
  const eighths = Math.round(8 * Math.min(1, Math.max(0, height)));
  return EIGHTHS[mustBeVisible ? Math.max(1, eighths) : eighths]!;
}
