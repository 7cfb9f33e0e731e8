/** Builds the text of `flatline explain`: what happened in an incident from a trace, and why. */

import type { Ms } from '../../harness/base/model/cluster.ts';
import { quoteShellArgument } from '../../harness/base/platform/quoting.ts';
import type { Incident } from '../../harness/base/result/incident.ts';
import {
  formatDurationCoarse,
  formatDurationExact,
  formatMeasuredSeconds,
} from '../../harness/base/util/format-time.ts';
import { pluralize, wrapText } from '../../harness/base/util/text.ts';
import type { Explanation } from '../../harness/judge/explain/explain.ts';
import { isLocalTimeText } from '../../harness/judge/explain/instant.ts';
import { formatDamageNotes } from '../../harness/trace/damage.ts';
import { formatModelHeartbeatsNotice } from '../../harness/trace/model-heartbeats.ts';
import { formatAbbreviatedList } from '../wording/text.ts';
import { createIncidentTimeFormatter, type IncidentTimeFormatter, type IncidentTrial } from './clock.ts';
import { describeReplayedData, renderAlternativesComparison } from './comparison.ts';
import { renderFailedRules } from './failed-rules.ts';
import { renderRecordingGapNotice } from './gap.ts';
import { renderReplayMismatchWarning } from './mismatch.ts';
import { renderAsciiTimeline } from './picture.ts';

const WIDTH = 80;

/**
 * The configuration whose false positive or detection is being explained. Most fields are optional, because
 * the HTML report of a run passes only a name.
 */
type ExplainedConfiguration = Pick<Explanation['setting'], 'title' | 'param' | 'today'> &
  Partial<Explanation['setting']>;

/**
 * Returns a headline that says what happened, followed by sentences that say why.
 * @param suspectedAt the start of the suspicion, if it is not simply the last heartbeat plus the timeout
 */
export function describeIncident(
  incident: Incident,
  configuration: ExplainedConfiguration,
  clock: IncidentTimeFormatter,
  suspectedAt?: Ms,
): string[] {
  const { kind, peer, at, allowed, silence, cause } = incident;
  if (cause.what === 'not trusted again') return describeNotTrustedAgain(incident, configuration, clock);
  if (kind === 'false positive') {
    const when = suspectedAt === undefined ? formatSuspicionTime(incident, clock) : clock.on(suspectedAt);
    return [
      formatFalsePositiveHeadline(incident, configuration, when),
      explainFalsePositive(incident, configuration, clock),
      ...describePersistence(incident),
    ];
  }
  if (kind === 'close call')
    return [
      `Closest call: ${peer} was silent for ${formatDurationCoarse(silence!)} after its heartbeat ${clock.on(at)}.`,
      `The effective timeout of ${formatConfiguration(configuration)} was ${formatDurationCoarse(allowed!)}.`,
    ];
  const end =
    cause.what === 'restarted'
      ? 'the next heartbeat came from a new process'
      : 'no further heartbeat arrived';
  const stopped = `${peer} crashed or was stopped after its heartbeat ${clock.on(at)}`;
  if (kind === 'detection')
    return [
      `Correct detection: ${stopped}, and was suspected ${formatDurationCoarse(allowed!)} later.`,
      `The suspicion was correct because ${end}.`,
    ];
  return [
    `${formatSlowDetectionHeadline(incident, configuration)} ${stopped}.`,
    explainSlowDetection(incident, clock),
  ];
}

function formatFalsePositiveHeadline(
  { peer, cause }: Incident,
  configuration: ExplainedConfiguration,
  when: string,
): string {
  const suspicion = `${formatConfiguration(configuration)} suspected ${peer} ${when}`;
  // Without sequence numbers, a late heartbeat cannot be told from a restart.
  if (cause.what === 'late') return `Suspicion: ${suspicion}, and ${peer} came back.`;
  return `False positive: ${suspicion}, although ${peer} was alive.`;
}

function formatSlowDetectionHeadline(
  { peer, allowed, cause }: Incident,
  configuration: ExplainedConfiguration,
): string {
  const usual = cause.what === 'learned' ? `, instead of ${formatDurationCoarse(cause.before)}` : '';
  return `Slow detection: ${formatConfiguration(configuration)} took ${formatDurationCoarse(allowed!)} to suspect ${peer}${usual}.`;
}

/**
 * Describes a suspicion that began in the warm-up, a crash or a partition, and then outlasted its allowance.
 */
function describeNotTrustedAgain(
  incident: Incident,
  configuration: ExplainedConfiguration,
  clock: IncidentTimeFormatter,
): string[] {
  const { peer, observer, persistence } = incident;
  const { from, until, heartbeats } = persistence!;
  const arrived = heartbeats ? `, although ${pluralize(heartbeats, 'heartbeat')} arrived` : '';
  return [
    `False positive: ${peer} was up and reachable again ${clock.on(from)}, but ${observer} kept suspecting it for ${formatDurationCoarse(until - from)}${arrived}.`,
    'A suspicion counts as a false positive if it outlasts the time allowed for trusting a peer again.',
    heartbeats
      ? `When those heartbeats arrived, the detector did not set a deadline in the future.`
      : `Check how ${configuration.title} readmits a peer, or raise truth.allowance if it needs more time.`,
  ];
}

function describePersistence({ persistence }: Incident): string[] {
  if (!persistence) return [];
  const { from, until, heartbeats } = persistence;
  const arrived = heartbeats ? `, although ${pluralize(heartbeats, 'heartbeat')} arrived` : '';
  return [
    `The peer was not trusted again within the allowance, and stayed suspected for ${formatDurationCoarse(until - from)}${arrived}.`,
  ];
}

/**
 * Formats the start of a suspicion. If the timeout expired while the observer was paused, the suspicion
 * starts when the observer resumes.
 */
function formatSuspicionTime(
  { at, allowed, cause, observer }: Incident,
  clock: IncidentTimeFormatter,
): string {
  const from = at + (allowed ?? 0);
  const isPaused = cause.what === 'observer paused' && from >= cause.from && from < cause.until;
  return isPaused ? `${clock.on(cause.until)}, when ${observer} resumed` : clock.on(from);
}

/** Formats a configuration's name, as in `phi (threshold 8)`. */
function formatConfiguration({ title, param, today, isPast }: ExplainedConfiguration): string {
  if (param === '') return isPast ? `${title} (as configured at that time)` : title;
  return `${title} (${param} ${today}${isPast ? ' at that time' : ''})`;
}

/**
 * Suggests what to check on a node's host. Returns an empty string for a run, where flatline injected the
 * fault.
 */
function suggestHostCheck(node: string, { isRun }: IncidentTimeFormatter): string {
  return isRun ? '' : ` Check the host of ${node} for GC pauses, CPU throttling or a suspended VM.`;
}

function explainFalsePositive(
  incident: Incident,
  configuration: ExplainedConfiguration,
  clock: IncidentTimeFormatter,
): string {
  const { peer, observer, cause, silence, allowed, interval } = incident;
  const length = formatDurationCoarse(silence ?? 0);
  if (allowed === null)
    return `The suspicion lasted ${length}. ${describeConcurrentFault(incident, clock)} The heartbeats cannot be shown, because ${configuration.title} makes its own decisions and does not report which messages it received.`;
  const otherParts = describeOtherPartsOfGap(incident);
  const allows = `${otherParts}The effective timeout was ${formatDurationCoarse(allowed)}.`;
  const since =
    'until' in cause
      ? `for ${formatDurationCoarse(cause.until - cause.from)}, starting at ${clock.short(cause.from)}`
      : '';
  switch (cause.what) {
    case 'observer paused':
      return `Cause: the observing process (${observer}) paused ${since}, and could not receive heartbeats. ${otherParts ? allows : `Neither ${peer} nor the network was at fault.`}${suggestHostCheck(observer, clock)}`;
    case 'peer paused':
      return `Cause: ${peer} paused ${since}, and sent no heartbeats. ${allows}${suggestHostCheck(peer, clock)}`;
    case 'link cut':
      return `Cause: the link from ${peer} to ${observer} was partitioned ${since}. ${allows}`;
    case 'lost':
      return `Cause: ${formatLostCount(cause.count)} ${clock.isRun ? 'lost' : 'lost or never sent'}, which left a ${length} gap at a heartbeat interval of ${formatDurationCoarse(interval)}. ${allows} ${describeLossTolerance(allowed, interval)}${describeRetransmission(incident, configuration)}`;
    case 'sent late':
      return `Cause: ${peer} sent its next heartbeat ${formatDurationCoarse(cause.by)} late, which left a ${length} gap. ${allows}${suggestHostCheck(peer, clock)}`;
    case 'carried late':
      return `Cause: the next heartbeat was sent on time, but the network took ${formatDurationCoarse(cause.by)} longer than usual to deliver it. ${allows}`;
    case 'not due':
      return `Cause: the next heartbeat was not due yet, because the heartbeat interval is ${formatDurationCoarse(interval)}. ${allows}`;
    case 'late':
    case 'learned':
    case 'restarted':
    case 'gone':
    case 'unknown':
    case 'not trusted again':
      return `No heartbeat arrived for ${length}. ${allows} The cause is unknown, because the heartbeats have no sequence numbers or send times. ${peer} may have stalled or restarted, or the network may have lost packets.`;
  }
}

/** Names what lengthened the gap besides its main cause. Ends with a space unless it is empty. */
function describeOtherPartsOfGap({ at, cause, heartbeats, peer, observer, silence }: Incident): string {
  const subjects = {
    'peer paused': `${peer} paused`,
    'observer paused': `${observer} paused`,
    'link cut': 'the link was partitioned',
  };
  const parts = (heartbeats.findLast((heartbeat) => heartbeat.at === at)?.met ?? [])
    .filter(
      ({ what, from }) => !('until' in cause && what === cause.what && Math.abs(at + from - cause.from) < 1),
    )
    .filter(({ from }) => from < (silence ?? Number.POSITIVE_INFINITY))
    .map(({ what, from, until }) => `${subjects[what]} for ${formatDurationCoarse(until - from)}`);
  if ('alsoLost' in cause)
    parts.unshift(`${pluralize(cause.alsoLost, 'other heartbeat was', 'other heartbeats were')} lost`);
  return parts.length === 0
    ? ''
    : `In the same ${formatDurationCoarse(silence ?? 0)} gap, ${formatAbbreviatedList(parts)}. `;
}

/**
 * Returns a caveat for systems that use TCP. A trace recorded with UDP or ping shows lost heartbeats that TCP
 * would have retransmitted.
 */
function describeRetransmission({ peer }: Incident, { repeats, title }: ExplainedConfiguration): string {
  return repeats
    ? ` However, ${title} sends heartbeats over TCP, which retransmits lost packets, so a heartbeat from ${peer} might have arrived in time.`
    : '';
}

function describeConcurrentFault({ cause, peer, observer }: Incident, clock: IncidentTimeFormatter): string {
  if (!('until' in cause)) return 'No pause or partition is known at that time.';
  const since = `for ${formatDurationCoarse(cause.until - cause.from)}, starting at ${clock.short(cause.from)}`;
  if (cause.what === 'link cut') return `The link from ${peer} to ${observer} was partitioned ${since}.`;
  return `${cause.what === 'peer paused' ? peer : observer} paused ${since}.`;
}

/** Says how many consecutive lost heartbeats a timeout tolerates. */
function describeLossTolerance(allowed: Ms, interval: Ms): string {
  const survived = Math.ceil(allowed / interval - 1e-9) - 2;
  if (survived < 1) return 'That timeout does not tolerate a single lost heartbeat.';
  return survived === 1
    ? 'That timeout tolerates one lost heartbeat, but not two in a row.'
    : `That timeout tolerates at most ${survived} lost heartbeats in a row.`;
}

function explainSlowDetection({ cause, interval }: Incident, clock: IncidentTimeFormatter): string {
  if (cause.what !== 'learned') return 'Detection is usually faster with this configuration.';
  const { length, at, memory } = cause;
  const forgets =
    memory === undefined
      ? ''
      : ` The outage ages out after ${memory} heartbeats (about ${formatDurationCoarse(memory * interval)}).`;
  return `Cause: an earlier outage of ${formatDurationCoarse(length)}, starting at ${clock.short(at)}, is still in the detector's sample window and inflates its timeout.${forgets}`;
}

const NUMBER_WORDS = ['', 'one', 'two', 'three', 'four', 'five', 'six', 'seven', 'eight', 'nine', 'ten'];

function formatLostCount(count: number): string {
  return count === 1 ? 'one heartbeat was' : `${NUMBER_WORDS[count] ?? count} heartbeats in a row were`;
}

/** Renders the complete output of `flatline explain`, wrapped at 80 characters. */
export function renderExplanationLines(explanation: Explanation): string[] {
  return [
    ...renderReplayMismatchWarning(explanation),
    ...renderFailedRules(explanation),
    ...(explanation.modelOf === undefined
      ? []
      : renderParagraph(formatModelHeartbeatsNotice([explanation.modelOf]))),
    ...renderExplanationBody(explanation),
  ];
}

function renderExplanationBody(explanation: Explanation): string[] {
  const {
    incident,
    setting: configuration,
    basis,
    startedAt,
    scenario,
    outcomes,
    nothing,
    timeZone,
  } = explanation;
  const calm = describeNoIncident(explanation);
  if (!incident && nothing) return [...renderNothingFound(explanation), ...renderDamageNotes(explanation)];
  if (!incident) {
    const few = 'There is no close call to show.';
    const text = basis.heartbeats === 0 ? 'The trace has no heartbeats.' : `${calm} ${few}`;
    return [...wrapText(text, WIDTH), ...renderDamageNotes(explanation)];
  }
  const clock = createIncidentTimeFormatter(
    startedAt,
    incident.interval,
    describeExplainedTrial(explanation),
    timeZone,
  );
  const [headline = '', ...reasons] =
    describeWatchedCrash(explanation, clock) ??
    describeIncident(incident, configuration, clock, explanation.suspectedAt);
  const where = scenario === undefined ? [] : [`Scenario: ${scenario}`];
  const preface = nothing ? `No peer was suspected at ${formatRequestedTime(explanation)}.` : calm;
  const details = [
    ...reasons,
    ...describeWatchPauses(explanation),
    ...describeWarmUp(explanation, clock),
    ...describeSimultaneousSilence(explanation),
    ...describeTimeOrigin(explanation),
  ];
  return [
    ...renderRecordingGapNotice(explanation, clock),
    ...(incident.kind === 'close call' ? renderParagraph(preface) : []),
    ...wrapText(headline, WIDTH),
    ...where,
    ...renderSelectingFlags(explanation),
    '',
    ...(details.length > 0 ? renderParagraph(details.join(' ')) : []),
    ...(incident.heartbeats.length > 0
      ? [
          ...wrapText(formatTimelineTitle(incident), WIDTH),
          '',
          ...renderAsciiTimeline(incident, clock.short),
          '',
        ]
      : []),
    ...(outcomes.length > 0
      ? renderAlternativesComparison(explanation)
      : renderFalsePositiveCount(explanation)),
    ...renderDamageNotes(explanation),
  ]
    .join('\n')
    .trimEnd()
    .split('\n');
}

function describeExplainedTrial({
  trial,
  trialNumber,
  modelOf,
  warmup = 0,
}: Explanation): IncidentTrial | undefined {
  if (trial === undefined) return undefined;
  return { name: `${modelOf === undefined ? '' : 'simulated '}trial ${trialNumber ?? trial + 1}`, warmup };
}

/** Says that the gaps are shorter than the arrival times suggest, and how long the peer was really silent. */
function describeWatchPauses({ watchPauses, incident, outcomes }: Explanation): string[] {
  if (!watchPauses) return [];
  const { total, wholeGap } = watchPauses;
  const sentences = [
    `The watch itself was paused for ${formatMeasuredSeconds(total)} during these heartbeats, and that time is subtracted from the gaps shown here.`,
  ];
  if (wholeGap === undefined) return sentences;
  sentences.push(`With those pauses, ${incident!.peer} was silent for ${formatMeasuredSeconds(wholeGap)}.`);
  if (outcomes.length > 0) sentences.push('The alternatives are judged on that whole gap.');
  return sentences;
}

/** The times of the text count within one trial, so `--at` would take them for other moments. */
function renderSelectingFlags({ incident, offset }: Explanation): string[] {
  if (offset === undefined) return [];
  const flags = `--peer ${quoteShellArgument(incident!.peer)} --at ${formatDurationExact(offset)}`;
  return [`To select, add: ${flags} (includes warm-ups and earlier trials)`];
}

function describeTimeOrigin({ warmup }: Explanation): string[] {
  return warmup ? [`Times count from the end of the warm-up of ${formatDurationCoarse(warmup)}.`] : [];
}

function renderParagraph(text: string): string[] {
  return [...wrapText(text, WIDTH), ''];
}

/**
 * Returns the text for when `flatline explain` finds no false positive or slow detection. The run may still
 * have false positives for other peers. It may also have missed crashes, which leave no suspicion to explain.
 */
function describeNoIncident({ basis, counts }: Explanation): string {
  const about = describeReplayedData(basis);
  if (counts?.falsePositives)
    return `This peer was never falsely suspected. The other peers had ${pluralize(counts.falsePositives, 'false positive')}.`;
  if (counts?.missedCrashes)
    return `No false positives in ${about}. Missed crashes (not detected before the restart): ${counts.missedCrashes}.`;
  return `No false positives and no slow detections in ${about}.`;
}

/** Renders the false-positive count for a protocol, which has no table of alternative configurations. */
function renderFalsePositiveCount({ incident, counts }: Explanation): string[] {
  if (incident!.kind !== 'false positive' || !counts) return [];
  return [`This configuration has ${pluralize(counts.falsePositives, 'false positive')} in this scenario.`];
}

function renderDamageNotes({ damaged }: Explanation): string[] {
  return formatDamageNotes(damaged).flatMap((note) => ['', ...wrapText(note, WIDTH)]);
}

const INCIDENT_PHRASES = {
  'false positive': 'was falsely suspected',
  'slow detection': 'crashed and was detected late',
  detection: 'crashed or was stopped, and was suspected',
  'close call': 'was nearly suspected',
} as const satisfies Readonly<Record<Incident['kind'], string>>;

/** Returns the `--at` time as the user typed it, with the time zone added to a wall-clock time. */
function formatRequestedTime({ nothing, timeZone = 'UTC' }: Explanation): string {
  return isLocalTimeText(nothing!.at) ? `${nothing!.at} ${timeZone}` : nothing!.at;
}

/**
 * Renders the answer when nothing happened, or nothing was recorded, at the time that the user asked about.
 */
function renderNothingFound(explanation: Explanation): string[] {
  const { nothing, startedAt, timeZone, gap } = explanation;
  const { peer, nearest, command } = nothing!;
  const clock = createIncidentTimeFormatter(startedAt, 1000, undefined, timeZone);
  const what = `${peer === undefined ? '' : `to ${peer} `}at ${formatRequestedTime(explanation)}`;
  const text = !gap
    ? `Nothing happened ${what}.`
    : gap.isAsked
      ? `The trace therefore cannot show what happened ${what}.`
      : `In the part that was recorded, nothing happened ${what}.`;
  const before = renderRecordingGapNotice(explanation, clock);
  if (!nearest) return [...before, ...wrapText(`${text} The trace has no other events either.`, WIDTH)];
  const words = `${text} The nearest event is that ${nearest.peer} ${INCIDENT_PHRASES[nearest.kind]} ${clock.on(nearest.at)}. To explain it, run:`;
  // The command is not wrapped, because users copy it.
  return [...before, ...wrapText(words, WIDTH), `  ${command}`];
}

/**
 * Describes a crash, including whether `flatline watch` heard from the peer again. Returns undefined if that
 * is not known.
 */
function describeWatchedCrash(explanation: Explanation, clock: IncidentTimeFormatter): string[] | undefined {
  const { incident, after, setting: configuration, gap, suspectedAt } = explanation;
  const { kind, peer, at, allowed } = incident!;
  if (!after) return undefined;
  const detection = `It was suspected ${kind === 'detection' ? 'after' : 'only after'} ${formatDurationCoarse(allowed!)}.`;
  const slow = kind === 'detection' ? '' : `${formatSlowDetectionHeadline(incident!, configuration)} `;
  const why = kind === 'detection' ? [] : [explainSlowDetection(incident!, clock)];
  if (after.what === 'silent now' && after.unrecorded !== undefined)
    return [
      `${slow}${peer} went silent ${clock.on(after.unrecorded)}. ${detection} Its last heartbeats were not recorded, so the trace ends with the heartbeat ${clock.on(at)}.`,
      ...why,
    ];
  if (gap?.until != null && suspectedAt !== undefined && at <= gap.from && suspectedAt >= gap.until)
    return [
      `${slow}${peer} went silent between ${clock.short(at)} and ${clock.short(gap.until)}. Any heartbeats that it sent in that period were not recorded. It was suspected ${clock.on(suspectedAt)}, after ${formatDurationCoarse(allowed!)} of observed silence.${after.what === 'silent now' ? '' : ` It stayed silent until ${clock.short(after.until)}.`}`,
      ...why,
    ];
  if (after.what === 'silent now')
    return [`${slow}${peer} has been silent since its heartbeat ${clock.on(at)}. ${detection}`, ...why];
  return [
    `${slow}${peer} went silent after its heartbeat ${clock.on(at)}. ${detection} It stayed silent until ${clock.short(after.until)}.`,
    ...why,
  ];
}

/**
 * A detector that has received at most this many heartbeats is described as still warming up. The value
 * equals `LEARNING_HEARTBEATS` in judge/explain/stories.ts, which decides whether such a suspicion is scored.
 */
const WARM_UP_HEARTBEATS = 10;

function describeWarmUp({ incident, isEarly }: Explanation, { isRun }: IncidentTimeFormatter): string[] {
  const { kind, heartbeats } = incident!;
  const { length } = heartbeats;
  if (isRun || kind !== 'false positive' || length === 0 || length > WARM_UP_HEARTBEATS) return [];
  const begun = `The detector was still warming up, and had received only ${pluralize(length, 'heartbeat')}.`;
  return isEarly ? [begun, 'This suspicion therefore does not count as a false positive.'] : [begun];
}

/** Points to a shared cause if several peers were silent at once, unless the cause is already known. */
function describeSimultaneousSilence({ incident, together, trial }: Explanation): string[] {
  // In a run, the cause is a fault that flatline injected.
  if (!together || trial !== undefined || incident!.cause.what === 'observer paused') return [];
  const { silent, of } = together;
  return [
    `At that moment, ${silent} of ${of} peers were silent. First check what they have in common: the network, or the host of ${incident!.observer}.`,
  ];
}

export function formatTimelineTitle({ heartbeats, peer }: Incident): string {
  const before = heartbeats.length === 1 ? 'Last heartbeat' : `Last ${heartbeats.length} heartbeats`;
  return `${before} from ${peer}, with the gap and timeout after each:`;
}
