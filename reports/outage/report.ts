/** What `flatline outage` says: for how long nobody could write, and what clients waited for. */

import type { Ms } from '../../harness/base/model.ts';
import { greatest, least, sum } from '../../harness/base/stats/arrays.ts';
import {
  formatDuration,
  formatDurationSpaced,
  formatMeasuredSeconds,
} from '../../harness/base/util/format-time.ts';
import { pluralize } from '../../harness/base/util/text.ts';
import { formatPercent } from '../../harness/base/util/units.ts';
import { withNotice } from '../../harness/catalogue/systems/settings/notices.ts';
import type { TriesCheck } from '../../harness/judge/outage/checks.ts';
import type { ComparedTries, TriesComparison } from '../../harness/judge/outage/comparison.ts';
import type { OutageResult } from '../../harness/judge/outage/result.ts';
import { failedLater, type TriedSetting, type TryResult } from '../../harness/judge/outage/tries.ts';
import {
  type Block,
  type ColumnOf,
  type Fact,
  figures,
  filesNamed,
  type Report,
  type Section,
  type Text,
  tableOf,
  text,
  words,
} from '../model.ts';
import { outageSeconds, sentence } from '../text.ts';
import { triesChart } from './chart.ts';

export function outageReport(result: OutageResult): Report<OutageResult> {
  const { settings, commands, flatline, date, reasons } = result;
  return {
    title: withNotice(result.system?.defaultsNotice, titleOf(result)),
    files: filesNamed('outage'),
    facts: [
      ...Object.entries(commands).flatMap(([flag, all]) =>
        all.map((command): [string, { text: string; code: true }] => [flag, { text: command, code: true }]),
      ),
      ['measured', date],
      ['flatline', flatline],
    ],
    sections: [
      {
        blocks: [
          ...result.checks.filter(isFailed).map(checkText),
          ...result.comparisons.map((one) => text(triesComparisonText(one))),
          ...settings.flatMap((setting) => [
            ...aboutPhases(setting, result),
            ...aboutLost(setting),
            ...aboutLater(setting),
          ]),
          ...result.checks.filter((check) => !isFailed(check)).map(checkText),
        ],
      },
      ...settings.map((setting) => triesSection(setting, result)),
      ...(reasons.length > 0 ? [reasonsOf(result)] : []),
    ],
    result,
  };
}

export function outageComparisonReport(comparison: TriesComparison): Report<TriesComparison> {
  return {
    title:
      comparison.regressions.length > 0 ? 'Outages: the new side regressed' : 'Outages: no regression found',
    files: filesNamed('compare'),
    facts: [],
    sections: [{ blocks: [text(triesComparisonText(comparison))] }],
    result: comparison,
  };
}

const isFailed = ({ verdict }: TriesCheck): boolean => verdict === 'fail';

/** Reading back what is stored can hold up writes for a moment. */
const MOMENT: Ms = 1000;
/** The last writes before a crash are often lost. */
const SHORT: Ms = 200;

function titleOf({ settings, before, lost, confirmed }: OutageResult): string {
  const parts = settings.map((setting) => {
    const first = `${outcomeOf(setting)}${recoveryOf(setting)}.`;
    return [first, ...longerOutagesOf(setting)].join(' ');
  });
  if (before > 0)
    parts.push(`Writes had already failed for ${formatMeasuredSeconds(before)} before the first fault.`);
  if (lost) parts.push(`${lost} of ${confirmed} acknowledged writes ${lost === 1 ? 'was' : 'were'} lost.`);
  return parts.join(' ');
}

/** What lasted longer than the outages that `outcomeOf` names, and can therefore fail a limit that those keep. */
function longerOutagesOf({ tries }: TriedSetting): string[] {
  const named = greatest(tries.map(({ failed }) => failed));
  const later = greatest(tries.map(failedLater));
  const prolonged = tries.flatMap((one) => one.prolonged ?? []);
  const longest = (kind: 'intermittent' | 'unstored'): Ms =>
    greatest([0, ...prolonged.filter((one) => one.kind === kind).map(({ time }) => time)]);
  const sentences: string[] = [];
  // without an outage, `outcomeOf` names the later one
  if (later > named && (named > 0 || later < MOMENT)) {
    const isHealing = tries.some(({ healed }) => healed?.failed === later);
    if (isHealing) sentences.push(`After --heal, writes failed for ${formatMeasuredSeconds(later)}.`);
    else if (later >= MOMENT)
      sentences.push(`After a trial had ended, writes failed for ${formatMeasuredSeconds(later)}.`);
  }
  const worthNaming = Math.max(named, later) + SHORT;
  if (longest('intermittent') > worthNaming)
    sentences.push(
      `Apart from brief successes, writes failed for ${formatMeasuredSeconds(longest('intermittent'))}.`,
    );
  if (longest('unstored') > worthNaming)
    sentences.push(`No write was stored for ${formatMeasuredSeconds(longest('unstored'))}.`);
  return sentences;
}

/** Continues the sentence of `outcomeOf`, unless that already says that the cluster did not recover. */
function recoveryOf({ tries }: TriedSetting): string {
  const unrecovered = tries.flatMap((one) => one.unrecovered ?? []);
  const outages = tries.filter(({ failed }) => failed > 0);
  if (unrecovered.length === 0 || (outages.length > 0 && outages.every(({ isLonger }) => isLonger)))
    return '';
  const how = unrecovered.every(({ state }) => state === 'partial')
    ? 'recovered only partly'
    : 'did not recover';
  return `; the cluster ${how} in ${pluralize(unrecovered.length, 'trial')}`;
}

function outcomeOf({ tries, typical, name }: TriedSetting): string {
  const whose = name === undefined ? '' : ` with ${name}`;
  if (tries.length === 0) return `Nothing was measured${whose}`;
  const bad = tries.filter(({ failed }) => failed > 0);
  const among = pluralize(tries.length, 'trial');
  if (bad.length === 0) {
    const late = greatest(tries.map(failedLater));
    if (late >= MOMENT)
      return `Writes failed for ${formatMeasuredSeconds(late)}${whose}, but only after --heal or after a trial had ended`;
    // writes that were only late are trouble too
    const some = tries.filter(({ refused, unanswered }) => refused + unanswered > 0);
    if (some.length === 0) return `No write failed in ${among}${whose}`;
    const longest = greatest(some.map(({ trouble }) => trouble));
    return `No full outage in ${among}${whose}, but some writes failed for up to ${formatMeasuredSeconds(longest)}`;
  }
  const times = bad.map(({ failed }) => failed);
  if (bad.every(({ isLonger }) => isLonger))
    return `Write downtime${whose}: over ${formatMeasuredSeconds(greatest(times))} (the cluster had not recovered by then)`;
  const over = bad.some(({ isLonger, failed }) => isLonger && failed === greatest(times)) ? 'over ' : '';
  const share = `${bad.length} of ${among} interrupted writes`;
  if (bad.length === 1)
    return `Write downtime${whose}: ${outageSeconds(typical)}${tries.length > 1 ? ` (${share})` : ''}`;
  const range = `min ${formatMeasuredSeconds(least(times))}, max ${over}${formatMeasuredSeconds(greatest(times))}`;
  return `Write downtime${whose}: p50 ${outageSeconds(typical)} (${range}; ${share})`;
}

/** The try in the middle: its phases add up, which medians of phases would not. */
function middle(tries: readonly TryResult[]): TryResult | undefined {
  const all = tries.filter(({ failed, isLonger }) => failed > 0 && !isLonger);
  return all.toSorted((a, b) => a.failed - b.failed)[Math.floor((all.length - 1) / 2)];
}

const backAfter = ({ gaps }: TryResult): Ms => gaps.at(-1)?.until ?? 0;

function aboutPhases({ tries, name }: TriedSetting, { system, patience }: OutageResult): Block[] {
  const one = middle(tries);
  if (!one) return [];
  const { noticed, stuck, trouble, gaps } = one;
  const back = backAfter(one);
  const which = name === undefined ? '' : `With ${name}: `;
  return [
    ...(noticed !== undefined && noticed < back
      ? [
          phasesBlock(`${which}Timeline of the median trial (trial ${tries.indexOf(one) + 1})`, one, noticed),
          // nobody knows which value a command of --before sets
          ...(system && name === undefined ? adviceOf(system, noticed, one) : []),
        ]
      : []),
    ...(system && noticed === undefined
      ? [text(`${which}The ${system.title} logs show no suspicion during the outage.`, 'aside')]
      : []),
    ...(gaps.length > 1
      ? [
          text(
            `${which}The median trial had ${gaps.length} separate outages within ${formatMeasuredSeconds(back)}, lasting ${formatMeasuredSeconds(sum(gaps.map(({ from, until }) => until - from)))} in total.`,
          ),
        ]
      : []),
    ...(stuck > back + MOMENT
      ? [
          text(
            `An in-flight write hung for ${formatMeasuredSeconds(stuck)}, although new writes succeeded after ${formatMeasuredSeconds(back)}. The client’s request timeout determines how long a write hangs${stuck >= patience ? ` (here --patience ${formatDuration(patience)})` : ''}.`,
          ),
        ]
      : trouble > back + MOMENT
        ? [
            text(
              `${which}In trial ${tries.indexOf(one) + 1}, individual writes kept failing or were slow for ${formatMeasuredSeconds(trouble)}.`,
            ),
          ]
        : []),
  ];
}

/** Less is no phase: clients write every 20 ms, and logs arrive late. */
const AT_ONCE: Ms = 50;

/** Clients can be faster than the log. */
const isLogLate = (one: TryResult): boolean =>
  one.failed > 0 && (one.tookOver ?? 0) > backAfter(one) + AT_ONCE;

/** The phases of one outage, which add up to its length. */
function phasesBlock(summary: string, one: TryResult, noticed: Ms): Block {
  const back = backAfter(one);
  const { tookOver } = one;
  const led = tookOver === undefined || isLogLate(one) ? undefined : Math.min(tookOver, back);
  const rest = back - (led ?? noticed);
  const facts: Fact[] = [['Fault detected', `after ${formatMeasuredSeconds(noticed)}`]];
  if (led !== undefined) facts.push(['New leader', `${formatMeasuredSeconds(led - noticed)} later`]);
  const resumed = rest < AT_ONCE ? 'immediately' : `${formatMeasuredSeconds(rest)} later`;
  facts.push(['Writes resumed', isLogLate(one) ? `${resumed}, before the log named a new leader` : resumed]);
  return { kind: 'details', summary, open: true, blocks: [{ kind: 'facts', facts }] };
}

function adviceOf(
  { name, setting, flags = `--system ${name}` }: NonNullable<OutageResult['system']>,
  noticed: Ms,
  { failed }: TryResult,
): Block[] {
  if (!setting) return [];
  const value = formatDurationSpaced(setting.value);
  if (noticed < setting.noticed / 2)
    return [
      text(
        `${setting.name} (${value}) had no effect: the fault was detected immediately, as happens when a crashed process closes its sockets. A host failure would be detected after about ${formatMeasuredSeconds(setting.noticed)}.`,
      ),
    ];
  if (noticed / failed < 0.3)
    return [
      text(
        `Detection is not the bottleneck: ${formatMeasuredSeconds(failed - noticed)} of the ${formatMeasuredSeconds(failed)} downtime came after detection, and ${setting.name} does not affect that part.`,
      ),
    ];
  const { shorter } = setting;
  const gain = shorter
    ? ` With ${formatDurationSpaced(shorter.value)}, the downtime would be about ${formatMeasuredSeconds(Math.max(0, failed - shorter.saves))}.`
    : '';
  return [
    text(
      `${setting.name} (${value}) accounts for ${formatMeasuredSeconds(Math.min(noticed, failed))} of the ${formatMeasuredSeconds(failed)} downtime. A lower value can save at most that much.${gain}`,
    ),
    ...(shorter
      ? [
          text(
            `To see how many false positives a lower value would cause, run: flatline tune ${flags}`,
            'aside',
          ),
        ]
      : []),
  ];
}

/** Clients do not know of it. */
function aboutLost({ tries, name }: TriedSetting): Block[] {
  const longest = greatest(tries.map(({ forgotten }) => forgotten ?? 0));
  if (longest < SHORT) return [];
  const which = name === undefined ? '' : `With ${name}: `;
  return [
    text(
      `${which}For up to ${formatMeasuredSeconds(longest)}, every write that the cluster acknowledged was later lost.`,
      'warning',
    ),
  ];
}

/** What a try did not wait for. */
function aboutLater({ tries }: TriedSetting): Block[] {
  const later = greatest(tries.map((one) => one.later));
  if (later < MOMENT) return [];
  return [
    text(
      `Writes failed for another ${formatMeasuredSeconds(later)} after a trial had ended. This downtime is not counted in any trial. Increase --calm to include it.`,
      'warning',
    ),
  ];
}

const VERDICTS = { pass: 'Passed', fail: 'Failed', inconclusive: 'Inconclusive' } as const;

function checkText(check: TriesCheck): Text {
  return text(verdictSentence(check), check.verdict);
}

export function verdictSentence({ text: limit, verdict, why, setting }: TriesCheck): string {
  const which = setting === undefined ? '' : ` with ${setting}`;
  const name = limit.replace(/ for each try$/, ' per trial');
  return `${VERDICTS[verdict]}: ${name}${which}. ${sentence(why)}.`;
}

function triesSection(setting: TriedSetting, result: OutageResult): Section {
  const { name, tries } = setting;
  return {
    heading: name ?? pluralize(tries.length, 'trial'),
    blocks: [
      {
        kind: 'chart',
        title: 'Write downtime per trial',
        spec: () =>
          tries.some(({ gaps }) => gaps.length > 0) ? triesChart(setting, result.settings) : undefined,
        narrow: () => triesChart(setting, result.settings, true),
      },
      tableOf(tries, COLUMNS, { notes: notesOn(setting, result) }),
    ],
  };
}

/** Less important than the phases. */
function minor(...given: Parameters<typeof figures<TryResult>>): ColumnOf<TryResult> {
  return { ...figures(...given), minor: true };
}

const optional = (time: Ms | undefined): string => (time === undefined ? '–' : formatMeasuredSeconds(time));

const COLUMNS: readonly ColumnOf<TryResult>[] = [
  words('', (_, i) => `trial ${i + 1}`),
  figures(
    'write downtime',
    ({ failed, isLonger }) => `${isLonger ? 'over ' : ''}${formatMeasuredSeconds(failed)}`,
    'Time between the last acknowledged write before the outage and the first one after it.',
  ),
  figures(
    'detected',
    ({ noticed }) => optional(noticed),
    'Time from the last successful write to the first suspicion in a log.',
  ),
  figures(
    'new leader',
    ({ tookOver }) => optional(tookOver),
    'Time from the last successful write until a log first named a new leader.',
  ),
  minor(
    'outages',
    ({ gaps }) => String(gaps.length),
    'Number of separate outages after the fault. Write downtime is the longest of them.',
  ),
  minor(
    'lost writes',
    ({ lost }) => (lost ? String(lost.total) : '–'),
    'Acknowledged writes that were missing when flatline read them back.',
  ),
  minor(
    'loss window',
    ({ forgotten }) => optional(forgotten ?? undefined),
    'Length of the period, before or after the fault, in which the lost writes were acknowledged.',
  ),
  minor(
    'degraded',
    ({ trouble }) => formatMeasuredSeconds(trouble),
    'Time from the first failed or slow write to the last one.',
  ),
  minor(
    'slowest write',
    ({ stuck }) => formatMeasuredSeconds(stuck),
    'Maximum time that a client waited for a response.',
  ),
  minor(
    'after heal',
    ({ healed }) => (healed ? formatMeasuredSeconds(healed.failed) : ''),
    'Write downtime caused by --heal.',
  ),
  minor('errors', ({ refused }) => String(refused), 'Writes that returned an error.'),
  minor('timeouts', ({ unanswered }) => String(unanswered), 'Writes that timed out.'),
];

function notesOn({ tries }: TriedSetting, { pace }: OutageResult): string[] {
  const errors = tries.filter(({ failed }) => failed > 0).map(({ error }) => error);
  const often = `A write started every ${formatDurationSpaced(pace)}`;
  return [
    errors.length === 0
      ? `${often}, so outages shorter than ${formatMeasuredSeconds(Math.max(200, 3 * pace))} are not visible.`
      : `${often}, so each downtime is accurate to within ${formatMeasuredSeconds(greatest(errors))}.`,
    ...(tries.every(({ lost }) => lost)
      ? []
      : ['Lost writes were not checked in trials without a read-back (see --read).']),
    ...(tries.some(isLogLate)
      ? ['The “new leader” time comes from a log, so it can be later than the recovery of writes.']
      : []),
  ];
}

function reasonsOf({ reasons }: OutageResult): Section {
  const all = sum(reasons.map(([, count]) => count));
  return {
    heading: 'Write errors',
    more: true,
    blocks: [
      tableOf(reasons, [
        words('error', ([why]) => why),
        figures('writes', ([, count]) => `${count} (${formatPercent(count / all)})`),
      ]),
    ],
  };
}

export function triesComparisonText(comparison: TriesComparison): string {
  const { a, b, regressions } = comparison;
  const sentences = [downtimeComparison(comparison)];
  if (regressions.includes('recovery'))
    sentences.unshift(
      `Regression: the cluster did not recover in ${b.unrecovered} of ${pluralize(b.tries, 'trial')} (${b.name}), but recovered in every trial of the baseline (${a.name}).`,
    );
  if (regressions.includes('lost-writes'))
    sentences.unshift(
      `Regression: writes acknowledged over 1 s before the fault were lost: ${b.lost!.old} (${b.name}), compared with none (${a.name}).`,
    );
  const lostIn = ({ lost, name }: ComparedTries): string => `${lost?.total ?? 'not checked'} (${name})`;
  sentences.push(
    a.lost || b.lost ? `Lost writes: ${lostIn(b)}, ${lostIn(a)}.` : 'Lost writes were not checked.',
  );
  return sentences.join(' ');
}

function downtimeComparison({ a, b, chance, difference }: TriesComparison): string {
  if (chance === null) return `Nothing to compare: ${a.tries === 0 ? a.name : b.name} has no trials.`;
  if (a.outages === 0 && b.outages === 0) return `No write downtime in any trial of ${a.name} or ${b.name}.`;
  const seen = `Write downtime: ${downtimeIn(b)}, compared with ${downtimeIn(a)}.`;
  const pValue = chance < 0.001 ? 'p < 0.001' : `p = ${Number(chance.toPrecision(2))}`;
  return difference
    ? `${seen} The downtime is significantly ${difference} (${pValue}).`
    : `${seen} The difference is not significant (${pValue}). Run more trials to detect a smaller difference.`;
}

function downtimeIn(side: ComparedTries): string {
  const { name, tries, outages } = side;
  const among = pluralize(tries, 'trial');
  if (outages === 0) return `none in ${among} (${name})`;
  return `p50 ${outageSeconds(side)} in ${outages} of ${among} (${name})`;
}
