/**
 * Renders the weekly summary of `flatline letter` as a chat message. The message uses only plain text, lists
 * and inline code, because Slack, Teams and Mattermost agree on little else. Names are formatted as inline
 * code, so that a chat cannot turn them into mentions or links.
 */

import { capitalizeFirstLetter } from '../../../reports/wording/text.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { quoteShellArgument } from '../../base/platform/quoting.ts';
import { sumBy } from '../../base/stats/arrays.ts';
import { escapeControlCharacters } from '../../base/util/escape.ts';
import { formatDurationCoarse } from '../../base/util/format-time.ts';
import { flatlineCommandPrefix } from '../../base/util/host.ts';
import { formatList, pluralize } from '../../base/util/text.ts';
import { DAY } from '../../base/util/units.ts';
import type { System } from '../../catalogue/systems/model/define.ts';
import type { SystemRecommendationResult } from '../../judge/tuning/result.ts';
import type { TimeSpan } from '../../trace/timeline.ts';
import {
  describeAlternativeSettings,
  findValueWithFewerFalsePositives,
  formatRecommendationHeadline,
  isOnlyCostInTheWay,
} from '../tune/reports/advice-text.ts';
import { formatSystemSettingValue, listVariedSettings } from '../tune/reports/options.ts';
import type { WeeklyLetterResult } from './letter.ts';
import type { CloseCall, PeerWeekSummary, WeekSummary } from './week.ts';

export interface LetterRenderOptions {
  /** The watched system, which is needed to word the recommendation. */
  readonly system?: System | undefined;
  /** The IANA time zone for dates and times, such as `Europe/Berlin`. */
  readonly timeZone: string;
  /** The flags that give `flatline explain` the current configuration, such as `--system akka`. */
  readonly flags: readonly string[];
}

export function renderWeeklyLetter(result: WeeklyLetterResult, options: LetterRenderOptions): string {
  const { week, before, from, until, folder } = result;
  const date = new Intl.DateTimeFormat('en-GB', {
    day: 'numeric',
    month: 'long',
    timeZone: options.timeZone,
  });
  // `formatRange` inserts thin spaces, which some fonts lack.
  const title = `Heartbeats, ${date.formatRange(from, until).replace(/\s/g, ' ')}:`;
  if (!week)
    return `${title} nothing was recorded. Check that flatline watch is running and recording to ${inlineCode(folder)}.\n`;
  const isCalm =
    COUNTS.every(([, count]) => sumCount(week, count) === 0) && findSuspectedPeers(week).length === 0;
  const answer = [...describeRecommendation(result, options), ...describeReason(result, options)];
  const calm = isCalm ? describeCalmWeek(week, before) : '';
  const first = [title, ...answer, answer.length > 0 ? capitalizeFirstLetter(calm) : calm];
  const parts = [
    [first.join(' ').trim()],
    [...(isCalm ? [] : formatCountLines(week, before)), ...formatStatusLines(week, before, options)].map(
      (line) => `- ${line}`,
    ),
    formatCloseCallLines(result, week, options),
  ];
  return parts
    .filter((lines) => lines.length > 0)
    .map((lines) => `${lines.join('\n')}\n`)
    .join('\n');
}

/**
 * Formats text as inline code. Replaces backticks, which would end the code, and `<`, because some chats act
 * on `<!here>` even inside code.
 */
function inlineCode(text: string): string {
  const safe = escapeControlCharacters(text).replaceAll('\n', ' ').replaceAll('`', 'ˋ');
  return `\`${safe.replace(/<(?=\S)/g, '‹')}\``;
}

/**
 * States the recommendation, or why there is none. Returns nothing if the user watches with a plain detector
 * instead of a system, because a detector has no targets to meet.
 */
function describeRecommendation(
  { advice, noAdvice }: Pick<WeeklyLetterResult, 'advice' | 'noAdvice'>,
  { system }: LetterRenderOptions,
): string[] {
  if (!advice || !system) return noAdvice === undefined ? [] : [`no recommendation, because ${noAdvice}.`];
  return [`${describeDecision(advice, system)}.`];
}

function describeDecision(advice: SystemRecommendationResult, system: System): string {
  const { decision, isFailing, today, changes, options, targets, length } = advice;
  const show = (name: string, value: number): string => formatSystemSettingValue(system, name, value);
  switch (decision) {
    case 'keep':
      return `keep ${formatList(listVariedSettings(options).map((name) => `${inlineCode(name)} at ${show(name, today[name]!)}`))}`;
    case 'change': {
      const parts = Object.entries(changes).map(
        ([name, value]) => `${inlineCode(name)} from ${show(name, today[name]!)} to ${show(name, value)}`,
      );
      return `change ${formatList(parts)}`;
    }
    case 'too little data':
      return `${isFailing ? 'the settings fail the targets, but it is ' : ''}too early for a recommendation, with only ${formatDurationCoarse(length)} recorded`;
    case 'no setting':
      if (isOnlyCostInTheWay(advice))
        return `add a target on false positives, because meeting ${formatList(targets.map(inlineCode))} may add some`;
      return `no configuration meets ${formatList(targets.map(inlineCode))}`;
  }
}

/** Returns at most one sentence that supports the recommendation. */
function describeReason({ advice, week }: WeeklyLetterResult, { system }: LetterRenderOptions): string[] {
  if (!advice || !system) return [];
  if (advice.decision === 'change') return describeAlternativeSettings(advice, system).slice(0, 1);
  if (advice.decision !== 'keep') return [];
  if (advice.calmer) return [formatRecommendationHeadline(advice, system)];
  const calmer =
    sumCount(week!, 'falsePositives') > 0 ? findValueWithFewerFalsePositives(advice, system) : undefined;
  if (!calmer) return [];
  // Avoid exact numbers: the recommendation is based on all traces, so its counts differ from the week's.
  const which = calmer.avoided === calmer.of ? 'the' : calmer.avoided > calmer.of / 2 ? 'most' : 'some';
  return [`${calmer.value} would avoid ${which} false positives, but detect crashes ${calmer.later} later.`];
}

function describeCalmWeek(week: WeekSummary, before: WeekSummary | null): string {
  const closest = findClosestPeer(week)?.closest;
  if (!closest) return 'no incidents.';
  const earlier = findClosestPeer(before)?.closest;
  const compared = earlier ? ` (${formatPreviousWeekLabel(before!)}: ${formatTimeLeftBriefly(earlier)})` : '';
  const { length } = week.peers;
  const who = length === 1 ? 'the peer' : length === 2 ? 'both peers' : `all ${length} peers`;
  return `${who} always had at least ${formatTimeLeft(closest)} before the timeout${compared}.`;
}

type Count = 'falsePositives' | 'nearMisses' | 'cameBack' | 'restarts';

const COUNTS: readonly (readonly [name: string, count: Count])[] = [
  ['False positives', 'falsePositives'],
  ['Near misses', 'nearMisses'],
  ['Came back', 'cameBack'],
  ['Restarts', 'restarts'],
];

function sumCount({ peers }: WeekSummary, count: Count): number {
  return sumBy(peers, (peer) => peer[count]);
}

function formatCountLines(week: WeekSummary, before: WeekSummary | null): string[] {
  const lines = COUNTS.flatMap(([name, count]) => {
    const now = sumCount(week, count);
    const earlier = before ? sumCount(before, count) : 0;
    if (now + earlier === 0) return [];
    const who =
      count === 'restarts' && now > 0
        ? `, ${formatPeerNames(week.peers.filter((peer) => peer[count] > 0))}`
        : '';
    return [{ text: `${name}: ${now}`, earlier: String(earlier), who }];
  });
  const closest = findClosestPeer(week)?.closest;
  const earlier = findClosestPeer(before)?.closest;
  // Omit the heartbeat that came closest to the timeout if it was too late. It then already counts as a false
  // positive.
  if (closest && closest.left > 0 && earlier)
    lines.push({
      text: `Closest call: ${formatTimeLeft(closest)}`,
      earlier: formatTimeLeftBriefly(earlier),
      who: '',
    });
  return lines.map(({ text, earlier: then, who }, i) => {
    const label = i === 0 && before ? `${formatPreviousWeekLabel(before)}: ` : '';
    return `${text}${before ? ` (${label}${then})` : ''}${who}`;
  });
}

/**
 * Returns the label `previous week`. If half a day or more of that week was not recorded, the label also says
 * how much was recorded.
 */
function formatPreviousWeekLabel({ recorded, from, until }: WeekSummary): string {
  const time = recorded.reduce((sum, span) => sum + span.until - span.from, 0);
  const isWhole = recorded.length === 0 || time > until - from - DAY / 2;
  return `previous week${isWhole ? '' : `, ${formatDurationCoarse(time)} recorded`}`;
}

/** Returns the peer whose heartbeat had the least time left before the timeout in this week. */
function findClosestPeer(week: WeekSummary | null): PeerWeekSummary | undefined {
  return sortByClosestCall(week?.peers ?? [])[0];
}

function sortByClosestCall(
  peers: readonly PeerWeekSummary[],
): (PeerWeekSummary & { readonly closest: CloseCall })[] {
  return peers
    .flatMap(({ closest, ...peer }) => (closest ? [{ ...peer, closest }] : []))
    .sort((a, b) => a.closest.left - b.closest.left);
}

function formatTimeLeft({ left }: CloseCall): string {
  return left > 0 ? `${formatDurationCoarse(left)} left` : `${formatDurationCoarse(-left)} too late`;
}

/** Formats the time that was left before the timeout, as in `2 s` instead of `2 s left`. */
function formatTimeLeftBriefly(call: CloseCall): string {
  return call.left > 0 ? formatDurationCoarse(call.left) : formatTimeLeft(call);
}

const MAX_LISTED_ITEMS = 3;

function formatPeerNames(peers: readonly PeerWeekSummary[]): string {
  return formatNames(peers.map(({ peer }) => peer));
}

function formatNames(names: readonly string[]): string {
  const shown = names.slice(0, MAX_LISTED_ITEMS).map(inlineCode);
  const more = names.length - shown.length;
  return formatList(more > 0 ? [...shown, `${more} more`] : shown);
}

/**
 * A peer is listed as still suspected if it has been silent for longer than this when the week's recording
 * ends. A judgement call: the value is meant to exceed the timeout of any configuration.
 */
const SUSPECTED_AFTER_MS: Ms = 600_000;
/**
 * A peer that has been silent for longer than this is listed as gone. `flatline watch` uses the same time by
 * default.
 */
const GONE_AFTER_MS: Ms = DAY;

function findSilentPeers(minSilence: Ms, { recorded, peers, until }: WeekSummary): PeerWeekSummary[] {
  const end = recorded.at(-1)?.until ?? until;
  return peers.filter(({ last }) => last < end - minSilence);
}

function findSuspectedPeers(week: WeekSummary): PeerWeekSummary[] {
  const silent = findSilentPeers(SUSPECTED_AFTER_MS, week);
  return week.peers.filter((peer) => peer.isSuspected || silent.includes(peer));
}

/** The shortest pause of the `flatline watch` process that is reported. Shorter pauses are normal. */
const MIN_REPORTED_PAUSE_MS: Ms = 1000;
/** The shortest break in the recording that is reported. Shorter breaks are normal. */
const MIN_REPORTED_BREAK_MS: Ms = 120_000;

function formatStatusLines(
  week: WeekSummary,
  before: WeekSummary | null,
  { timeZone }: LetterRenderOptions,
): string[] {
  const { paused, peers, damaged = [] } = week;
  const containsPeer = (list: readonly PeerWeekSummary[], wanted: PeerWeekSummary): boolean =>
    list.some(({ peer }) => peer === wanted.peer);
  const newPeers = before ? peers.filter((peer) => !containsPeer(before.peers, peer)) : [];
  const gonePeers = [
    ...findSilentPeers(GONE_AFTER_MS, week),
    ...(before?.peers ?? []).filter((peer) => !containsPeer(peers, peer)),
  ];
  const pauses = paused.filter(({ from, until }) => until - from >= MIN_REPORTED_PAUSE_MS);
  const longest = pauses.toSorted((a, b) => b.until - b.from - (a.until - a.from))[0];
  const breaks = findBreaks(week).filter(({ from, until }) => until - from >= MIN_REPORTED_BREAK_MS);
  const [begin] = breaks;
  const isNew = !before && begin?.from === week.from;
  const missing = isNew ? breaks.slice(1) : breaks;
  const when = (at: number): string => formatDateTime(at, timeZone);
  const silent = findSuspectedPeers(week).filter((peer) => !containsPeer(gonePeers, peer));
  return [
    ...(silent.length > 0 ? [`Still suspected: ${formatPeerNames(silent)}`] : []),
    ...(newPeers.length + gonePeers.length > 0
      ? [
          [
            ...(newPeers.length > 0 ? [`New: ${formatPeerNames(newPeers)}.`] : []),
            ...(gonePeers.length > 0 ? [`Gone: ${formatPeerNames(gonePeers)}.`] : []),
          ].join(' '),
        ]
      : []),
    ...(isNew ? [`Recorded since ${when(begin!.until)}`] : []),
    ...(missing.length > 0
      ? [
          `Not recorded: ${formatList(missing.slice(0, MAX_LISTED_ITEMS).map(({ from, until }) => `${when(from)} to ${when(until)}`))}`,
        ]
      : []),
    ...(damaged.length > 0
      ? [`Damaged traces, not fully read: ${formatNames(damaged.map(({ file }) => file))}`]
      : []),
    ...(longest
      ? [
          `flatline itself paused for ${formatDurationCoarse(longest.until - longest.from)} on ${when(longest.from)}${pauses.length > 1 ? `, and ${pluralize(pauses.length - 1, 'more time')}` : ''}`,
        ]
      : []),
  ];
}

function findBreaks({ recorded, from, until }: WeekSummary): TimeSpan[] {
  if (recorded.length === 0) return [];
  const edges = [from, ...recorded.flatMap((span) => [span.from, span.until]), until];
  return Array.from({ length: edges.length / 2 }, (_, i) => ({
    from: edges[2 * i]!,
    until: edges[2 * i + 1]!,
  }));
}

/** Formats a date and time, as in `Wed 16 Dec 03:12`. */
function formatDateTime(at: number, timeZone: string): string {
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

const MAX_LISTED_CLOSE_CALLS = 3;
/**
 * If several peers came closest to their timeout within this time of each other, the summary assumes a common
 * cause and lists them in one line.
 */
const SAME_INCIDENT_WINDOW_MS: Ms = 10_000;

/**
 * Lists the heartbeats of the week that came closest to the timeout, each with its `flatline explain`
 * command.
 */
function formatCloseCallLines(
  { folder }: WeeklyLetterResult,
  { peers }: WeekSummary,
  { timeZone, flags }: LetterRenderOptions,
): string[] {
  let rest = sortByClosestCall(peers).filter(
    ({ nearMisses, falsePositives }) => nearMisses + falsePositives > 0,
  );
  const lines: string[] = [];
  while (rest.length > 0 && lines.length < MAX_LISTED_CLOSE_CALLS) {
    const [{ peer, closest, nearMisses, falsePositives }] = rest as [(typeof rest)[0]];
    const calls = nearMisses + falsePositives;
    const others =
      rest.filter((other) => Math.abs(other.closest.at - closest.at) < SAME_INCIDENT_WINDOW_MS).length - 1;
    rest = rest.filter((other) => Math.abs(other.closest.at - closest.at) >= SAME_INCIDENT_WINDOW_MS);
    const at = new Date(closest.at).toISOString().slice(0, 16);
    // Pass the time in UTC, because a local time can occur twice when daylight saving time ends.
    const when = timeZone === 'UTC' ? [at] : [`${at}Z`, '--time-zone', timeZone];
    const words = ['explain', folder, ...flags, '--peer', peer, '--at', ...when].map(quoteShellArgument);
    const who = `${inlineCode(peer)}${others > 0 ? ` and ${pluralize(others, 'other')} at the same time` : ''}`;
    lines.push(
      `- ${who}, ${formatDateTime(closest.at, timeZone)}, ${formatTimeLeft(closest)}${calls > 1 ? `, the closest of ${calls}` : ''}: ${inlineCode(`${flatlineCommandPrefix()} ${words.join(' ')}`)}`,
    );
  }
  if (lines.length === 0) return [];
  if (rest.length > 0) lines.push(`- and ${pluralize(rest.length, 'more peer')}`);
  return [`Closest calls and how to explain them (${timeZone}):`, '', ...lines];
}
