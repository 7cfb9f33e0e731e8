/** Finds the warnings of a run: reasons to treat its results with caution. */

import type { Ms } from '../../../base/model/cluster.ts';
import type { ResultWarning } from '../../../base/result.ts';
import { sum, sumBy } from '../../../base/stats/arrays.ts';
import {
  estimateRateFromBlocks,
  MIN_BLOCKS_FOR_CI,
  MIN_BLOCKS_FOR_RELIABLE_CI,
} from '../../../base/stats/rates.ts';
import { formatDuration, formatDurationSpaced } from '../../../base/util/format-time.ts';
import { pluralize } from '../../../base/util/text.ts';
import { formatPercent } from '../../../base/util/units.ts';
import type { StrayDatagrams, TrialEnd } from '../../../trace/trace.ts';
import { MAX_SYSTEM_CRASH_TIME_UNCERTAINTY_MS } from '../../../trace/trial.ts';
import { MIN_BLOCK_INTERVALS } from '../aggregation/blocks.ts';
import type { Evidence } from '../aggregation/evidence.ts';
import { computeLaggingFraction, type ScenarioOverhead } from '../overhead/overhead.ts';
import { CLIFF_TIMEOUT_SHIFT_FRACTION, type FalsePositiveCliff } from '../totals/false-positive-cliff.ts';
import type { LiveReplayDisagreement } from '../trial/disagreement.ts';
import { MAX_CRASH_UNCERTAINTY_FRACTION } from '../trial/observation.ts';
import type { TimeoutDeviationAfterWarmup } from '../trial/settling.ts';

/** The IDs of the warnings that mean that the host was too busy for accurate timing. */
export const BUSY_HOST_WARNING_IDS: readonly string[] = [
  'late-suspicions',
  'lagging',
  'late-crashes',
  'discarded-crashes',
];

interface ScoredRun {
  readonly interval: Ms;
  readonly trialCount: number;
  readonly testsConnections: boolean;
  /** Whether the scenario expects a peer to be trusted at some time. */
  readonly expectsTrust: boolean;
  /** One reason for each trial that completed only when it was repeated. */
  readonly repeatReasons?: readonly string[];
  readonly simulationWarnings?: readonly string[];
  readonly strayDatagrams?: readonly StrayDatagrams[];
  /**
   * The longest time for which one fault affected the same links, node or host. Crashes, and faults that fill
   * a whole phase, are ignored.
   */
  readonly longestFault: Ms;
  readonly overhead: ScenarioOverhead;
  readonly detectorFailures: TrialEnd['detectorFailures'];
  /** The evidence of each candidate, by label. */
  readonly evidence: ReadonlyMap<string, Evidence>;
  /** The labels of the candidates whose detector is not built in. */
  readonly customLabels: readonly string[];
  readonly disagreements: readonly (LiveReplayDisagreement & { readonly label: string })[];
  readonly unsettled: readonly TimeoutDeviationAfterWarmup[];
  readonly cliffs: readonly FalsePositiveCliff[];
}

export function findWarnings(run: ScoredRun): ResultWarning[] {
  return [
    warnRepeatedTrials,
    warnInexactSimulation,
    warnStrayDatagrams,
    warnLateSuspicions,
    warnLaggingObservers,
    warnLateCrashes,
    warnDiscardedCrashes,
    warnReplayDisagreement,
    warnFailedDetectors,
    warnNeverTrusted,
    warnUntestedReadmission,
    warnFewBlocks,
    warnShortWarmup,
    warnCliffs,
  ].flatMap((find) => find(run) ?? []);
}

function warnRepeatedTrials({ repeatReasons = [] }: ScoredRun): ResultWarning | undefined {
  if (repeatReasons.length === 0) return undefined;
  return {
    id: 'repeated-trials',
    message: `${pluralize(repeatReasons.length, 'trial')} had to be repeated, because ${repeatReasons[0]}`,
    advice: 'only the last attempt is scored',
  };
}

/** Many nodes often do the same, so only the first few warnings are quoted. */
const MAX_SIMULATION_WARNINGS = 3;

function warnInexactSimulation({ simulationWarnings = [] }: ScoredRun): ResultWarning | undefined {
  if (simulationWarnings.length === 0) return undefined;
  const quoted = simulationWarnings.slice(0, MAX_SIMULATION_WARNINGS).join('; ');
  const omitted = simulationWarnings.length - MAX_SIMULATION_WARNINGS;
  return {
    id: 'inexact-simulation',
    message: omitted > 0 ? `${quoted}; and ${omitted} more` : quoted,
    advice: 'confirm the result with a live run',
  };
}

function warnStrayDatagrams({ strayDatagrams = [] }: ScoredRun): ResultWarning | undefined {
  const [first] = strayDatagrams;
  if (!first) return undefined;
  const total = sumBy(strayDatagrams, ({ count }) => count);
  return {
    id: 'stray-datagrams',
    message: `${pluralize(total, 'datagram')} reached no socket, because the port was never bound, such as UDP port ${first.port} of ${first.node}`,
    advice: 'check that the nodes send to the ports that their peers bind',
  };
}

function warnLateSuspicions({ overhead, interval }: ScoredRun): ResultWarning | undefined {
  const p99 = overhead.lateness.at(0.99).value;
  if (p99 === null || p99 <= interval / 10) return undefined;
  return {
    id: 'late-suspicions',
    message: `1% of suspicions were at least ${formatDurationSpaced(p99)} late (over 10% of the heartbeat interval)`,
    advice:
      'detection times include this host’s delays, so use --jobs 1, fewer nodes or detectors, or a longer interval',
  };
}

function warnLaggingObservers({ overhead }: ScoredRun): ResultWarning | undefined {
  const fraction = computeLaggingFraction(overhead);
  if (fraction <= 0.01) return undefined;
  return {
    id: 'lagging',
    message: `observers lagged by over 10% of the heartbeat interval for ${formatPercent(fraction)} of the time`,
    advice:
      'a busy host may have caused false positives, so run flatline doctor and use --jobs 1 on an idle host',
  };
}

function warnLateCrashes({ overhead, interval }: ScoredRun): ResultWarning | undefined {
  const p90 = overhead.crashLateness.at(0.9).value;
  if (p90 === null || p90 <= interval / 10) return undefined;
  return {
    id: 'late-crashes',
    message: `10% of crashes were injected at least ${formatDurationSpaced(p90)} late (over 10% of the heartbeat interval)`,
    advice: 'crashes are spread less evenly between heartbeats than planned, so use --jobs 1 on an idle host',
  };
}

/**
 * Warns about crashes that were not scored because their time is uncertain. All detectors share the same
 * trials, so only the first detector is examined. Each real system has its own trials, and gets its own
 * warning.
 */
function warnDiscardedCrashes({ evidence }: ScoredRun): ResultWarning[] {
  const affected = [...evidence].filter(([, { cluster }], i) => i === 0 || cluster?.failovers.length);
  return affected.flatMap(([label, { crashes, cluster, discarded: totalDiscarded }]): ResultWarning[] => {
    // `warnEarlyFaults` already reports the crashes that hit while another node was starting.
    const discarded = totalDiscarded - (cluster?.failovers ?? []).filter(({ early }) => early).length;
    if (discarded <= 0) return [];
    const isRealSystem = (cluster?.failovers.length ?? 0) > 0;
    const whose = isRealSystem ? ` of ${label}` : '';
    const precision = isRealSystem
      ? formatDurationSpaced(MAX_SYSTEM_CRASH_TIME_UNCERTAINTY_MS)
      : `${formatPercent(MAX_CRASH_UNCERTAINTY_FRACTION)} of the heartbeat interval`;
    const consequence = crashes.count === 0 ? ', so detection time was not measured' : '';
    return [
      {
        id: 'discarded-crashes',
        message: `${discarded} of ${discarded + crashes.count} crashes${whose} were discarded because their time is uncertain by more than ${precision}${consequence}`,
        advice: isRealSystem
          ? 'the host was too busy to crash nodes on time, so use --jobs 1 or add trials'
          : 'the host was too busy to crash nodes on time, so use --jobs 1 or a longer interval',
        ...(isRealSystem && { candidate: label }),
      },
    ];
  });
}

function warnReplayDisagreement({ disagreements }: ScoredRun): ResultWarning | undefined {
  const live = sum(disagreements.map(({ liveOnly }) => liveOnly));
  const replayed = sum(disagreements.map(({ replayedOnly }) => replayedOnly));
  if (live + replayed === 0) return undefined;
  const labels = disagreements
    .filter(({ liveOnly, replayedOnly }) => liveOnly + replayedOnly > 0)
    .map(({ label }) => label);
  return {
    id: 'disagreement',
    message: `the live run and its replay differ for ${labels.join(', ')}: ${live} state changes occurred only live, and ${replayed} only in the replay`,
    advice: 'detectors must not read a clock or use randomness (if yours does neither, please report a bug)',
  };
}

function warnFailedDetectors({ detectorFailures }: ScoredRun): ResultWarning[] {
  const first = new Map(detectorFailures.map((failure) => [failure.candidate, failure]));
  return [...first.values()].map(({ candidate, node, peer, message }) => ({
    id: 'failed-detector',
    message: `detector ${candidate} threw an error on ${node} while monitoring ${peer}: ${message}`,
    advice: 'the detector has no results, so fix it and run again',
  }));
}

/**
 * A detector that suspects live peers for more than this fraction of the observed time gets the
 * `never-trusted` warning. The fraction is a judgement call.
 */
const MAX_SUSPECTED_FRACTION = 0.99;

/**
 * Warns about detectors that suspect live peers nearly all the time. Such a detector looks good, with few
 * false positives and a detection time of 0.
 */
function warnNeverTrusted({ evidence, customLabels }: ScoredRun): ResultWarning | undefined {
  const never = [...evidence].flatMap(([label, { observedTime, suspected }]) =>
    observedTime > 0 && suspected > MAX_SUSPECTED_FRACTION * observedTime ? [label] : [],
  );
  if (never.length === 0) return undefined;
  const advice = 'hardly any heartbeat arrives, or the timeout is shorter than the gaps between them';
  return {
    id: 'never-trusted',
    message: `${never.join(', ')} suspected live peers nearly all the time, so detection times are meaningless`,
    advice: never.some((label) => customLabels.includes(label))
      ? `${advice}; to rule out a bug, run flatline detectors check`
      : advice,
  };
}

/**
 * Warns if a subject never trusted a recovered peer again, but the trial was too short for the allowance to
 * end. The run then cannot tell whether the subject is merely slow, or never trusts such peers.
 */
function warnUntestedReadmission({ evidence, testsConnections, expectsTrust }: ScoredRun): ResultWarning[] {
  // The scenario has its own deadline for reconnecting, and a check reports a miss.
  if (testsConnections && expectsTrust) return [];
  return [...evidence].flatMap(([label, { readmissions, persistent }]): ResultWarning[] => {
    const untested = Object.entries(readmissions).find(
      ([, { expected, seen }]) => expected > 0 && seen === 0,
    );
    if (!untested || persistent.count > 0) return [];
    const [kind, { expected }] = untested;
    const text = testsConnections
      ? {
          message: `${label} was still disconnected when the next fault started or the trial ended`,
          advice: 'this scenario leaves too little time to test reconnecting; run the scenario reconnect',
        }
      : {
          message: `${label} did not trust any of ${expected} peers again after a ${kind}, so this run cannot tell whether it ever readmits peers`,
          advice: 'wait longer than the allowance after each fault (a system must also log `trust` lines)',
        };
    return [{ id: 'untested-readmission', ...text, candidate: label }];
  });
}

/**
 * Warns if the CIs of clustered false-positive rates rest on few time blocks. Below `MIN_BLOCKS_FOR_CI`,
 * rates have no CI, so no warning is needed.
 */
function warnFewBlocks({
  longestFault,
  interval,
  evidence,
  trialCount,
}: ScoredRun): ResultWarning | undefined {
  if (longestFault <= MIN_BLOCK_INTERVALS * interval) return undefined;
  const allEvidence = [...evidence.values()];
  const rates = allEvidence.map(({ stretches }) => estimateRateFromBlocks(stretches));
  const blocks = allEvidence[0]?.blocks ?? 0;
  const clustered = rates.some(({ method }) => method === 'clustered');
  if (!clustered || blocks < MIN_BLOCKS_FOR_CI || blocks >= MIN_BLOCKS_FOR_RELIABLE_CI) return undefined;
  return {
    id: 'few-blocks',
    message: `the CIs of false-positive rates are approximate: faults last up to ${formatDurationSpaced(longestFault)}, so this run has only ${blocks} independent time blocks (${MIN_BLOCKS_FOR_RELIABLE_CI} needed)`,
    advice: `run more trials: --trials ${Math.ceil((trialCount * MIN_BLOCKS_FOR_RELIABLE_CI) / blocks)}`,
  };
}

function warnShortWarmup({ unsettled }: ScoredRun): ResultWarning | undefined {
  const [worst, ...others] = unsettled.toSorted((a, b) => b.distance - a.distance);
  if (!worst) return undefined;
  const more = others.length > 0 ? ` (as for ${pluralize(others.length, 'more configuration')})` : '';
  const { label, distance, sufficient } = worst;
  return {
    id: 'short-warmup',
    message: `${label} is still ${Math.round(100 * distance)}% from its settled timeout${more}`,
    advice: sufficient
      ? `set \`warmup\` to ${formatDuration(sufficient.time)} (${sufficient.heartbeats.toLocaleString('en')} heartbeats)`
      : 'no warm-up of a practical length settles it',
  };
}

function warnCliffs({ cliffs }: ScoredRun): ResultWarning[] {
  return cliffs.map(({ label, falsePositives, moved }) => ({
    id: 'cliff',
    message: `a ${formatPercent(CLIFF_TIMEOUT_SHIFT_FRACTION)} ${moved.deadlines === 'later' ? 'longer' : 'shorter'} timeout would give ${label} ${moved.falsePositives} false positives instead of ${falsePositives}`,
    advice:
      moved.deadlines === 'later'
        ? 'it expires just as a heartbeat is due, so lengthen it'
        : 'avoid this cliff',
    candidate: label,
    cliffSide: moved.deadlines === 'later' ? 'top' : 'foot',
  }));
}

/** A warning that names an open suspicion replaces the one that only says that no peer was trusted again. */
export function addOpenSuspicions(
  warnings: readonly ResultWarning[],
  open: readonly ResultWarning[],
): ResultWarning[] {
  const isReplaced = ({ id, candidate }: ResultWarning): boolean =>
    id === 'untested-readmission' && open.some((warning) => warning.candidate === candidate);
  return [...warnings.filter((warning) => !isReplaced(warning)), ...open];
}
