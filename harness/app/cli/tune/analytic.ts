/**
 * `flatline tune --analytic`: calculates a heartbeat interval and a timeout from requirements, with the
 * method of Chen et al. It needs no trace.
 */
import { InvalidArgumentError } from '@commander-js/extra-typings';
import type { Ms } from '../../../base/model/cluster.ts';
import { parseDistribution } from '../../../base/stats/distributions.ts';
import { EXIT_CODES, type ExitCode, FlatlineError, getErrorMessage } from '../../../base/util/errors.ts';
import { escapeForTerminal } from '../../../base/util/escape.ts';
import { formatDuration, formatDurationExact, formatDurationSpaced } from '../../../base/util/format-time.ts';
import {
  formatPercent,
  formatPercentWithNines,
  formatThreeDigits,
  parsePercent,
} from '../../../base/util/units.ts';
import {
  type AnalyticNetworkModel,
  type AnalyticTuneResult,
  type ChenRecommendation,
  type NamedDelayDistribution,
  tuneAnalytically,
} from '../../../operations/tune/judge/chen.ts';

export function parseLossFlag(text: string): number {
  const ratio = parsePercent(text);
  if (ratio !== undefined && ratio < 1) return ratio;
  throw new InvalidArgumentError('It must be a percentage below 100%, such as 1%.');
}

export function parseDistributionFlag(text: string) {
  try {
    return { ...parseDistribution(text), text };
  } catch (error) {
    throw new InvalidArgumentError(getErrorMessage(error));
  }
}

/**
 * Returns the options, or throws if `--detection`, `--recurrence`, `--duration` or `--loss` is missing. The
 * method of Chen et al. needs all four.
 */
export function requireAnalyticFlags<
  T extends { detection?: number; recurrence?: number; duration?: number; loss?: number },
>(options: T) {
  const requireFlag = (name: 'detection' | 'recurrence' | 'duration' | 'loss'): number => {
    const value = options[name];
    if (value !== undefined) return value;
    throw new FlatlineError('missing-value', `--analytic needs --${name}`, {
      where: `flag --${name}`,
      fix: 'see `flatline tune --help`',
    });
  };
  return {
    ...options,
    detection: requireFlag('detection'),
    recurrence: requireFlag('recurrence'),
    duration: requireFlag('duration'),
    loss: requireFlag('loss'),
  };
}

export interface AnalyticTuneOptions {
  readonly detection: Ms;
  readonly recurrence: Ms;
  readonly duration: Ms;
  readonly interval?: Ms | undefined;
  /** The fraction of heartbeats that are lost, from 0 to 1. */
  readonly loss: number;
  /** The distribution of network delays. The alternative is to set both `delayMean` and `delaySd`. */
  readonly law?: NamedDelayDistribution | undefined;
  readonly delayMean?: Ms | undefined;
  readonly delaySd?: Ms | undefined;
  readonly json?: boolean | undefined;
}

/**
 * Prints the heartbeat interval and timeout that the method of Chen et al. calculates. Returns the exit code,
 * which is `failed` if no configuration meets the requirements.
 * @param print Prints the result on standard output.
 * @param save Receives the result as data.
 */
export async function printAnalyticConfiguration(
  options: AnalyticTuneOptions,
  print: (text: string) => void,
  save?: (analysis: AnalyticTuneResult) => void,
): Promise<ExitCode> {
  const { detection, recurrence, duration, interval, json } = options;
  const analysis = tuneAnalytically(
    { detection, recurrence, duration, ...(interval !== undefined && { interval }) },
    buildDelayModel(options),
  );
  const text = json ? JSON.stringify(analysis) : formatAnalysis(analysis).join('\n');
  print(json ? text : escapeForTerminal(text));
  save?.(analysis);
  return analysis.found ? EXIT_CODES.ok : EXIT_CODES.failed;
}

function buildDelayModel({ loss, law, delayMean, delaySd }: AnalyticTuneOptions): AnalyticNetworkModel {
  if (law && delayMean === undefined && delaySd === undefined) return { loss, delays: law };
  if (!law && delayMean !== undefined && delaySd !== undefined) {
    return { loss, mean: delayMean, variance: delaySd ** 2 };
  }
  throw new FlatlineError(
    law ? 'conflicting-options' : 'missing-value',
    law
      ? '--law already sets the mean and standard deviation of delays'
      : '--analytic needs the network delay',
    {
      where: 'flags --law, --delay-mean, --delay-sd',
      fix: 'use --law exponential:mean=20ms, or both --delay-mean and --delay-sd',
    },
  );
}

function formatAnalysis({ required, network, found, impossible }: AnalyticTuneResult): string[] {
  const { law, mean, variance, loss } = network;
  const delays =
    law ?? `mean ${formatDurationExact(mean)}, standard deviation ${formatDuration(Math.sqrt(variance))}`;
  const { detection, recurrence, duration } = required;
  return [
    `Required   detection within ${formatDurationSpaced(detection)}; on average, at most one false positive per ${formatDurationSpaced(recurrence)}, lasting at most ${formatDurationSpaced(duration)}`,
    `Network    ${formatPercent(loss)} heartbeat loss; delay: ${delays}`,
    '',
    ...(found
      ? formatChenConfiguration(found, law === undefined)
      : [`No configuration meets these requirements: ${impossible}.`]),
  ];
}

function formatChenConfiguration(
  { interval, delta, alpha, messagesPerHour, detectors, quality }: ChenRecommendation,
  isDistributionUnknown: boolean,
): string[] {
  const { synchronized, unsynchronized } = detectors;
  const width = Math.max(synchronized.length, unsynchronized?.length ?? 0);
  const rows = quality.map(({ given, kept, recurrence, duration, accuracy, detectionMean }) => [
    given,
    ...(accuracy > 0
      ? [formatDurationSpaced(recurrence), formatDurationSpaced(duration)]
      : ['always suspected', '–']),
    formatPercentWithNines(accuracy),
    detectionMean === undefined ? '–' : formatDurationSpaced(detectionMean),
    kept ? 'yes' : 'no',
  ]);
  const head = [
    isDistributionUnknown ? 'worst case' : '',
    'false positive every',
    'duration',
    'accuracy',
    'mean detection',
    'requirements met',
  ];
  return [
    `Send a heartbeat every ${formatDurationExact(interval)} (${formatThreeDigits(messagesPerHour)} per peer per hour).`,
    `  ${synchronized.padEnd(width)}  with synchronized clocks: suspect ${formatDurationExact(delta)} after the next heartbeat is due`,
    unsynchronized === null
      ? '  Clocks must be synchronized: otherwise, the mean delay is too long to meet the required detection time.'
      : `  ${unsynchronized.padEnd(width)}  with unsynchronized clocks: suspect ${formatDurationExact(alpha!)} after the next heartbeat is expected`,
    '',
    ...alignColumns([head, ...rows]),
    '',
    'This assumes that each heartbeat is lost or delayed independently of the others. Loss bursts and TCP retransmissions cause more false positives, so verify the result on a trace of your network.',
  ];
}

function alignColumns(rows: readonly (readonly string[])[]): string[] {
  const widths = rows[0]!.map((_, i) => Math.max(...rows.map((row) => row[i]!.length)));
  return rows.map(
    (row) =>
      `  ${row.map((cell, i) => (i === 0 ? cell.padEnd(widths[i]!) : cell.padStart(widths[i]!))).join('  ')}`,
  );
}
