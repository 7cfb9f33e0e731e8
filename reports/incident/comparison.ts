/** What other settings would have done with the same heartbeats, and which of them would have helped. */

import type { Ms } from '../../harness/base/model.ts';
import type { PersistentSuspicions } from '../../harness/base/result.ts';
import { wrapText } from '../../harness/base/util/text.ts';
import type { Explanation, SettingOutcome } from '../../harness/judge/explain/index.ts';
import { counted, duration } from '../text.ts';
import { span } from '../watch/words.ts';

const WIDTH = 80;

export function basisWords({ length, peers }: Explanation['basis']): string {
  return `${duration(length)} of heartbeats from ${counted(peers, 'peer')}`;
}

/** A table of what each setting would have done, and advice. */
export function comparison(explanation: Explanation): string[] {
  const { basis, outcomes, decide, setting } = explanation;
  const isClose = outcomes.some(({ outcome }) => outcome === 'just avoided');
  return [
    ...wrapText(`What other settings would have done with ${basisWords(basis)}:`, WIDTH),
    '',
    ...table(explanation),
    '',
    ...(isClose ? ['* but taken for dead if it had lasted 10 % longer', ''] : []),
    ...persistentLines(explanation),
    ...unrecordedLines(explanation),
    ...wrapText(advice(explanation), WIDTH),
    // not wrapped, because people copy it
    ...(decide === undefined
      ? []
      : [
          '',
          `Should you change ${setting.isPast ? 'the setting of today' : 'it'}? All of the recording decides:`,
          `  ${decide}`,
        ]),
  ];
}

function persistentLines({ outcomes }: Explanation): string[] {
  const counts = outcomes.flatMap(({ name, persistent }) =>
    persistent ? [`${persistent.count} with ${name}`] : [],
  );
  if (counts.length === 0) return [];
  const text = `Persistent suspicions: ${counts.join(', ')}. The last column leaves out peers that were already suspected.`;
  return [...wrapText(text, WIDTH), ''];
}

function unrecordedLines({ outcomes }: Explanation): string[] {
  const { unrecorded } = outcomes.find(({ isToday }) => isToday)!;
  if (unrecorded === undefined) return [];
  const text = `That includes ${counted(unrecorded, 'false positive')} that the watch told of while it did not record. Shorter settings may have had more in that time.`;
  return [...wrapText(text, WIDTH), ''];
}

function table({ incident, setting, outcomes }: Explanation): string[] {
  const isCrash = incident!.kind !== 'false positive';
  const row = (first: string, ...cells: readonly string[]): string =>
    `${first.padEnd(31)}${cells.map((cell, i) => cell.padStart([15, 17, 17][i]!)).join('')}`.trimEnd();
  const cut = (text: string): string => (text.length > 29 ? `${text.slice(0, 28)}…` : text);
  return [
    row(
      `  ${cut(setting.param || 'setting')}`,
      isCrash ? 'this crash' : 'this silence',
      'false positives',
      'crashes noticed',
    ),
    ...outcomes.map((one) =>
      row(
        `${one.isToday ? '>' : ' '} ${cut(one.isToday ? `${one.name} ${setting.isPast ? 'then' : 'today'}` : one.name)}`,
        isCrash ? detectedAfter(one.wait) : OUTCOMES[one.outcome],
        String(one.falsePositives),
        detectedAfter(one.allowed),
      ),
    ),
  ];
}

/** The crash of a peer that is already suspected has no detection time. */
function detectedAfter(allowed: Ms): string {
  return allowed > 0 ? `after ${span(allowed)}` : 'not measured';
}

const OUTCOMES = {
  suspected: 'taken for dead',
  'just avoided': 'no alarm*',
  avoided: 'no alarm',
  noticed: '',
} as const satisfies Readonly<Record<SettingOutcome['outcome'], string>>;

/** What settings do that are no longer or shorter timeouts. */
const EFFECTS: Readonly<Record<string, string>> = {
  samples: ' With it, silences in which the peer was taken for dead are not learned.',
  maxTimeout: ' With it, no longer silence is allowed, whatever was learned.',
  pauseGuard: ' With it, nobody is taken for dead until so long after a pause of the observer.',
};

/** What would have prevented it, and its price. */
function advice({ incident, outcomes, remedy, setting }: Explanation): string {
  const today = outcomes.find(({ isToday }) => isToday)!;
  if (today.persistent) return persistentAdvice(today.persistent, setting.title);
  if (incident!.kind === 'detection') return 'There was nothing to prevent.';
  const isFalse = incident!.kind === 'false positive';
  const helped = isFalse ? 'have prevented it' : 'have noticed it sooner';
  const avoiding = outcomes.filter(({ outcome }) => outcome === 'avoided');
  if (avoiding.length > 0 && avoiding.every(({ persistent }) => persistent))
    return 'Settings that would have prevented it have persistent suspicions elsewhere.';
  if (!remedy)
    return avoiding.length > 0
      ? 'Settings that would have prevented it are wrong more often elsewhere.'
      : `None of these settings would ${helped}${isFalse ? '' : ' without more false positives'}.`;
  const [param = '', value] = remedy.name.split(' ');
  const name = value === undefined ? `${setting.param} ${remedy.name}` : `${param}=${value}`;
  const effect = value === undefined ? '' : (EFFECTS[param] ?? '');
  const later = remedy.allowed - today.allowed;
  const price =
    later > today.allowed / 100
      ? `crashes are noticed after ${span(remedy.allowed)} instead of ${span(today.allowed)}`
      : 'none that this recording shows';
  return `${name} would ${helped}.${effect} Its price: ${price}. ${evidence(isFalse ? today.falsePositives : 1, isFalse)}`;
}

function persistentAdvice({ count, endless, longest }: PersistentSuspicions, title: string): string {
  const finding = `${title} kept a live peer suspected for up to ${span(longest)} (${counted(count, 'persistent suspicion')}, ${endless} never ended).`;
  return `${finding} No setting is recommended: one that suspects less often would only hide this. Check first why it does not trust a peer again when heartbeats arrive.`;
}

/** An event while the detector still learned is not counted, but shows it too. */
function evidence(count: number, isFalse: boolean): string {
  const what = isFalse ? 'false positive' : 'slow detection';
  return count > 1
    ? `${counted(count, what)} in this recording show this.`
    : `Only one ${what} in this recording shows this.`;
}
