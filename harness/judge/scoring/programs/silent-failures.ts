/**
 * Times the configurations of a connection system by *silent failures*: partitions that must be detected, and
 * crashes that leave their sockets open. A closed socket is seen at once, whatever the heartbeat, so it cannot
 * rank them. Summaries count silent failures as crashes, and thereby share their ranking with detectors.
 */
import type { PerTrialValues, Row } from '../../../base/result/row.ts';
import type { ScenarioResult } from '../../../base/result.ts';
import { sum } from '../../../base/stats/arrays.ts';
import { mergeDetectionTimes } from '../../../base/stats/survival.ts';
import { computeDetectionFigures, type SilentFailures } from '../totals/partition-detection.ts';

/** Returns a row whose figures, detection times and per-trial values describe its silent failures. */
export function timeBySilentFailures(row: Row, scenario: ScenarioResult): Row {
  const crashes = findSilentCrashes(row);
  const partitions = findSilentPartitions(row, scenario);
  const failures = [crashes, partitions].filter((kind) => kind !== undefined);
  const times = mergeDetectionTimes(failures.map((kind) => kind.times));
  const { trials: _trials, ...rest } = row;
  const { cluster: _cluster, ...figures } = row.figures;
  const { interval } = row.params;
  const crashTrials = crashes ? row.trials : row.trials && replaceCrashes(row.trials, []);
  const trials = partitions ? listPartitionTrials(row) : crashTrials;
  return {
    ...rest,
    ...(trials && { trials }),
    ...(typeof interval === 'number' && { interval }),
    detectionTimes: times,
    figures: { ...figures, ...computeDetectionFigures(failures, times) },
  };
}

/** A row does not store its detection times by kind of crash, so one crash that closes sockets excludes all. */
function findSilentCrashes({ failovers = [], detectionTimes, figures }: Row): SilentFailures | undefined {
  const kinds = new Set(failovers.map(({ kind }) => kind));
  if (!detectionTimes || !kinds.has('silent') || kinds.has('killed')) return undefined;
  return { times: detectionTimes, crashes: figures.crashes, unnoticed: figures.unnoticed };
}

function findSilentPartitions(
  { partitionTimes: times, partitionsByTrial, metrics }: Row,
  { faults = [] }: ScenarioResult,
): SilentFailures | undefined {
  // A refusal closes the sockets, and a browser tells its page that it is offline.
  const isAnnounced = faults.some((spec) => spec.fault === 'offline' || spec['kind'] === 'refuse');
  if (!times || isAnnounced) return undefined;
  if (partitionsByTrial) {
    const partitions = partitionsByTrial.flat();
    return {
      times,
      crashes: partitions.length,
      unnoticed: partitions.filter((time) => time === null).length,
    };
  }
  // Without the times of each trial, only the number of watchers that missed a partition is known.
  const crashes = metrics['unreachable_time_p50']?.n ?? 0;
  return { times, crashes, unnoticed: Math.min(crashes, sum(times.censored.counts)) };
}

/** Returns undefined if the times of each trial were not measured. The row is then ranked by its means alone. */
function listPartitionTrials({ trials, partitionsByTrial }: Row): PerTrialValues | undefined {
  return trials && partitionsByTrial && replaceCrashes(trials, partitionsByTrial);
}

function replaceCrashes(
  trials: PerTrialValues,
  partitions: Required<Row>['partitionsByTrial'],
): PerTrialValues {
  return {
    ...trials,
    detection: partitions.map((times) => times.map((time) => time ?? 0)),
    outcomes: partitions.map((times) => times.map((time) => (time === null ? 'c' : 'd')).join('')),
    observed: {
      observedTime: [],
      ...trials.observed,
      crashes: partitions.map((times) => times.map((_, i) => `partition ${i}`)),
    },
  };
}
