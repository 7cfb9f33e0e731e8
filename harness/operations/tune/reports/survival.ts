/** The table of `flatline tune` without a trace: what each setting survives. It has no budget, and names no winner. */

import { PHONE_CHART_WIDTH_PX } from '../../../../reports/charts/theme.ts';
import {
  buildReportFileNames,
  buildTable,
  createTextBlock,
  defineNumberColumn,
  defineTextColumn,
  markAsDetails,
  type Report,
  type ReportBlock,
  type TableCell,
} from '../../../../reports/model.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import { formatHeartbeatRhythm } from '../../../base/model/exchange.ts';
import { formatDurationCoarse, formatDurationSpaced } from '../../../base/util/format-time.ts';
import { pluralize } from '../../../base/util/text.ts';
import { formatPercent } from '../../../base/util/units.ts';
import type { ComparedSetting, SettingsComparison } from '../../../judge/tuning/settings-result.ts';
import { buildLossChart } from './loss-chart.ts';
import { describeTrade, formatNumber, formatRateAtLoss } from './trade.ts';

/** `merit` is higher for the better setting, and undefined if the figure cannot be compared. */
type Row = readonly [
  head: string,
  cell: (setting: ComparedSetting) => string | undefined,
  merit?: (setting: ComparedSetting) => number | undefined,
];

const SETTINGS_PER_TABLE = 4;

export function buildSettingsComparisonReport(result: SettingsComparison): Report<SettingsComparison> {
  const { settings, flatline } = result;
  const warnings = settings.flatMap(({ name, warnings: own }) => own.map((text) => `${name}: ${text}`));
  const legend = settings.map((setting) => [setting.name, describeSetting(setting)] as const);
  const trade = settings.length > 1 ? describeTrade(settings[0]!, settings.at(-1)!) : undefined;
  const blocks: ReportBlock[] = [
    ...(trade?.rest === undefined ? [] : [createTextBlock(trade.rest)]),
    { kind: 'facts', facts: legend },
    ...buildSurvivalBlocks(result),
    ...warnings.map((text) => createTextBlock(text, 'warning')),
  ];
  return {
    title: trade?.headline ?? 'What this setting survives',
    subject: `${pluralize(result.nodes.toLocaleString('en'), 'node')}, calculated from the settings alone`,
    files: buildReportFileNames('tune'),
    facts: [['flatline', flatline]],
    sections: [{ blocks }],
    result,
  };
}

/** Builds the table, its chart, and what a reader must know about its figures. */
export function buildSurvivalBlocks(result: SettingsComparison): ReportBlock[] {
  const { settings, nodes, network } = result;
  const tables = [...Map.groupBy(settings, (_, i) => Math.floor(i / SETTINGS_PER_TABLE)).values()].map(
    (shown) =>
      buildTable<Row>(
        listRows(result).filter(([, cell]) => shown.some(cell)),
        [
          defineTextColumn(`for ${pluralize(nodes.toLocaleString('en'), 'node')}`, ([head]) => head),
          ...shown.map((setting) =>
            defineNumberColumn<Row>(setting.name, (row) => buildCell(row, setting, settings)),
          ),
        ],
      ),
  );
  const caveats = settings.flatMap((setting) =>
    listCaveats(setting).map((text) =>
      createTextBlock(`${settings.length > 1 ? setting.name : 'This setting'} ${text}`, 'warning'),
    ),
  );
  const link = network ? `a round trip of ${formatDurationSpaced(network.roundTrip)}` : 'no delay';
  const tcp = settings.some(({ outage, uncalculated }) => outage.stream && uncalculated !== 'retries')
    ? ' Over TCP, luckier timing can survive an outage of up to twice that length.'
    : '';
  const bursts = settings.some(({ falsePositives }) => falsePositives.length > 0)
    ? ' The rates assume independent losses. Bursts and pauses cause far more false positives.'
    : '';
  const chart: ReportBlock = {
    kind: 'chart',
    title: 'False positives against loss',
    caption: 'Lower is better. A dashed line is an upper bound. Rates below one in a century are left out.',
    spec: () => buildLossChart(settings),
    narrow: () => buildLossChart(settings, PHONE_CHART_WIDTH_PX),
  };
  return [
    ...(chart.spec() ? [chart] : []),
    ...tables,
    ...(settings.length > 1
      ? markAsDetails([createTextBlock('The best value of a row is bold.', 'aside')])
      : []),
    createTextBlock(
      `The figures assume one fault at a time, at the worst moment, on a link with ${link}.${tcp}${bursts}`,
      'aside',
    ),
    ...caveats,
  ];
}

/** Marks the best value of a row, unless all read the same. */
function buildCell(
  [, format, merit]: Row,
  setting: ComparedSetting,
  all: readonly ComparedSetting[],
): TableCell {
  const text = format(setting) ?? '–';
  const merits = all.map((other) => merit?.(other) ?? Number.NaN);
  const best = all[merits.indexOf(Math.max(...merits))];
  return {
    text,
    best: best !== undefined && text === format(best) && all.some((other) => format(other) !== text),
  };
}

function describeSetting(setting: ComparedSetting): string {
  const rhythm = formatHeartbeatRhythm([setting], formatDurationSpaced(setting.interval));
  const transport = setting.transport === 'stream' ? 'over TCP' : 'as a datagram';
  const description = `${setting.label}: ${[`a ${rhythm} ${transport}`, ...setting.assumes].join(', ')}`;
  return setting.scope === undefined ? description : `${description}. ${setting.scope}`;
}

function listRows({ losses, settings }: SettingsComparison): Row[] {
  const hasProbation = settings.some(({ recovery }) => recovery && recovery.heartbeats > 1);
  return [
    [
      'detection, mean',
      ({ detection }) => formatDurationSpaced(detection.mean),
      ({ detection }) => -detection.mean,
    ],
    [
      'detection, worst',
      ({ detection }) => formatDurationSpaced(detection.worst),
      ({ detection }) => -detection.worst,
    ],
    [
      'failover, mean',
      (setting) => formatFailover(setting, setting.meanFailover),
      ({ meanFailover, election }) =>
        election?.succeeds === 'never' ? undefined : meanFailover && -meanFailover,
    ],
    [
      'failover, worst',
      (setting) => formatFailover(setting, setting.failover),
      ({ failover, election }) =>
        election && election.succeeds !== 'always' ? undefined : failover && -failover,
    ],
    [
      'recovery, worst',
      ({ recovery }) => (hasProbation && recovery ? formatDurationSpaced(recovery.worst) : undefined),
      ({ recovery }) => recovery && -recovery.worst,
    ],
    [
      'tolerated pause',
      ({ pause, atMost }) => formatLowerBound(pause, atMost),
      ({ pause, atMost }) => (atMost ? undefined : pause),
    ],
    [
      'tolerated outage, datagrams',
      ({ outage, atMost }) => formatLowerBound(outage.oneshot, atMost),
      ({ outage, atMost }) => (atMost ? undefined : outage.oneshot),
    ],
    [
      'tolerated outage, TCP',
      ({ outage, atMost }) => formatLowerBound(outage.stream, atMost),
      ({ outage, atMost }) => (atMost ? undefined : outage.stream),
    ],
    ['tolerated downtime of the store', ({ refusal }) => formatTolerance(refusal), ({ refusal }) => refusal],
    [
      'tolerated round trip',
      ({ toleratedRoundTrip: time, atMost }) => (time === 'any' ? time : formatLowerBound(time, atMost)),
      ({ toleratedRoundTrip: time, atMost }) => (atMost ? undefined : time === 'any' ? Infinity : time),
    ],
    ['tolerated round trip, election', ({ election }) => formatTolerance(election?.toleratedRoundTrip)],
    ['tolerated losses in a row', formatLosses, ({ losses }) => losses],
    [
      'messages per second',
      ({ messagesPerSecond }) => formatNumber(messagesPerSecond, 3),
      ({ messagesPerSecond }) => -messagesPerSecond,
    ],
    ...losses.map(
      (loss, i): Row => [
        `false positives, ${formatPercent(loss)} loss`,
        ({ falsePositives }) => falsePositives[i] && formatRateAtLoss(falsePositives[i]),
        // An upper bound says nothing against another one.
        ({ falsePositives }) =>
          settings.every((other) => other.falsePositives[i]?.accuracy === 'at most')
            ? undefined
            : falsePositives[i] && -falsePositives[i].perDay,
      ],
    ),
  ];
}

export function formatTolerance(time: Ms | undefined): string | undefined {
  if (time === undefined) return undefined;
  return time < 1 ? 'none' : formatDurationCoarse(time, Math.floor);
}

function formatLowerBound(time: Ms | undefined, atMost: ComparedSetting['atMost']): string | undefined {
  return time !== undefined && atMost ? `≥ ${formatDurationCoarse(time, Math.floor)}` : formatTolerance(time);
}

/** If a vote can time out, a failover has no longest time. */
function formatFailover({ election }: ComparedSetting, time: Ms | undefined): string | undefined {
  if (time === undefined) return undefined;
  if (election?.succeeds === 'never') return 'never';
  return `${election?.succeeds === 'by chance' ? '≥ ' : ''}${formatDurationSpaced(time)}`;
}

function formatLosses({ losses, tie, nearTie }: ComparedSetting): string | undefined {
  if (losses === undefined) return undefined;
  if (tie) return `${losses} (borderline)`;
  return nearTie === undefined ? String(losses) : `${losses} (nearly borderline)`;
}

const WHY_UNCALCULATED = {
  'no margin':
    'learns its whole margin from the jitter of your network, so its settings guarantee nothing. Measure it with flatline run, or on a trace.',
  'never forgets':
    'can change for good after a loss, so it has no steady rate of false positives. The times are those before any loss.',
  'gets stricter':
    'shortens its timeout after a false positive, so they come in runs, and their rate is not calculated. Measure it with flatline run. The times are those before any.',
  'may be too far':
    'fails every probe at this round trip, so the speed of gossip decides whether it declares live nodes dead.',
  retries: 'retries a failed renewal, so false positives from loss are not calculated.',
  'too far': 'does not tolerate a round trip this long.',
};

/** Each text continues the name of the setting. */
function listCaveats(setting: ComparedSetting): string[] {
  const { adapts, uncalculated, breaksRule } = setting;
  return [
    ...(uncalculated === 'too far' ? [] : describeDeadline(setting)),
    ...describeGossip(setting),
    ...describeElection(setting),
    ...(uncalculated && uncalculated !== 'gossip' ? [WHY_UNCALCULATED[uncalculated]] : []),
    ...(adapts && !uncalculated
      ? ['adapts to the network. The times are those without jitter or loss.']
      : []),
    ...(breaksRule
      ? [
          `is too short for this round trip: its makers ask that ${breaksRule.setting} is at least ${formatDurationSpaced(breaksRule.least)}.`,
        ]
      : []),
  ];
}

function describeGossip({ atMost }: ComparedSetting): string[] {
  if (!atMost) return [];
  const format = (time: Ms): string => formatDurationCoarse(time, Math.ceil);
  return [
    `tolerates at least (≥) the faults that start no suspicion. It survives longer ones only if gossip refutes the suspicion in time: at most a pause of ${format(atMost.pause)}, an outage of ${format(atMost.outage)}, or a round trip of ${format(atMost.roundTrip)}. No timer bounds that, so it has no calculated rate either.`,
  ];
}

function describeElection({ election, meanFailover, detection }: ComparedSetting): string[] {
  if (election?.succeeds === 'never')
    return [
      'elects no successor at this round trip, because each candidate gives up before its votes arrive.',
    ];
  if (election?.succeeds === 'by chance')
    return [
      'may need many elections at this round trip, because a candidate can give up before its votes arrive.',
    ];
  return meanFailover !== undefined && meanFailover < detection.mean
    ? [
        'fails over sooner than one node detects a crash on average, because the first of two starts the election.',
      ]
    : [];
}

function describeDeadline({ expiresWithoutFault, tie, nearTie, losses = 0 }: ComparedSetting): string[] {
  if (expiresWithoutFault)
    return ['suspects live nodes without any fault: it can expire before the next heartbeat arrives.'];
  if (!tie && nearTie === undefined) return [];
  const lost = nearTie !== undefined && nearTie > 0 ? losses : losses + 1;
  const heartbeat = lost === 0 ? 'the next heartbeat' : `the heartbeat after ${pluralize(lost, 'lost one')}`;
  if (nearTie === undefined)
    return [
      `expires just as ${heartbeat} is due. Jitter decides which comes first. The table assumes that the timeout does.`,
    ];
  const time = formatDurationSpaced(Math.abs(nearTie));
  return [
    `expires only ${time} ${nearTie > 0 ? 'after' : 'before'} ${heartbeat} is due, so a little jitter changes the result.`,
  ];
}
