/**
 * Shows how other configurations would have handled the heartbeats around a false positive or a slow
 * detection, and which of them would have helped.
 */

import type { Ms } from '../../harness/base/model/cluster.ts';
import type { PersistentSuspicions } from '../../harness/base/result/row.ts';
import { formatDurationCoarse } from '../../harness/base/util/format-time.ts';
import { pluralize, wrapText } from '../../harness/base/util/text.ts';
import type { Explanation } from '../../harness/judge/explain/explain.ts';
import type { ConfigurationOutcome } from '../../harness/judge/explain/remedies.ts';

const WIDTH = 80;

/** Describes the data behind an explanation, as in `2 hours of heartbeats from 3 peers`. */
export function describeReplayedData({ length, peers }: Explanation['basis']): string {
  return `${formatDurationCoarse(length)} of heartbeats from ${pluralize(peers, 'peer')}`;
}

/** Renders a table of each configuration's outcome, followed by a recommendation. */
export function renderAlternativesComparison(explanation: Explanation): string[] {
  const { basis, outcomes, decide, setting: configuration } = explanation;
  const isClose = outcomes.some(({ outcome }) => outcome === 'just avoided');
  return [
    ...wrapText(`Alternatives, replayed on ${describeReplayedData(basis)}:`, WIDTH),
    '',
    ...renderTable(explanation),
    '',
    ...(isClose ? ['* a 10% longer gap would have caused a suspicion', ''] : []),
    ...renderPersistentNote(explanation),
    ...renderUnrecordedNote(explanation),
    ...wrapText(describeRecommendation(explanation), WIDTH),
    // The command is not wrapped, because users copy it.
    ...(decide === undefined
      ? []
      : [
          '',
          `Before you change the ${configuration.isPast ? 'current configuration' : 'configuration'}, tune on the whole trace:`,
          `  ${decide}`,
        ]),
  ];
}

function renderPersistentNote({ outcomes }: Explanation): string[] {
  const counts = outcomes.flatMap(({ name, persistent }) =>
    persistent ? [`${persistent.count} with ${name}`] : [],
  );
  if (counts.length === 0) return [];
  const text = `Persistent suspicions: ${counts.join(', ')}. Detection times exclude peers that were already suspected.`;
  return [...wrapText(text, WIDTH), ''];
}

function renderUnrecordedNote({ outcomes }: Explanation): string[] {
  const { unrecorded } = outcomes.find(({ isToday }) => isToday)!;
  if (unrecorded === undefined) return [];
  const text = `The counts include ${pluralize(unrecorded, 'false positive')} that the watch reported while it was not recording. Shorter timeouts may have caused more in that period.`;
  return [...wrapText(text, WIDTH), ''];
}

function renderTable({ incident, setting: configuration, outcomes }: Explanation): string[] {
  const isCrash = incident!.kind !== 'false positive';
  const row = (first: string, ...cells: readonly string[]): string =>
    `${first.padEnd(31)}${cells.map((cell, i) => cell.padStart([15, 17, 17][i]!)).join('')}`.trimEnd();
  const truncate = (text: string): string => (text.length > 29 ? `${text.slice(0, 28)}…` : text);
  return [
    row(
      `  ${truncate(configuration.param || 'configuration')}`,
      isCrash ? 'this crash' : 'this gap',
      'false positives',
      'detection time',
    ),
    ...outcomes.map((alternative) =>
      row(
        `${alternative.isToday ? '>' : ' '} ${truncate(alternative.isToday ? `${alternative.name} ${configuration.isPast ? '(then)' : '(current)'}` : alternative.name)}`,
        isCrash ? formatDetectionTime(alternative.wait) : OUTCOME_LABELS[alternative.outcome],
        String(alternative.falsePositives),
        formatDetectionTime(alternative.allowed),
      ),
    ),
  ];
}

/**
 * Formats a detection time. A time of 0 is shown as "not measured", because the peer was already suspected
 * when it crashed.
 */
function formatDetectionTime(allowed: Ms): string {
  return allowed > 0 ? formatDurationCoarse(allowed) : 'not measured';
}

const OUTCOME_LABELS = {
  suspected: 'suspected',
  'just avoided': 'tolerated*',
  avoided: 'tolerated',
  noticed: '',
} as const satisfies Readonly<Record<ConfigurationOutcome['outcome'], string>>;

/** Explanations of the parameters that do something other than lengthen or shorten the timeout. */
const PARAMETER_EFFECTS: Readonly<Record<string, string>> = {
  samples: ' With this value, the detector ignores gaps during which the peer was suspected.',
  maxTimeout: ' This parameter caps the timeout that the detector can learn.',
  pauseGuard: ' This parameter suppresses suspicions for the given time after an observer pause.',
};

/**
 * Recommends the configuration that would have prevented the incident, and states its cost in detection time.
 */
function describeRecommendation({ incident, outcomes, remedy, setting: configuration }: Explanation): string {
  const current = outcomes.find(({ isToday }) => isToday)!;
  if (current.persistent) return describePersistentSuspicions(current.persistent, configuration.title);
  if (incident!.kind === 'detection') return 'The suspicion was correct, so there is nothing to fix.';
  const isFalsePositive = incident!.kind === 'false positive';
  const helped = isFalsePositive ? 'have prevented this false positive' : 'have detected this crash sooner';
  const avoiding = outcomes.filter(({ outcome }) => outcome === 'avoided');
  if (avoiding.length > 0 && avoiding.every(({ persistent }) => persistent))
    return 'Every alternative that prevents this false positive has persistent suspicions elsewhere.';
  if (!remedy)
    return avoiding.length > 0
      ? 'Every alternative that prevents this false positive causes more false positives elsewhere.'
      : `None of these alternatives would ${helped}${isFalsePositive ? '' : ' without more false positives'}.`;
  const [param = '', value] = remedy.name.split(' ');
  const name = value === undefined ? `${configuration.param}=${remedy.name}` : `${param}=${value}`;
  const effect = value === undefined ? '' : (PARAMETER_EFFECTS[param] ?? '');
  const later = remedy.allowed - current.allowed;
  const price =
    later > current.allowed / 100
      ? `Detection time would rise from ${formatDurationCoarse(current.allowed)} to ${formatDurationCoarse(remedy.allowed)}.`
      : 'The trace shows no downside.';
  return `Fix: ${name} would ${helped}.${effect} ${price} ${describeEvidence(isFalsePositive ? current.falsePositives : 1, isFalsePositive)}`;
}

function describePersistentSuspicions(
  { count, endless, longest }: PersistentSuspicions,
  title: string,
): string {
  const finding = `${title} kept a live peer suspected for up to ${formatDurationCoarse(longest)} (${pluralize(count, 'persistent suspicion')}, ${endless} never ended).`;
  return `${finding} No alternative is recommended, because suspecting less often would only hide the problem. First find out why the detector does not trust a peer again when its heartbeats arrive.`;
}

/**
 * States how many events support the recommendation, which is always at least one. The count can be 0 if the
 * explained event happened during the warm-up, but that event is still evidence.
 */
function describeEvidence(count: number, isFalsePositive: boolean): string {
  const what = isFalsePositive ? 'false positive' : 'slow detection';
  return count > 1
    ? `This advice is based on ${pluralize(count, what)}.`
    : `This advice is based on a single ${what}.`;
}
