/** `flatline tune --prometheus`: what happened for sure, what these metrics hide, and what to do next. */

import {
  formatDate,
  formatDurationInWords,
  formatDurationSpaced,
} from '../../harness/base/util/format-time.ts';
import { formatList, pluralize } from '../../harness/base/util/text.ts';
import type { System } from '../../harness/catalogue/systems/model/define.ts';
import { tunable } from '../../harness/catalogue/systems/model/suggested-values.ts';
import { defaultsNotice, withNotice } from '../../harness/catalogue/systems/settings/notices.ts';
import type {
  Between,
  HistogramSummary,
  PrometheusOption,
  PrometheusResult,
} from '../../harness/judge/tuning/prometheus/result.ts';
import { type Block, type Fact, figures, filesNamed, type Report, tableOf, text, words } from '../model.ts';
import { sentence } from '../text.ts';
import { isSame, isToday, settingColumns, valueText } from './options.ts';
import { EXITS_INCONCLUSIVE, stepsToRecord } from './recording-length.ts';
import { settingsBasis } from './settings-file.ts';
import { atTheLatest, worstCaseNote } from './takeover.ts';
import { wordingOf } from './wording.ts';

export function prometheusReport(result: PrometheusResult, system: System): Report<PrometheusResult> {
  const { period, settingsFile } = result;
  const [title, ...found] = [...adviceText(result, system), ...findings(result, system)];
  const when: Fact[] = period
    ? [['period', `${formatDate(period.from)} to ${formatDate(period.from + period.length)}`]]
    : [];
  return {
    title: withNotice(defaultsNotice(settingsFile), title!),
    files: filesNamed('tune'),
    facts: [
      ['system', `${system.title}, defaults of ${system.version}`],
      ['Prometheus', result.source],
      ...when,
      ['flatline', result.flatline],
    ],
    sections: [
      {
        blocks: [
          ...(found.length > 0 ? [text(found.join(' '))] : []),
          text(settingsBasis(result, system), 'aside'),
          ...(result.histograms.length > 0 ? [histogramTable(result)] : []),
          optionTable(result, system),
          ...[
            ...tooFewRoundTrips(result, system),
            ...doubts(result, system),
            ...(settingsFile?.notes ?? []),
          ].map((one) => text(one, 'warning')),
          ...nextStep(result, system),
        ],
      },
    ],
    result,
  };
}

const number = (count: number): string => count.toLocaleString('en');
const during = ({ period }: PrometheusResult): string =>
  period ? `in ${formatDurationInWords(period.length)}` : 'since the last start';

/** `at least 12 and at most 40 answers` */
function boundsText({ least, most }: Between, several: string): string {
  const noun = most === 1 ? several.replace(/s$/, '') : several;
  if (most === 0) return `no ${several}`;
  if (least === most) return `${number(most)} ${noun}`;
  return `${least > 0 ? `at least ${number(least)} and ` : ''}at most ${number(most)} ${noun}`;
}

function countsCell({ least, most }: Between): string {
  return least === most ? number(most) : `${number(least)} to ${number(most)}`;
}

function timesCell({ least, most }: HistogramSummary['longest']): string {
  if (most === null) return `over ${formatDurationSpaced(least)}`;
  return least === 0
    ? `up to ${formatDurationSpaced(most)}`
    : `${formatDurationSpaced(least)} to ${formatDurationSpaced(most)}`;
}

function adviceText(result: PrometheusResult, system: System): string[] {
  const { decision, changes, today, options } = result;
  const show = (name: string, value: number): string => valueText(system, name, value);
  const most = options.find((one) => isSame(one.changes, changes))!.mostFalsePositives!;
  const cost = (): string => `${boundsText({ least: 0, most }, 'false positives')} ${during(result)}`;
  if (decision === 'keep') {
    const kept = tunable(system).map((name) => `${name} at ${show(name, today[name]!)}`);
    return [`Keep ${formatList(kept)}: the targets were met, with ${cost()}.`];
  }
  const parts = Object.entries(changes).map(
    ([name, value]) => `${name} from ${show(name, today[name]!)} to ${show(name, value)}`,
  );
  return decision === 'change'
    ? [`Change ${formatList(parts)}: this is fast enough and would have caused ${cost()}.`]
    : [];
}

/** The most important one first. */
function findings(result: PrometheusResult, system: System): string[] {
  const { leaderChanges, probes, histograms, options, today } = result;
  const { longer, mostFalsePositives = 0 } = options.find(isToday)!;
  const when = during(result);
  if (probes) {
    const restarts = boundsText({ least: 0, most: mostFalsePositives }, 'restarts');
    return [`${sentence(boundsText(probes.failed, 'probes'))} failed ${when}, which caused ${restarts}.`];
  }
  const limit = formatDurationSpaced(today[system.metrics!.timeout]!);
  const slow = histograms.map(({ name, what }) => boundsText(longer[name]!, wordingOf(what)));
  const times = leaderChanges === 1 ? 'once' : `${number(leaderChanges ?? 0)} times`;
  const leader = leaderChanges
    ? `${system.title} lost or changed its leader at least ${times} ${when}.`
    : `${system.title} reported no leader changes ${when}.`;
  return [
    ...(leaderChanges === undefined ? [] : [leader]),
    ...(slow.length > 0
      ? [
          `${sentence(formatList(slow))} took longer than ${limit}${leaderChanges === undefined ? ` ${when}` : ''}.`,
        ]
      : []),
    ...coincidences(result),
  ];
}

function coincidences({ histograms, period }: PrometheusResult): string[] {
  return histograms.flatMap(({ what, nearLeaderChanges: near }) =>
    near?.count && near.over > 0
      ? [
          `${pluralize(near.count, 'leader change')} occurred within ${formatDurationInWords(2 * period!.step)} of ${wordingOf(what)} that took over ${formatDurationSpaced(near.over)}.`,
        ]
      : [],
  );
}

function histogramTable({ histograms }: PrometheusResult): Block {
  const ifAny = (cell: (one: HistogramSummary) => string) => (one: HistogramSummary) =>
    one.count.most > 0 ? cell(one) : '–';
  return tableOf(histograms, [
    words('', ({ what }) => wordingOf(what)),
    figures('count', ({ count }) => countsCell(count)),
    figures(
      'p50',
      ifAny(({ typical }) => timesCell(typical)),
      'The median in the slowest Prometheus time series.',
    ),
    figures(
      'max',
      ifAny(({ longest }) => timesCell(longest)),
    ),
  ]);
}

const VERDICTS = { pass: 'met', fail: 'missed', inconclusive: 'unknown' } as const;

function optionTable(
  { options, histograms, decision, changes, probes }: PrometheusResult,
  system: System,
): Block {
  const { timeout } = system.metrics!;
  return tableOf<PrometheusOption>(
    options,
    [
      ...settingColumns(options, system),
      atTheLatest(system),
      ...histograms.map(({ name, what }) =>
        figures<PrometheusOption>(
          `slower ${wordingOf(what)}`,
          ({ longer }) => countsCell(longer[name]!),
          `Number of ${wordingOf(what)} that took longer than ${timeout}.`,
        ),
      ),
      figures(
        'worst-case restarts',
        ({ mostFalsePositives: most }) => (most === undefined ? '–' : number(most)),
        'Assumes that probes failed in the worst possible order while the container was alive.',
      ),
      words('targets', ({ verdict }) => (verdict && probes ? VERDICTS[verdict] : '')),
    ],
    {
      notes: [worstCaseNote(system)],
      markOf: (option) => {
        if (isToday(option)) return 'current';
        return decision === 'change' && isSame(option.changes, changes) ? 'winner' : undefined;
      },
    },
  );
}

/** A rule of the system, and no advice: a recording of a slow but steady network has no false positives. */
function tooFewRoundTrips({ histograms, today }: PrometheusResult, system: System): string[] {
  const rule = system.roundTrips;
  const least = histograms.find(({ name }) => name === system.metrics!.roundTrips)?.typical.least ?? 0;
  if (!rule || rule.atLeast * least < today[rule.timeout]!) return [];
  const needed = valueText(system, rule.timeout, Math.floor(rule.atLeast * least));
  return [
    `${rule.timeout} is too short: the median round-trip time between two nodes is over ${formatDurationSpaced(least)}. According to ${rule.source}, it must be at least ${rule.atLeast} round trips, which is more than ${needed}.`,
  ];
}

function doubts(
  { restarts, longestGap, missing, probes, today }: PrometheusResult,
  system: System,
): string[] {
  const all = [
    probes?.otherInterval !== undefined &&
      `Probes ran every ${formatDurationSpaced(probes.otherInterval)} on average, but the settings specify ${formatDurationSpaced(system.model(today).interval)}. Pass your own settings with --settings. If the settings are correct, the container was often down.`,
    restarts > 0 &&
      `Counters were reset ${restarts === 1 ? 'once' : `${number(restarts)} times`}, probably by a restart. Events just before a reset are lost.`,
    longestGap > 0 &&
      `Samples are missing for up to ${formatDurationInWords(longestGap)}. Events in that time are still counted, unless a counter was reset.`,
    missing.length > 0 && `Missing metrics: ${missing.join(', ')}.`,
  ];
  return all.filter((one) => one !== false);
}

function nextStep(result: PrometheusResult, system: System): Block[] {
  const { decision, probes, targets, options } = result;
  if (decision !== 'too little data') return [];
  if (probes && targets.length === 0)
    return [
      text(`No recommendation without a target ${EXITS_INCONCLUSIVE}. For example, add:`),
      { kind: 'code', lines: [{ text: '--target "false_positive_rate < 1/d"' }] },
    ];
  const isShort = probes && options.find(isToday)!.verdict === 'pass';
  if (isShort)
    return [
      text(
        `The targets are met so far, but a recommendation needs a day of probes that match these settings ${EXITS_INCONCLUSIVE}.`,
      ),
    ];
  return [
    text(
      `These metrics are not enough for a recommendation ${EXITS_INCONCLUSIVE}. ${system.metrics!.hidden} Record heartbeats instead:`,
    ),
    ...stepsToRecord(result),
  ];
}
