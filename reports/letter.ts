/**
 * The letter of `flatline letter`, for a chat. Slack, Teams and Mattermost all show plain text and lists, and agree on little else. Names are
 * code, so no name calls people or becomes a link. Where code has no look of its own, its quotes do no harm.
 */
import type { Ms } from '../harness/base/model.ts';
import { sumBy } from '../harness/base/stats/arrays.ts';
import { shellQuoted, withoutControls } from '../harness/base/util/escape.ts';
import { formatDurationInWords, formatDurationTwoUnits } from '../harness/base/util/format-time.ts';
import { commandLine } from '../harness/base/util/host.ts';
import { formatList, pluralize } from '../harness/base/util/text.ts';
import { DAY } from '../harness/base/util/units.ts';
import type { System } from '../harness/catalogue/systems/model/define.ts';
import type { AdviceResult } from '../harness/judge/tuning/result.ts';
import type { LetterResult } from '../harness/judge/watch/letter/letter.ts';
import type { CloseCall, PeerWeek, Week } from '../harness/judge/watch/letter/week.ts';
import type { Span } from '../harness/trace/timeline.ts';
import { answerOf, calmerThanToday, comparisons } from './sections/advice-text.ts';
import { valueText, variedIn } from './sections/options.ts';
import { sentence } from './text.ts';

export interface LetterStyle {
  /** The one in use, if it has advice. */
  readonly system?: System | undefined;
  /** Such as `Europe/Berlin`. */
  readonly timeZone: string;
  /** What `flatline explain` has to be told of the setting in use, such as `--system akka`. */
  readonly flags: readonly string[];
}

export function letterText(result: LetterResult, style: LetterStyle): string {
  const { week, before, from, until, folder } = result;
  const date = new Intl.DateTimeFormat('en-GB', { day: 'numeric', month: 'long', timeZone: style.timeZone });
  // with thin spaces, which not every font has
  const title = `Heartbeats, ${date.formatRange(from, until).replace(/\s/g, ' ')}:`;
  if (!week)
    return `${title} nothing was recorded. Check that flatline watch is running and recording to ${code(folder)}.\n`;
  const isCalm = COUNTS.every(([, count]) => sumOf(week, count) === 0) && suspectedIn(week).length === 0;
  const answer = [...decisionText(result, style), ...reasons(result, style)];
  const calm = isCalm ? calmText(week, before) : '';
  const first = [title, ...answer, answer.length > 0 ? sentence(calm) : calm];
  const parts = [
    [first.join(' ').trim()],
    [...(isCalm ? [] : countLines(week, before)), ...otherLines(week, before, style)].map(
      (line) => `- ${line}`,
    ),
    callLines(result, week, style),
  ];
  return parts
    .filter((lines) => lines.length > 0)
    .map((lines) => `${lines.join('\n')}\n`)
    .join('\n');
}

/** A quote would end the code, and some chats read `<!here>` even in it. */
function code(text: string): string {
  const safe = withoutControls(text).replaceAll('\n', ' ').replaceAll('`', 'ˋ');
  return `\`${safe.replace(/<(?=\S)/g, '‹')}\``;
}

/** Nothing without a system, because a detector has no advice without targets. */
function decisionText(
  { advice, noAdvice }: Pick<LetterResult, 'advice' | 'noAdvice'>,
  { system }: LetterStyle,
): string[] {
  if (!advice || !system) return noAdvice === undefined ? [] : [`no recommendation, because ${noAdvice}.`];
  return [`${answerFor(advice, system)}.`];
}

function answerFor(advice: AdviceResult, system: System): string {
  const { decision, today, changes, options, targets, length } = advice;
  const show = (name: string, value: number): string => valueText(system, name, value);
  switch (decision) {
    case 'keep':
      return `keep ${formatList(variedIn(options).map((name) => `${code(name)} at ${show(name, today[name]!)}`))}`;
    case 'change': {
      const parts = Object.entries(changes).map(
        ([name, value]) => `${code(name)} from ${show(name, today[name]!)} to ${show(name, value)}`,
      );
      return `change ${formatList(parts)}`;
    }
    case 'too little data':
      return `too early for a recommendation, with only ${formatDurationInWords(length)} recorded`;
    case 'no setting':
      return `no configuration meets ${formatList(targets.map(code))}`;
  }
}

/** For the decision, in a sentence. */
function reasons({ advice, week }: LetterResult, { system }: LetterStyle): string[] {
  if (!advice || !system) return [];
  if (advice.decision === 'change') return comparisons(advice, system).slice(0, 1);
  if (advice.decision !== 'keep') return [];
  if (advice.calmer) return [answerOf(advice, system)];
  const calmer = sumOf(week!, 'falsePositives') > 0 ? calmerThanToday(advice, system) : undefined;
  if (!calmer) return [];
  // the advice rests on all recordings, so its counts are others than those of the week
  const which = calmer.avoided === calmer.of ? 'the' : calmer.avoided > calmer.of / 2 ? 'most' : 'some';
  return [`${calmer.value} would avoid ${which} false positives, but detect crashes ${calmer.later} later.`];
}

function calmText(week: Week, before: Week | null): string {
  const closest = closestIn(week)?.closest;
  if (!closest) return 'no incidents.';
  const earlier = closestIn(before)?.closest;
  const compared = earlier ? ` (${beforeText(before!)}: ${shortly(earlier)})` : '';
  const { length } = week.peers;
  const who = length === 1 ? 'the peer' : length === 2 ? 'both peers' : `all ${length} peers`;
  return `${who} always had at least ${leftText(closest)} before the timeout${compared}.`;
}

type Count = 'falsePositives' | 'nearMisses' | 'cameBack' | 'restarts';

const COUNTS: readonly (readonly [name: string, count: Count])[] = [
  ['False positives', 'falsePositives'],
  ['Near misses', 'nearMisses'],
  ['Came back', 'cameBack'],
  ['Restarts', 'restarts'],
];

function sumOf({ peers }: Week, count: Count): number {
  return sumBy(peers, (peer) => peer[count]);
}

function countLines(week: Week, before: Week | null): string[] {
  const lines = COUNTS.flatMap(([name, count]) => {
    const now = sumOf(week, count);
    const earlier = before ? sumOf(before, count) : 0;
    if (now + earlier === 0) return [];
    const who =
      count === 'restarts' && now > 0 ? `, ${namesOf(week.peers.filter((peer) => peer[count] > 0))}` : '';
    return [{ text: `${name}: ${now}`, earlier: String(earlier), who }];
  });
  const closest = closestIn(week)?.closest;
  const earlier = closestIn(before)?.closest;
  // a false positive is closer than any call
  if (closest && closest.left > 0 && earlier)
    lines.push({ text: `Closest call: ${leftText(closest)}`, earlier: shortly(earlier), who: '' });
  return lines.map(({ text, earlier: then, who }, i) => {
    const label = i === 0 && before ? `${beforeText(before)}: ` : '';
    return `${text}${before ? ` (${label}${then})` : ''}${who}`;
  });
}

/** Says so if a part of it is missing. */
function beforeText({ recorded, from, until }: Week): string {
  const time = recorded.reduce((sum, one) => sum + one.until - one.from, 0);
  const isWhole = recorded.length === 0 || time > until - from - DAY / 2;
  return `previous week${isWhole ? '' : `, ${formatDurationInWords(time)} recorded`}`;
}

/** The peer with the closest call. */
function closestIn(week: Week | null): PeerWeek | undefined {
  return byDanger(week?.peers ?? [])[0];
}

function byDanger(peers: readonly PeerWeek[]): (PeerWeek & { readonly closest: CloseCall })[] {
  return peers
    .flatMap(({ closest, ...peer }) => (closest ? [{ ...peer, closest }] : []))
    .sort((a, b) => a.closest.left - b.closest.left);
}

function leftText({ left }: CloseCall): string {
  return left > 0 ? `${formatDurationTwoUnits(left)} left` : `${formatDurationTwoUnits(-left)} too late`;
}

/** Beside another one that is left. */
function shortly(call: CloseCall): string {
  return call.left > 0 ? formatDurationTwoUnits(call.left) : leftText(call);
}

const MOST_NAMES = 3;

function namesOf(peers: readonly PeerWeek[]): string {
  return named(peers.map(({ peer }) => peer));
}

function named(all: readonly string[]): string {
  const shown = all.slice(0, MOST_NAMES).map(code);
  const more = all.length - shown.length;
  return formatList(more > 0 ? [...shown, `${more} more`] : shown);
}

/** A peer that is silent for so long at the end is suspected by any setting, and then gone, as for the watch. */
const [SILENT, GONE]: [Ms, Ms] = [600_000, DAY];

function silentFor(length: Ms, { recorded, peers, until }: Week): PeerWeek[] {
  const end = recorded.at(-1)?.until ?? until;
  return peers.filter(({ last }) => last < end - length);
}

function suspectedIn(week: Week): PeerWeek[] {
  const silent = silentFor(SILENT, week);
  return week.peers.filter((one) => one.isSuspected || silent.includes(one));
}

/** Shorter pauses and breaks of flatline itself are normal. */
const [LONG_PAUSE, LONG_BREAK]: [Ms, Ms] = [1000, 120_000];

function otherLines(week: Week, before: Week | null, { timeZone }: LetterStyle): string[] {
  const { paused, peers, damaged = [] } = week;
  const isIn = (all: readonly PeerWeek[], one: PeerWeek): boolean =>
    all.some(({ peer }) => peer === one.peer);
  const fresh = before ? peers.filter((one) => !isIn(before.peers, one)) : [];
  const lost = [...silentFor(GONE, week), ...(before?.peers ?? []).filter((one) => !isIn(peers, one))];
  const pauses = paused.filter(({ from, until }) => until - from >= LONG_PAUSE);
  const longest = pauses.toSorted((a, b) => b.until - b.from - (a.until - a.from))[0];
  const breaks = breaksIn(week).filter(({ from, until }) => until - from >= LONG_BREAK);
  const [begin] = breaks;
  const isNew = !before && begin?.from === week.from;
  const missing = isNew ? breaks.slice(1) : breaks;
  const when = (at: number): string => clock(at, timeZone);
  const silent = suspectedIn(week).filter((one) => !isIn(lost, one));
  return [
    ...(silent.length > 0 ? [`Still suspected: ${namesOf(silent)}`] : []),
    ...(fresh.length + lost.length > 0
      ? [
          [
            ...(fresh.length > 0 ? [`New: ${namesOf(fresh)}.`] : []),
            ...(lost.length > 0 ? [`Gone: ${namesOf(lost)}.`] : []),
          ].join(' '),
        ]
      : []),
    ...(isNew ? [`Recorded since ${when(begin!.until)}`] : []),
    ...(missing.length > 0
      ? [
          `Not recorded: ${formatList(missing.slice(0, MOST_NAMES).map(({ from, until }) => `${when(from)} to ${when(until)}`))}`,
        ]
      : []),
    ...(damaged.length > 0
      ? [`Damaged traces, not fully read: ${named(damaged.map(({ file }) => file))}`]
      : []),
    ...(longest
      ? [
          `flatline itself paused for ${formatDurationInWords(longest.until - longest.from)} on ${when(longest.from)}${pauses.length > 1 ? `, and ${pluralize(pauses.length - 1, 'more time')}` : ''}`,
        ]
      : []),
  ];
}

function breaksIn({ recorded, from, until }: Week): Span[] {
  if (recorded.length === 0) return [];
  const edges = [from, ...recorded.flatMap((one) => [one.from, one.until]), until];
  return Array.from({ length: edges.length / 2 }, (_, i) => ({
    from: edges[2 * i]!,
    until: edges[2 * i + 1]!,
  }));
}

/** `Wed 16 Dec 03:12` */
function clock(at: number, timeZone: string): string {
  const format = new Intl.DateTimeFormat('en-GB', {
    weekday: 'short',
    day: 'numeric',
    month: 'short',
    hour: '2-digit',
    minute: '2-digit',
    timeZone,
  });
  return format.format(at).replaceAll(',', '');
}

const MOST_CALLS = 3;
/** What happened to several peers within this time has one cause. */
const TOGETHER: Ms = 10_000;

/** The closest calls, each with the command that explains it. */
function callLines({ folder }: LetterResult, { peers }: Week, { timeZone, flags }: LetterStyle): string[] {
  let rest = byDanger(peers).filter(({ nearMisses, falsePositives }) => nearMisses + falsePositives > 0);
  const lines: string[] = [];
  while (rest.length > 0 && lines.length < MOST_CALLS) {
    const [{ peer, closest, nearMisses, falsePositives }] = rest as [(typeof rest)[0]];
    const calls = nearMisses + falsePositives;
    const others = rest.filter((one) => Math.abs(one.closest.at - closest.at) < TOGETHER).length - 1;
    rest = rest.filter((one) => Math.abs(one.closest.at - closest.at) >= TOGETHER);
    const at = new Date(closest.at).toISOString().slice(0, 16);
    // UTC, because a local time can come twice
    const when = timeZone === 'UTC' ? [at] : [`${at}Z`, '--time-zone', timeZone];
    const words = ['explain', folder, ...flags, '--peer', peer, '--at', ...when].map(shellQuoted);
    const who = `${code(peer)}${others > 0 ? ` and ${pluralize(others, 'other')} at the same time` : ''}`;
    lines.push(
      `- ${who}, ${clock(closest.at, timeZone)}, ${leftText(closest)}${calls > 1 ? `, the closest of ${calls}` : ''}: ${code(`${commandLine()} ${words.join(' ')}`)}`,
    );
  }
  if (lines.length === 0) return [];
  if (rest.length > 0) lines.push(`- and ${pluralize(rest.length, 'more peer')}`);
  return [`Closest calls and how to explain them (${timeZone}):`, '', ...lines];
}
