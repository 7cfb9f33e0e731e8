/**
 * The parts that `flatline tune --network` adds to a report: the round-trip time between regions, and the
 * system's rule for the minimum timeout.
 */

import {
  type ColumnDefinition,
  createTextBlock,
  defineTextColumn,
  type ReportBlock,
} from '../../../../reports/model.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import { formatDurationSpaced } from '../../../base/util/format-time.ts';
import type { System } from '../../../catalogue/systems/model/define.ts';
import type { SettingsAnalysisOption, SettingsAnalysisResult } from '../../../judge/tuning/result.ts';
import { MEDIAN_ROUND_TRIP_CAVEAT } from '../../../trace/generate/regions/regions.ts';
import { formatSystemSettingValue } from './options.ts';

type Network = NonNullable<SettingsAnalysisResult['network']>;

/**
 * Returns the opening sentence of the report, which says whether the settings suit the round-trip time
 * between the regions. Returns undefined if the system has no rule about round trips, and its response
 * timeout is not too short.
 */
export function formatRegionVerdict(
  { network, today, settings }: SettingsAnalysisResult,
  system: System,
): string | undefined {
  if (!network) return undefined;
  const { rule, roundTrip } = network;
  const { toleratedRoundTrip: limit = 'any', uncalculated, atMost } = settings[0] ?? {};
  if (limit !== 'any' && (uncalculated === 'too far' || uncalculated === 'may be too far')) {
    const verb = uncalculated === 'too far' ? 'are' : 'may be';
    const tolerated = [limit, atMost?.roundTrip ?? []].flat().map(formatDurationSpaced).join(' to ');
    return `The nodes ${verb} too far apart: the tolerated round trip is ${tolerated}, but one takes ${formatDurationSpaced(roundTrip)}.`;
  }
  if (!rule) return undefined;
  const distance = network.pairs ? 'these regions' : 'this round trip';
  const current = formatSystemSettingValue(system, rule.setting, today[rule.setting]!);
  const minimum = formatSystemSettingValue(system, rule.setting, rule.least);
  return rule.kept
    ? `${rule.setting} ${current} is long enough for ${distance} (minimum: ${minimum}).`
    : `${rule.setting} ${current} is too short for ${distance} (minimum: ${minimum}).`;
}

/** Describes the longest round trip between the regions, and what it requires of the system's settings. */
export function buildRegionLatencyBlocks(result: SettingsAnalysisResult, system: System): ReportBlock[] {
  const { network } = result;
  if (!network) return [];
  const { pairs, roundTrip, rule } = network;
  const between = `between ${pairs?.[0]?.between.join(' and ')}`;
  const which = pairs && pairs.length > 1 ? `The longest round trip, ${between},` : `A round trip ${between}`;
  const sentences = [
    ...(pairs ? [`${which} takes ${formatDurationSpaced(roundTrip)}.`] : []),
    ...describeRoundTripRule(result, network, system),
  ];
  return [
    ...(sentences.length > 0
      ? [createTextBlock(sentences.join(' '), rule && (rule.kept ? 'pass' : 'fail'))]
      : []),
    ...(network.pairs
      ? [createTextBlock(`${MEDIAN_ROUND_TRIP_CAVEAT} Source: ${network.source}.`, 'aside')]
      : []),
    ...buildIntervalNote(result, network, system),
  ];
}

function describeRoundTripRule(
  { options, today }: SettingsAnalysisResult,
  { rule }: Network,
  system: System,
): string[] {
  if (!rule) return [];
  const { setting, least, kept } = rule;
  const { source, atLeast } = system.roundTrips!;
  const requirement = `According to ${source}, ${setting} must be at least ${atLeast} round trips.`;
  if (kept) return [requirement];
  const sufficient = options.find(({ values }) => values[setting]! >= least);
  if (sufficient)
    return [
      requirement,
      `Use ${formatSystemSettingValue(system, setting, sufficient.values[setting]!)} or more.`,
    ];
  const problem =
    system.problem?.({ ...today, [setting]: least }) ??
    'no value that long is compatible with your other settings';
  return [requirement, `However, ${problem}, so place the nodes closer together.`];
}

/**
 * Warns if the heartbeat interval is shorter than the system recommends for the round-trip time. A longer
 * interval is harmless as long as the system accepts it.
 */
function buildIntervalNote(
  { today }: SettingsAnalysisResult,
  { roundTrip }: Network,
  system: System,
): ReportBlock[] {
  const { interval } = system.roundTrips ?? {};
  if (!interval || today[interval.name]! >= interval.from * roundTrip) return [];
  const { name } = interval;
  const from = Math.ceil(interval.from * roundTrip);
  const to = Math.floor(interval.to * roundTrip);
  const formatValue = (ms: Ms): string => formatSystemSettingValue(system, name, ms);
  return [
    createTextBlock(
      `${name} should be close to the round-trip time: ${formatValue(from)} to ${formatValue(to)}. The current value, ${formatValue(today[name]!)}, sends more heartbeats than needed.`,
    ),
  ];
}

/**
 * Builds a table column that marks timeouts shorter than the number of round trips that the system requires.
 * The column is present only if the current value is too short, because the listed alternatives never are.
 */
export function buildRoundTripRuleColumn(
  network: Network | undefined,
  system: System,
): ColumnDefinition<SettingsAnalysisOption>[] {
  const { rule } = network ?? {};
  if (!rule || rule.kept) return [];
  return [
    defineTextColumn<SettingsAnalysisOption>(`${system.roundTrips!.atLeast} round trips`, ({ values }) =>
      values[rule.setting]! < rule.least ? { text: 'too short', verdict: 'fail' } : 'enough',
    ),
  ];
}
