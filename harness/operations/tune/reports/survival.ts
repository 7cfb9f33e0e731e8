/** The table of `flatline tune` without a trace: what each setting survives. It has no budget, and names no winner. */
import { PHONE_CHART_WIDTH_PX } from '../../../../reports/charts/theme.ts';
import {
  buildReportFileNames,
  buildTable,
  createTextBlock,
  defineNumberColumn,
  defineTextColumn,
  type Report,
  type ReportBlock,
} from '../../../../reports/model.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import { formatHeartbeatRhythm } from '../../../base/model/exchange.ts';
import { formatDurationCoarse, formatDurationSpaced } from '../../../base/util/format-time.ts';
import { formatList, pluralize } from '../../../base/util/text.ts';
import { formatPercent } from '../../../base/util/units.ts';
import type {
  ComparedSetting,
  FalsePositivesAtLoss,
  SettingsComparison,
} from '../../../judge/tuning/settings-result.ts';
import { buildLossChart, MIN_SHOWN_PER_DAY } from './charts/loss.ts';

type Row = readonly [head: string, cell: (setting: ComparedSetting) => string | undefined];

const SETTINGS_PER_TABLE = 4;

export function buildSettingsComparisonReport(result: SettingsComparison): Report<SettingsComparison> {
  const { settings, flatline } = result;
  const warnings = settings.flatMap(({ name, warnings: own }) => own.map((text) => `${name}: ${text}`));
  const legend = settings.map((setting) => [setting.name, describeSetting(setting)] as const);
  const blocks: ReportBlock[] = [
    { kind: 'facts', facts: legend },
    ...buildSurvivalBlocks(result),
    ...warnings.map((text) => createTextBlock(text, 'warning')),
  ];
  return {
    title: `What ${settings.length > 1 ? 'each' : 'this'} setting survives`,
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
            defineNumberColumn<Row>(setting.name, ([, cell]) => cell(setting) ?? '–'),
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
    ? ' Over TCP, an outage of up to twice as long may pass.'
    : '';
  const bursts = settings.some(({ falsePositives }) => falsePositives.length > 0)
    ? ' Bursts and pauses cause far more false positives than this independent loss.'
    : '';
  return [
    ...tables,
    ...(settings.length > 1 ? [createTextBlock(describeTrade(settings[0]!, settings.at(-1)!))] : []),
    createTextBlock(
      `Each fault comes alone, at the worst moment, on a link with ${link}.${tcp}${bursts}`,
      'aside',
    ),
    ...caveats,
    {
      kind: 'chart',
      title: 'False positives against loss',
      caption: 'Lower is better. Rates below one in a century are left out.',
      spec: () => buildLossChart(settings),
      narrow: () => buildLossChart(settings, PHONE_CHART_WIDTH_PX),
    },
  ];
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
    ['detection, mean', ({ detection }) => formatDurationSpaced(detection.mean)],
    ['detection, worst', ({ detection }) => formatDurationSpaced(detection.worst)],
    ['failover, mean', (setting) => formatFailover(setting, setting.meanFailover)],
    ['failover, worst', (setting) => formatFailover(setting, setting.failover)],
    [
      'recovery, worst',
      ({ recovery }) => (hasProbation && recovery ? formatDurationSpaced(recovery.worst) : undefined),
    ],
    ['tolerated pause', ({ pause, atMost }) => formatLowerBound(pause, atMost)],
    ['tolerated outage, datagrams', ({ outage, atMost }) => formatLowerBound(outage.oneshot, atMost)],
    ['tolerated outage, TCP', ({ outage, atMost }) => formatLowerBound(outage.stream, atMost)],
    ['tolerated downtime of the store', ({ refusal }) => formatTolerance(refusal)],
    [
      'tolerated round trip',
      ({ toleratedRoundTrip: time, atMost }) => (time === 'any' ? time : formatLowerBound(time, atMost)),
    ],
    ['tolerated round trip, election', ({ election }) => formatTolerance(election?.toleratedRoundTrip)],
    ['tolerated losses in a row', formatLosses],
    ['messages per second', ({ messagesPerSecond }) => formatNumber(messagesPerSecond, 3)],
    ...losses.map(
      (loss, i): Row => [
        `false positives, ${formatPercent(loss)} loss`,
        ({ falsePositives }) => falsePositives[i] && formatRate(falsePositives[i]),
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
  if (tie) return `${losses} (tie)`;
  return nearTie === undefined ? String(losses) : `${losses} (near tie)`;
}

function formatNumber(value: number, digits = 2): string {
  return value.toLocaleString('en', { maximumSignificantDigits: digits });
}

function formatRate({ perDay, accuracy }: FalsePositivesAtLoss): string {
  if (perDay < MIN_SHOWN_PER_DAY) return '< 0.01/year';
  const prefix = { exact: '', 'at most': '≤ ', about: '≈ ' }[accuracy];
  return perDay >= 1 ? `${prefix}${formatNumber(perDay)}/day` : `${prefix}${formatNumber(365 * perDay)}/year`;
}

/** Says what a setting gains and gives up against an earlier one. */
function describeTrade(old: ComparedSetting, next: ComparedSetting): string {
  const gains: string[] = [];
  const costs: string[] = [];
  const compare = (
    getMerit: (setting: ComparedSetting) => number | undefined,
    describe: (size: number, isGain: boolean) => string,
  ): void => {
    const before = getMerit(old);
    const after = getMerit(next);
    if (before === undefined || after === undefined) return;
    const size = Math.abs(after - before);
    if (size > 0.001 * Math.abs(before))
      (after > before ? gains : costs).push(describe(size, after > before));
  };
  compare(
    ({ expiresWithoutFault }) => Number(!expiresWithoutFault),
    (_, isGain) => `${isGain ? 'no longer ' : ''}suspects live nodes without a fault`,
  );
  // A lower bound does not tell which pause is longer.
  compare(
    ({ pause, atMost }) => (old.atMost || next.atMost ? old.atMost && atMost?.pause : pause),
    (size, isGain) =>
      `${next.atMost ? 'may tolerate' : 'tolerates'} ${formatDurationSpaced(size)} ${isGain ? 'more' : 'less'} of a pause`,
  );
  compare(
    ({ losses }) => losses,
    (size, isGain) => `survives ${pluralize(size, `${isGain ? 'more' : 'fewer'} lost heartbeat`)}`,
  );
  compare(
    ({ detection }) => -Number(detection.mean.toPrecision(3)),
    (size, isGain) =>
      `detects a crash ${formatDurationSpaced(size)} ${isGain ? 'sooner' : 'later'} on average`,
  );
  if ([old, next].some(({ recovery }) => recovery && recovery.heartbeats > 1))
    compare(
      ({ recovery }) => recovery && -recovery.worst,
      (size, isGain) => `restores trust ${formatDurationSpaced(size)} ${isGain ? 'sooner' : 'later'}`,
    );
  compare(
    ({ messagesPerSecond }) => -messagesPerSecond,
    () => `sends ${formatNumber(next.messagesPerSecond / old.messagesPerSecond)} times the messages`,
  );
  const clauses = [gains, costs].filter((list) => list.length > 0).map((list) => formatList(list));
  return `Going from ${old.name} to ${next.name} ${clauses.join(', but ') || 'changes neither detection nor the tolerated pause'}.`;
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
    return [`expires just as ${heartbeat} is due. Jitter decides; the table counts that as too late.`];
  const time = formatDurationSpaced(Math.abs(nearTie));
  return [
    `expires only ${time} ${nearTie > 0 ? 'after' : 'before'} ${heartbeat} is due, so a little jitter changes the result.`,
  ];
}
