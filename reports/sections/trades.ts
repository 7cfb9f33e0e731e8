/** The table of configurations: the same ones, in the same order, in every report of a run. */
import type { Ms } from '../../harness/base/model.ts';
import type { Figures, ScenarioResult } from '../../harness/base/result.ts';
import { thinned } from '../../harness/base/stats/arrays.ts';
import { formatMeasuredSeconds } from '../../harness/base/util/format-time.ts';
import { pluralize } from '../../harness/base/util/text.ts';
import { answerOf, openIn, winnersOf } from '../../harness/judge/scoring/answer.ts';
import { isWrongTooOften } from '../../harness/judge/scoring/choice.ts';
import { detectionStatistic } from '../../harness/judge/scoring/detection-statistic.ts';
import { typicalOutage } from '../../harness/judge/scoring/real-systems/failovers.ts';
import {
  checksOn,
  type Group,
  hasPersistentSuspicion,
  type Setting,
  sizesIn,
} from '../../harness/judge/scoring/summary.ts';
import { verdictOf } from '../checks.ts';
import { describeHeartbeats } from '../heartbeat-setup.ts';
import { type Cell, figures, type Table, tableOf, type Verdict, words } from '../model.ts';
import { showByteRate, showExposure, showNumber, showRateWithInterval } from '../quantities.ts';
import { outageSeconds, typicalSeconds } from '../text.ts';

const ALL_OPTIMAL = 'Every row is Pareto-optimal: no other configuration is better in every respect.';
const KNOWN_TO_ALL = '“Known to all nodes” is the p50 time until every node has detected a crash.';

/**
 * Detection time, false positives and traffic of each configuration, and how they grow with the cluster.
 * @param place where readers find all other configurations
 */
export function tradesTables(group: Group, place = 'in the report'): Table[] {
  const { title, scenarios } = group;
  const winners = winnersOf(group);
  const shown = tradesOf(group);
  // a run that was stopped may have left one setting no time to notice any
  const timeOf = (time: Ms | null, { crashes }: Setting): string =>
    time === null && crashes === 0 ? '–' : formatMeasuredSeconds(time);
  if (shown.length === 0) return [];
  const areBest = shown.length > 1 && shown.every(({ isBest }) => isBest);
  const hasTail = detectionStatistic(group) === 'p99';
  const table = tableOf<Setting>(
    shown,
    [
      words('configuration', ({ name }) => name),
      figures(
        'write downtime',
        ({ writes }) => (writes ? outageSeconds(typicalOutage(writes)) : '–'),
        'Median write downtime of the faults that interrupted writes.',
      ),
      figures(
        'detection p50',
        (setting) => (setting.slowest === null ? timeOf(setting.typical, setting) : typicalSeconds(setting)),
        'Median time from a crash to its detection.',
      ),
      hasTail
        ? figures('p99', p99Text, '99% of crashes were detected within this time.')
        : figures('max', (setting) => timeOf(setting.slowest, setting), 'Longest detection time.'),
      figures(
        'false positives',
        ({ falsePositives }) => falsePositives.toLocaleString('en'),
        'How often a live peer was suspected.',
      ),
      figures(
        'per link-hour (95%\u00a0CI)',
        ({ perHour }) => showRateWithInterval(perHour),
        'False positives per hour of one node monitoring another. If there were none, this is the 95% upper bound.',
      ),
      figures(
        'known to all nodes',
        (setting) => (setting.cluster ? timeOf(setting.cluster.knownToAll, setting) : '–'),
        'Median time from a crash until all nodes have detected it.',
      ),
      figures('missed crashes', ({ unnoticed }) => (unnoticed === 0 ? '–' : String(unnoticed))),
      figures(
        shown.some(({ traffic }) => traffic) ? 'wire traffic per node' : 'payload per node',
        nodeTrafficText,
        'Bytes per second. On the wire, they include TCP and IP headers, handshakes and ACKs.',
      ),
      figures('msg/s per node', ({ traffic }) =>
        traffic?.per === 'node' ? showNumber(traffic.messages) : '–',
      ),
      {
        ...words<Setting>('mostly in', (setting) =>
          scenarios.length > 1 ? placesCell(setting, scenarios) : '',
        ),
        minor: shown.length > 1,
      },
      words('checks', checksCell, 'A configuration that fails a check is never the best.'),
      words(
        'ruled out by',
        ruledOutBy,
        'Such a configuration is never the best, however good its metrics are.',
      ),
    ],
    {
      ...(title !== undefined && { title }),
      markOf: (setting) => (winners.includes(setting) ? 'winner' : undefined),
      settingOf: ({ label }) => label,
      notes: [
        [...(areBest ? [ALL_OPTIMAL] : []), ...aboutTrades(group, place)].join(' '),
        ...(shown.some(({ cluster }) => cluster) ? [KNOWN_TO_ALL] : []),
      ],
    },
  );
  return [table, ...growthTable(shown, group)];
}

/**
 * What people need to know to read the table, or the picture of it. Without the interval, nobody can judge a timeout; real systems have
 * intervals of their own.
 */
function aboutTrades(group: Group, place: string): string[] {
  const rest = group.settings.length - tradesOf(group).length;
  const others = rest === 1 ? 'One more configuration is' : `${pluralize(rest, 'more configuration')} are`;
  return [
    ...(rest > 0 ? [`${others} ${place}.`] : []),
    ...describeHeartbeats(group),
    ...(group.observedTime > 0 ? [`Observed: ${showExposure(group.observedTime)}.`] : []),
  ];
}

/** There is no p99 if more than 1% of crashes ended before they were detected. */
function p99Text({ p99 = null, crashes }: Setting): string {
  if (p99 !== null) return formatMeasuredSeconds(p99);
  return crashes > 0 ? 'missed' : '–';
}

/** Only of heartbeat patterns. Results of flatline 0.3.0 and earlier have just the payload. */
function nodeTrafficText({ traffic, cluster }: Pick<Figures, 'traffic' | 'cluster'>): string {
  const bytes = traffic?.per === 'node' ? traffic.wireBytes : cluster?.traffic;
  return typeof bytes === 'number' ? showByteRate(bytes) : '–';
}

/** The scenario with most false positives, and its share if there are others. */
function placesCell(setting: Setting, scenarios: readonly ScenarioResult[]): Cell {
  const [most, next] = troubleOf(setting, scenarios);
  if (!most) return { text: '–' };
  return {
    text: most.scenario.name,
    ...(next && { small: `${Math.round((100 * most.count) / setting.falsePositives)}% of them` }),
  };
}

/** How patterns grow with the cluster, if the scenarios differ in nothing but its size. */
function growthTable(settings: readonly Setting[], group: Group): Table[] {
  const sizes = sizesIn(group);
  if (sizes.length === 0) return [];
  const columns = sizes.map(({ nodes, id }) =>
    figures(`${nodes.toLocaleString('en')} nodes`, ({ byScenario }: Setting) => {
      const atSize = byScenario.get(id);
      return atSize?.cluster
        ? `${formatMeasuredSeconds(atSize.cluster.knownToAll)}, ${nodeTrafficText(atSize)}`
        : '–';
    }),
  );
  return [
    tableOf(settings, [words('configuration', ({ name }) => name), ...columns], {
      notes: ['By cluster size: time until all nodes detect a crash, and traffic per node.'],
      settingOf: ({ label }) => label,
    }),
  ];
}

/** More rows do not fit on a screen. */
const MOST_ROWS = 8;

/** All settings if they are few, otherwise those to choose from, the best trades, and the quietest others. The quietest come first. */
export function tradesOf(group: Group): readonly Setting[] {
  const { settings } = group;
  if (settings.length <= MOST_ROWS) return withModels(settings.toSorted(quietFirst));
  const shown = new Set([...winnersOf(group), ...openIn(group), ...closestIn(group)].slice(0, MOST_ROWS / 2));
  const fill = (others: readonly Setting[]): void => {
    const left = others.filter((one) => !shown.has(one)).toSorted(quietFirst);
    for (const one of thinned(left, MOST_ROWS - shown.size)) shown.add(one);
  };
  fill(settings.filter(({ isBest }) => isBest));
  fill(settings);
  return withModels([...shown].toSorted(quietFirst));
}

/** Those that the headline names if none is within the budget. */
function closestIn(group: Group): readonly Setting[] {
  const answer = answerOf(group);
  if (answer?.kind !== 'nobody without false positives') return [];
  return answer.candidates.flatMap((label) => group.settings.filter((setting) => setting.label === label));
}

/** What a model says stands below the real system that it describes. */
function withModels(settings: readonly Setting[]): readonly Setting[] {
  const models = Map.groupBy(settings, ({ modelOf }) => modelOf);
  return (models.get(undefined) ?? []).flatMap((one) => [one, ...(models.get(one.label) ?? [])]);
}

function quietFirst(a: Setting, b: Setting): number {
  return (
    Number(hasPersistentSuspicion(a)) - Number(hasPersistentSuspicion(b)) ||
    a.falsePositives - b.falsePositives ||
    a.unnoticed - b.unnoticed ||
    (a.mean ?? Number.MAX_VALUE) - (b.mean ?? Number.MAX_VALUE)
  );
}

/** The worst verdict of a configuration; empty if it has no checks. */
function checksCell(setting: Setting): Cell {
  const verdicts = setting.rows.flatMap(checksOn).map(verdictOf);
  const verdict = WORST_FIRST.find((one) => verdicts.includes(one));
  return { text: verdict === 'fail' ? 'FAIL' : (verdict ?? ''), verdict };
}

const WORST_FIRST: readonly Verdict[] = ['fail', 'invalid', 'warning', 'inconclusive', 'pass'];

/** Why a setting cannot be the best, other than a failed check; empty if there is no such reason. */
function ruledOutBy(setting: Setting): string {
  const { flaw } = setting;
  // who is often wrong needs no other reason
  if (flaw === undefined || (flaw === 'on a cliff' && isWrongTooOften(setting))) return '';
  return {
    'failed a check': '',
    'persistent suspicion': 'a persistent suspicion',
    'on a cliff': 'a cliff',
  }[flaw];
}

/** Scenarios in which a setting had false positives, most of them first. */
function troubleOf(
  { byScenario }: Setting,
  scenarios: readonly ScenarioResult[],
): { readonly scenario: ScenarioResult; readonly count: number }[] {
  return scenarios
    .map((scenario) => ({ scenario, count: byScenario.get(scenario.id)?.falsePositives ?? 0 }))
    .filter(({ count }) => count > 0)
    .sort((a, b) => b.count - a.count);
}
