/** An event in a recording, explained to somebody who was not there. */
import type { Ms } from '../../harness/base/model.ts';
import type { Incident } from '../../harness/base/result.ts';
import { wrapText } from '../../harness/base/util/text.ts';
import { type Explanation, isOnClock } from '../../harness/judge/explain/index.ts';
import { damageNotes } from '../../harness/trace/index.ts';
import { counted, duration } from '../text.ts';
import { span } from '../watch/words.ts';
import { clockFrom, type IncidentClock } from './clock.ts';
import { basisWords, comparison } from './comparison.ts';
import { gapLines } from './gap.ts';
import { mismatchLines } from './mismatch.ts';
import { picture } from './picture.ts';

const WIDTH = 80;

/** In the page of a run, settings have short names, and nothing else. */
type Setting = Pick<Explanation['setting'], 'title' | 'param' | 'today'> & Partial<Explanation['setting']>;

/** What happened and why, in a few sentences. @param suspectedAt if that was not at the end of the silence that was allowed */
export function incidentWords(
  incident: Incident,
  setting: Setting,
  clock: IncidentClock,
  suspectedAt?: Ms,
): string[] {
  const { kind, peer, at, allowed, silence, cause } = incident;
  if (cause.what === 'not trusted again') return notTrustedAgainWords(incident, setting, clock);
  if (kind === 'false positive')
    return [
      `${peer} was taken for dead ${suspectedAt === undefined ? whenSuspected(incident, clock) : clock.on(suspectedAt)}, ${cause.what === 'late' ? 'and came back' : 'although it was alive'}.`,
      whyFalse(incident, setting, clock),
      ...stayedSuspectedWords(incident),
    ];
  if (kind === 'close call')
    return [
      `The closest call: after its heartbeat ${clock.on(at)}, nothing came from ${peer} for ${span(silence!)}.`,
      `${nameOf(setting, clock)} allows ${span(allowed!)}.`,
    ];
  const end =
    cause.what === 'restarted'
      ? 'its next heartbeat came from a new process'
      : 'nothing came from it any more';
  const stopped = `${peer} crashed or was stopped after its heartbeat ${clock.on(at)}`;
  if (kind === 'detection')
    return [`${stopped}, and was taken for dead ${span(allowed!)} later. That was right: ${end}.`];
  return [
    `${stopped}, but was taken for dead only ${span(allowed!)} later.`,
    whySlow(incident, setting, clock),
  ];
}

/** A suspicion from the warm-up, a crash or a partition that outlasted its allowance. */
function notTrustedAgainWords(incident: Incident, setting: Setting, clock: IncidentClock): string[] {
  const { peer, observer, persistence } = incident;
  const { from, until, heartbeats } = persistence!;
  const arrived = heartbeats ? `, although ${counted(heartbeats, 'heartbeat')} arrived` : '';
  return [
    `${peer} was up and reachable from ${clock.on(from)}, but ${observer} did not trust it again: it stayed suspected for ${span(until - from)}${arrived}.`,
    `A suspicion that outlasts its allowance is a false positive.`,
    heartbeats
      ? `${nameOf(setting, clock)} did not set a deadline in the future when they arrived.`
      : `Check how ${setting.title} readmits a peer, or set truth.allowance if it needs longer.`,
  ];
}

function stayedSuspectedWords({ persistence }: Incident): string[] {
  if (!persistence) return [];
  const { from, until, heartbeats } = persistence;
  const arrived = heartbeats ? `, although ${counted(heartbeats, 'heartbeat')} arrived` : '';
  return [
    `It was not trusted again within the allowance: it stayed suspected for ${span(until - from)}${arrived}.`,
  ];
}

/** An observer that does not run decides nothing until it runs again. */
function whenSuspected({ at, allowed, cause, observer }: Incident, clock: IncidentClock): string {
  const from = at + (allowed ?? 0);
  const isPaused = cause.what === 'observer paused' && from >= cause.from && from < cause.until;
  return isPaused ? `${clock.on(cause.until)}, when ${observer} ran again` : clock.on(from);
}

/** `The setting in use (detector phi, threshold 8)`. */
function nameOf({ kind, title, param, today, isPast }: Setting, { isRun }: IncidentClock): string {
  const name = param === '' ? title : `${title}, ${param} ${today}`;
  const full = kind === 'detector' ? `detector ${name}` : name;
  if (isRun) return `The setting (${full})`;
  return isPast ? `The setting of that time (${full})` : `The setting in use (${full})`;
}

/** Where to look for the cause. */
function lookAt(node: string, { isRun }: IncidentClock): string {
  return isRun
    ? ''
    : ` Look at the machine on which ${node} runs: garbage collection, a CPU limit or a suspended virtual machine can do that.`;
}

function whyFalse(incident: Incident, setting: Setting, clock: IncidentClock): string {
  const { peer, observer, cause, silence, allowed, interval } = incident;
  const length = span(silence ?? 0);
  if (allowed === null)
    return `It stayed so for ${length}. ${setting.title} decides by itself, and does not say which messages it had received. ${duringOpinion(incident, clock)}`;
  const allows = `${nameOf(setting, clock)} allowed a silence of ${span(allowed)}.`;
  const since =
    'until' in cause ? `for ${span(cause.until - cause.from)}, from ${clock.short(cause.from)} on` : '';
  switch (cause.what) {
    case 'observer paused':
      return `Nobody heard its heartbeats: the process that listens for them, ${observer}, did not run ${since}. So neither ${peer} nor the network was at fault.${lookAt(observer, clock)}`;
    case 'peer paused':
      return `It did not run ${since}, so it sent no heartbeats. ${allows}${lookAt(peer, clock)}`;
    case 'link cut':
      return `The link from ${peer} to ${observer} let nothing through ${since}. ${allows}`;
    case 'lost':
      return `It sends a heartbeat every ${span(interval)}, and ${inWords(cause.count)} ${clock.isRun ? 'lost on the way' : 'lost or never sent'}, so nothing came from it for ${length}. ${allows} ${tolerance(allowed, interval)}${repeated(incident, setting)}`;
    case 'sent late':
      return `It stood still: it sent its next heartbeat ${span(cause.by)} too late, so nothing came from it for ${length}. ${allows}${lookAt(peer, clock)}`;
    case 'carried late':
      return `It sent its next heartbeat in time, but the network needed ${span(cause.by)} longer than usual to deliver it. ${allows}`;
    case 'not due':
      return `Its next heartbeat was not due yet: it sends one every ${span(interval)}. ${allows}`;
    case 'late':
    case 'learned':
    case 'restarted':
    case 'gone':
    case 'unknown':
    case 'not trusted again':
      return `Nothing came from it for ${length}. ${allows} Heartbeats without numbers and send times do not tell more: ${peer} may have been slow or restarted, or the network lost some.`;
  }
}

/** Recordings of UDP and ping show losses that a system with TCP never sees. */
function repeated({ peer }: Incident, { repeats, title }: Setting): string {
  return repeats
    ? ` With ${title}, heartbeats use TCP, which sends again what is lost, so one from ${peer} may have come in time.`
    : '';
}

function duringOpinion({ cause, peer, observer }: Incident, clock: IncidentClock): string {
  if (!('until' in cause)) return 'Nothing is known to have happened to it at that time.';
  const since = `for ${span(cause.until - cause.from)}, from ${clock.short(cause.from)} on`;
  if (cause.what === 'link cut') return `The link from ${peer} to ${observer} let nothing through ${since}.`;
  return `${cause.what === 'peer paused' ? peer : observer} did not run ${since}.`;
}

/** How many lost heartbeats in a row the silence covers. */
function tolerance(allowed: Ms, interval: Ms): string {
  const survived = Math.ceil(allowed / interval - 1e-9) - 2;
  if (survived < 1) return 'That is too short if even one heartbeat is lost.';
  return survived === 1
    ? 'That is enough if one heartbeat is lost, but not two in a row.'
    : `That is enough if ${survived} heartbeats in a row are lost, but not more.`;
}

function whySlow({ cause, peer, interval }: Incident, setting: Setting, clock: IncidentClock): string {
  if (cause.what !== 'learned') return `${nameOf(setting, clock)} usually needs less time.`;
  const { length, at, before, memory } = cause;
  const forgets =
    memory === undefined
      ? ''
      : ` It forgets this gap after ${memory} more heartbeats, about ${duration(memory * interval)}.`;
  return `Before, that would have taken ${span(before)}. The reason is an earlier outage: from ${clock.short(at)} on, nothing had come from ${peer} for ${span(length)}. ${nameOf(setting, clock)} learns from the gaps between heartbeats how long to wait, and took this gap for a normal one.${forgets}`;
}

const NUMBERS = ['', 'one', 'two', 'three', 'four', 'five', 'six', 'seven', 'eight', 'nine', 'ten'];

function inWords(count: number): string {
  return count === 1 ? 'one was' : `${NUMBERS[count] ?? count} in a row were`;
}

/** The whole answer, in lines of at most 80 characters. */
export function explanationLines(explanation: Explanation): string[] {
  return [...mismatchLines(explanation), ...answerLines(explanation)];
}

function answerLines(explanation: Explanation): string[] {
  const { incident, setting, basis, startedAt, trial, scenario, outcomes, nothing, timeZone } = explanation;
  const calm = calmWords(explanation);
  if (!incident && nothing) return [...nothingLines(explanation), ...damageLines(explanation)];
  if (!incident) {
    const few = 'There are too few heartbeats for a close call.';
    const text = basis.heartbeats === 0 ? 'The recording has no heartbeats.' : `${calm} ${few}`;
    return [...wrapText(text, WIDTH), ...damageLines(explanation)];
  }
  const clock = clockFrom(startedAt, incident.interval, trial, timeZone);
  const words =
    crashWords(explanation, clock) ?? incidentWords(incident, setting, clock, explanation.suspectedAt);
  const where = scenario === undefined ? [] : [`Scenario ${scenario}:`];
  const paragraphs = [
    ...(incident.kind === 'close call'
      ? [nothing ? `Nobody was taken for dead at ${asked(explanation)}.` : calm]
      : []),
    [...where, ...words, ...beginningWords(explanation, clock), ...togetherWords(explanation)].join(' '),
  ];
  return [
    ...gapLines(explanation, clock),
    ...paragraphs.flatMap((text) => [...wrapText(text, WIDTH), '']),
    ...(incident.heartbeats.length > 0
      ? [...wrapText(pictureTitle(incident), WIDTH), '', ...picture(incident, clock.short), '']
      : []),
    ...(outcomes.length > 0 ? comparison(explanation) : countLines(explanation)),
    ...damageLines(explanation),
  ]
    .join('\n')
    .trimEnd()
    .split('\n');
}

/** No event was found. A run may have some that concern other peers, and missed crashes, which leave no suspicion to explain. */
function calmWords({ basis, counts }: Explanation): string {
  const about = `this is about ${basisWords(basis)}`;
  if (counts?.falsePositives)
    return `This peer was never falsely suspected; the others had ${counted(counts.falsePositives, 'false positive')}.`;
  if (counts?.missedCrashes)
    return `No live peer was taken for dead: ${about}. Crashes not detected before the restart: ${counts.missedCrashes}.`;
  return `No live peer was taken for dead, and no crash was noticed late: ${about}.`;
}

/** For protocols, which have no table of other settings. */
function countLines({ incident, counts }: Explanation): string[] {
  if (incident!.kind !== 'false positive' || !counts) return [];
  return [`It has ${counted(counts.falsePositives, 'false positive')} in this scenario.`];
}

function damageLines({ damaged }: Explanation): string[] {
  return damageNotes(damaged).flatMap((note) => ['', ...wrapText(note, WIDTH)]);
}

const EVENTS = {
  'false positive': 'was taken for dead, although it was alive,',
  'slow detection': 'crashed, and was noticed late,',
  detection: 'crashed or was stopped, and was taken for dead',
  'close call': 'was nearly taken for dead',
} as const satisfies Readonly<Record<Incident['kind'], string>>;

/** As typed, with its clock. */
function asked({ nothing, timeZone = 'UTC' }: Explanation): string {
  return isOnClock(nothing!.at) ? `${nothing!.at} ${timeZone}` : nothing!.at;
}

/** Nothing happened at the time that people asked about, or nothing was recorded. */
function nothingLines(explanation: Explanation): string[] {
  const { nothing, startedAt, timeZone, gap } = explanation;
  const { peer, nearest, command } = nothing!;
  const clock = clockFrom(startedAt, 1000, undefined, timeZone);
  const what = `${peer === undefined ? '' : `to ${peer} `}at ${asked(explanation)}`;
  const text = !gap
    ? `Nothing happened ${what}.`
    : gap.isAsked
      ? `So the recording cannot tell what happened ${what}.`
      : `What was recorded shows nothing that happened ${what}.`;
  const before = gapLines(explanation, clock);
  if (!nearest) return [...before, ...wrapText(`${text} There is no other event either.`, WIDTH)];
  const words = `${text} The nearest event: ${nearest.peer} ${EVENTS[nearest.kind]} ${clock.on(nearest.at)}. This explains it:`;
  // not wrapped, because people copy it
  return [...before, ...wrapText(words, WIDTH), `  ${command}`];
}

/** If a watch knows what followed. */
function crashWords(explanation: Explanation, clock: IncidentClock): string[] | undefined {
  const { incident, after, setting, gap, suspectedAt } = explanation;
  const { kind, peer, at, allowed } = incident!;
  if (!after) return undefined;
  const noticed = `was taken for dead ${kind === 'detection' ? 'after' : 'only after'} ${span(allowed!)}`;
  const why = kind === 'detection' ? [] : [whySlow(incident!, setting, clock)];
  if (after.what === 'silent now' && after.unrecorded !== undefined)
    return [
      `${peer} fell silent ${clock.on(after.unrecorded)}, and ${noticed}. Its last heartbeats were not recorded: the last one here came ${clock.on(at)}.`,
      ...why,
    ];
  if (gap?.until != null && suspectedAt !== undefined && at <= gap.from && suspectedAt >= gap.until)
    return [
      `${peer} fell silent between ${clock.short(at)} and ${clock.short(gap.until)}: nobody knows what it sent in the gap. It was taken for dead ${clock.on(suspectedAt)}, after ${span(allowed!)} of listening.${after.what === 'silent now' ? '' : ` Nothing came from it until ${clock.short(after.until)}.`}`,
      ...why,
    ];
  if (after.what === 'silent now')
    return [`${peer} is silent since its heartbeat ${clock.on(at)}, and ${noticed}.`, ...why];
  return [
    `${peer} fell silent after its heartbeat ${clock.on(at)}, and ${noticed}. Nothing came from it until ${clock.short(after.until)}.`,
    ...why,
  ];
}

/** With fewer heartbeats, detectors still learn. */
const LEARNED = 10;

function beginningWords({ incident, isEarly }: Explanation, { isRun }: IncidentClock): string[] {
  const { kind, heartbeats } = incident!;
  const { length } = heartbeats;
  if (isRun || kind !== 'false positive' || length === 0 || length > LEARNED) return [];
  const begun = `The detector had just begun: it had heard ${counted(length, 'heartbeat')}.`;
  return isEarly ? [begun, 'So this does not count as a false positive.'] : [begun];
}

/** What all peers share is to blame, unless the cause is known. */
function togetherWords({ incident, together, trial }: Explanation): string[] {
  // in a run, flatline itself caused it
  if (!together || trial !== undefined || incident!.cause.what === 'observer paused') return [];
  const { silent, of } = together;
  return [
    `At that moment, nothing came from ${silent} of ${of} peers, so look first at what they share: the network, or the machine of ${incident!.observer}.`,
  ];
}

export function pictureTitle({ heartbeats, peer }: Incident): string {
  const before = heartbeats.length === 1 ? 'The heartbeat' : `The last ${heartbeats.length} heartbeats`;
  return `${before} of ${peer} before that, one in each line: when it arrived, how long after it the next one came, and the limit, which is the silence after which the setting takes ${peer} for dead.`;
}
