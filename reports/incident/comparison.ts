/** What other settings would have done with the same heartbeats, and which of them would have helped. */

import type { Ms } from '../../harness/base/model.ts';
import type { PersistentSuspicions } from '../../harness/base/result.ts';
import { formatDurationInWords, formatDurationTwoUnits } from '../../harness/base/util/format-time.ts';
import { pluralize, wrapText } from '../../harness/base/util/text.ts';
import type { Explanation } from '../../harness/judge/explain/explain.ts';
import type { SettingOutcome } from '../../harness/judge/explain/remedies.ts';

const WIDTH = 80;

export function basisWords({ length, peers }: Explanation['basis']): string {
  return `${formatDurationInWords(length)} of heartbeats from ${pluralize(peers, 'peer')}`;
}

/** A table of what each setting would have done, and advice. */
export function comparison(explanation: Explanation): string[] {
  const { basis, outcomes, decide, setting } = explanation;
  const isClose = outcomes.some(({ outcome }) => outcome === 'just avoided');
  return [
    ...wrapText(`Alternatives, replayed on ${basisWords(basis)}:`, WIDTH),
    '',
    ...table(explanation),
    '',
    ...(isClose ? ['* a 10% longer gap would have caused a suspicion', ''] : []),
    ...persistentLines(explanation),
    ...unrecordedLines(explanation),
    ...wrapText(advice(explanation), WIDTH),
    // not wrapped, because people copy it
    ...(decide === undefined
      ? []
      : [
          '',
          `Before you change the ${setting.isPast ? 'current configuration' : 'configuration'}, tune on the whole trace:`,
          `  ${decide}`,
        ]),
  ];
}

function persistentLines({ outcomes }: Explanation): string[] {
  const counts = outcomes.flatMap(({ name, persistent }) =>
    persistent ? [`${persistent.count} with ${name}`] : [],
  );
  if (counts.length === 0) return [];
  const text = `Persistent suspicions: ${counts.join(', ')}. Detection times exclude peers that were already suspected.`;
  return [...wrapText(text, WIDTH), ''];
}

function unrecordedLines({ outcomes }: Explanation): string[] {
  const { unrecorded } = outcomes.find(({ isToday }) => isToday)!;
  if (unrecorded === undefined) return [];
  const text = `The counts include ${pluralize(unrecorded, 'false positive')} that the watch reported while it was not recording. Shorter timeouts may have caused more in that period.`;
  return [...wrapText(text, WIDTH), ''];
}

function table({ incident, setting, outcomes }: Explanation): string[] {
  const isCrash = incident!.kind !== 'false positive';
  const row = (first: string, ...cells: readonly string[]): string =>
    `${first.padEnd(31)}${cells.map((cell, i) => cell.padStart([15, 17, 17][i]!)).join('')}`.trimEnd();
  const cut = (text: string): string => (text.length > 29 ? `${text.slice(0, 28)}…` : text);
  return [
    row(
      `  ${cut(setting.param || 'configuration')}`,
      isCrash ? 'this crash' : 'this gap',
      'false positives',
      'detection time',
    ),
    ...outcomes.map((one) =>
      row(
        `${one.isToday ? '>' : ' '} ${cut(one.isToday ? `${one.name} ${setting.isPast ? '(then)' : '(current)'}` : one.name)}`,
        isCrash ? detectedAfter(one.wait) : OUTCOMES[one.outcome],
        String(one.falsePositives),
        detectedAfter(one.allowed),
      ),
    ),
  ];
}

/** The crash of a peer that is already suspected has no detection time. */
function detectedAfter(allowed: Ms): string {
  return allowed > 0 ? formatDurationTwoUnits(allowed) : 'not measured';
}

const OUTCOMES = {
  suspected: 'suspected',
  'just avoided': 'tolerated*',
  avoided: 'tolerated',
  noticed: '',
} as const satisfies Readonly<Record<SettingOutcome['outcome'], string>>;

/** What settings do that are no longer or shorter timeouts. */
const EFFECTS: Readonly<Record<string, string>> = {
  samples: ' With this value, the detector ignores gaps during which the peer was suspected.',
  maxTimeout: ' This parameter caps the timeout that the detector can learn.',
  pauseGuard: ' This parameter suppresses suspicions for the given time after an observer pause.',
};

/** What would have prevented it, and its price. */
function advice({ incident, outcomes, remedy, setting }: Explanation): string {
  const today = outcomes.find(({ isToday }) => isToday)!;
  if (today.persistent) return persistentAdvice(today.persistent, setting.title);
  if (incident!.kind === 'detection') return 'The suspicion was correct, so there is nothing to fix.';
  const isFalse = incident!.kind === 'false positive';
  const helped = isFalse ? 'have prevented this false positive' : 'have detected this crash sooner';
  const avoiding = outcomes.filter(({ outcome }) => outcome === 'avoided');
  if (avoiding.length > 0 && avoiding.every(({ persistent }) => persistent))
    return 'Every alternative that prevents this false positive has persistent suspicions elsewhere.';
  if (!remedy)
    return avoiding.length > 0
      ? 'Every alternative that prevents this false positive causes more false positives elsewhere.'
      : `None of these alternatives would ${helped}${isFalse ? '' : ' without more false positives'}.`;
  const [param = '', value] = remedy.name.split(' ');
  const name = value === undefined ? `${setting.param}=${remedy.name}` : `${param}=${value}`;
  const effect = value === undefined ? '' : (EFFECTS[param] ?? '');
  const later = remedy.allowed - today.allowed;
  const price =
    later > today.allowed / 100
      ? `Detection time would rise from ${formatDurationTwoUnits(today.allowed)} to ${formatDurationTwoUnits(remedy.allowed)}.`
      : 'The trace shows no downside.';
  return `Fix: ${name} would ${helped}.${effect} ${price} ${evidence(isFalse ? today.falsePositives : 1, isFalse)}`;
}

function persistentAdvice({ count, endless, longest }: PersistentSuspicions, title: string): string {
  const finding = `${title} kept a live peer suspected for up to ${formatDurationTwoUnits(longest)} (${pluralize(count, 'persistent suspicion')}, ${endless} never ended).`;
  return `${finding} No alternative is recommended, because suspecting less often would only hide the problem. First find out why the detector does not trust a peer again when its heartbeats arrive.`;
}

/** An event while the detector still learned is not counted, but shows it too. */
function evidence(count: number, isFalse: boolean): string {
  const what = isFalse ? 'false positive' : 'slow detection';
  return count > 1
    ? `This advice is based on ${pluralize(count, what)}.`
    : `This advice is based on a single ${what}.`;
}
