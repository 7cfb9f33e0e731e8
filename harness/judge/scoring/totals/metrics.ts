/**
 * The table of metrics. One entry is all that a metric needs to appear in results and reports, and to be
 * usable in thresholds and comparisons. `metric.ts` documents the fields. Definitions follow Chen, Toueg and
 * Aguilera (2002).
 */

import type { Threshold, ThresholdMetricInfo } from '../../../base/model/checks.ts';
import { EMPTY_ESTIMATE } from '../../../base/result/values.ts';
import {
  MIN_BOOTSTRAP_SAMPLE_SIZE,
  minSampleSizeForQuantile,
  normalQuantile,
  UNBOUNDED_INTERVAL,
} from '../../../base/stats/intervals.ts';
import { MIN_BLOCKS_FOR_CI } from '../../../base/stats/rates.ts';
import { HOUR } from '../../../base/util/units.ts';
import { selectTimedCrashes } from '../aggregation/evidence.ts';
import {
  CENSORED_CRASH_WORDING,
  CENSORED_HEAL_WORDING,
  CENSORED_OUTAGE_WORDING,
  CENSORED_PARTITION_WORDING,
} from '../checks/censored.ts';
import {
  explainIfNoClientWrites,
  explainIfNoSuspicionStage,
  explainIfNotCluster,
  explainIfNotDetector,
  explainIfNotPattern,
  explainIfNotRealSystem,
  explainIfNotSimulatedPattern,
  explainIfStateSizeUnmeasured,
} from '../checks/unmeasured.ts';
import { computeTrafficPerNode, estimateTrafficPerNode } from '../overhead/traffic.ts';
import { MAX_CRASH_UNCERTAINTY_FRACTION } from '../trial/observation.ts';
import {
  aggregateToQuantile,
  countLostWritesForThreshold,
  countWriteOutagesForThreshold,
  createCrashCountEstimator,
  createCrashCountThresholdEstimator,
  createCrashFractionEstimator,
  createCrashFractionThresholdEstimator,
  createSuspicionCountEstimator,
  estimateAccuracyForThreshold,
  estimateAccuracyOutsidePartitions,
  estimateConvergenceTime,
  estimateDetectionTime,
  estimateDetectionTimeForThreshold,
  estimateDiscardedCrashes,
  estimateEventTimeQuantile,
  estimateFalsePositiveDuration,
  estimateFalsePositiveDurationForThreshold,
  estimateFalsePositiveRate,
  estimateFalsePositiveRateForThreshold,
  estimateFirstOrLastDetection,
  estimateHourlyRateFromCount,
  estimateQuantileForThreshold,
  estimateQueryAccuracy,
  estimateReplayAccuracyForThreshold,
  estimateUnobservedCrashes,
  estimateWriteOutageCount,
  selectFirstOrLastObserver,
  sumSuspicionCounts,
} from './estimates.ts';
import type { MetricCondition } from './metric.ts';
import {
  describeMetricForThresholds,
  expandMetricAggregates,
  formatAggregateId,
  type MetricDefinition,
  type PerCandidateMetric,
} from './metric.ts';

const UNSETTLED =
  'the detector had not settled; use a `warmup` that fills its window, as the scenario steady-loss does';

const REPLAY_ASSUMES_CRASHES = 'replay assumes a crash at every instant and always waits for its detection';
const TRACE_LACKS_PARTITIONS = 'a trace does not record partitions';
const NEEDS_PROTOCOL = 'it needs a cluster that runs a protocol';
const TRACE_LACKS_TRAFFIC = 'a trace does not record sent traffic';
const NOTHING_SENT = 'no node sent a message; check that the protocol starts its timers';
const ONLY_TOTAL_KNOWN = 'only the total over all trials is known';
const NEEDS_REAL_SYSTEM = 'it needs writes to a real system (flatline run --system)';

/** The smallest sample for which the Wilson upper bound on 0 successes is below the limit. */
const countCrashesForShare: MetricDefinition['needs'] = ({ confidence, value }) => ({
  of: 'crashes',
  least: Math.floor(normalQuantile(confidence) ** 2 * (1 / value - 1)) + 1,
});

const metrics: readonly MetricDefinition[] = [
  {
    id: 'detection_time',
    label: 'detection time',
    unit: 'ms',
    better: 'lower',
    worseIfTimeout: 'longer',
    definition:
      'Time from a crash until the peer is permanently suspected (T_D), assuming it stays down. The time is 0 if the peer was already suspected when it crashed.',
    compute: estimateDetectionTime,
    aggregates: {
      p50: { perPhase: true },
      p90: {
        perPhase: true,
        definition: `90% of crashes are detected within this time. With fewer than ${minSampleSizeForQuantile(0.9)} crashes, the confidence interval has no upper bound.`,
        compare: false,
      },
      p99: {
        definition: `99% of crashes are detected within this time. With fewer than ${minSampleSizeForQuantile(0.99)} crashes, the confidence interval has no upper bound.`,
      },
      mean: {
        definition:
          'Mean detection time. If a crash ended before it was detected, its detection time is estimated from the crashes that lasted longer (Kaplan–Meier). The estimate never exceeds the longest time observed.',
      },
    },
    compare: 'detection times',
    forThreshold: estimateDetectionTimeForThreshold,
    needs: (threshold) => ({ of: 'crashes', least: computeMinEventCount(threshold) }),
    explainedBy: 'slow detections',
    replayed: ({ detection }, aggregate = 'avg') => {
      const id = formatAggregateId(aggregate);
      const bounds = detection.intervals?.[id];
      return {
        value: detection[id] ?? null,
        ...UNBOUNDED_INTERVAL,
        ...bounds,
        note: 'for a crash at every instant',
      };
    },
    timed: { words: CENSORED_CRASH_WORDING, eventsIn: selectTimedCrashes },
    ofCrashes: true,
  },
  {
    id: 'first_detection',
    label: 'first detection',
    unit: 'ms',
    better: 'lower',
    worseIfTimeout: false,
    definition: 'Time from a crash until the first observer suspects the peer.',
    compute: (evidence, aggregate) => estimateFirstOrLastDetection('first', evidence, aggregate),
    aggregates: { p50: {} },
    notReplayed: REPLAY_ASSUMES_CRASHES,
    compare: false,
    forThreshold: ({ crashes }, threshold) =>
      estimateQuantileForThreshold(selectFirstOrLastObserver('first', crashes), threshold),
    needs: (threshold) => ({ of: 'crashes', least: computeMinEventCount(threshold) }),
    timed: {
      words: CENSORED_CRASH_WORDING,
      eventsIn: ({ crashes }) => selectFirstOrLastObserver('first', crashes),
    },
    ofCrashes: true,
  },
  {
    id: 'full_detection',
    label: 'full detection',
    unit: 'ms',
    better: 'lower',
    worseIfTimeout: false,
    definition: 'Time from a crash until the last observer suspects the peer.',
    compute: (evidence, aggregate) => estimateFirstOrLastDetection('last', evidence, aggregate),
    aggregates: { p50: {} },
    notReplayed: REPLAY_ASSUMES_CRASHES,
    compare: false,
    forThreshold: ({ crashes }, threshold) =>
      estimateQuantileForThreshold(selectFirstOrLastObserver('last', crashes), threshold),
    needs: (threshold) => ({ of: 'crashes', least: computeMinEventCount(threshold) }),
    timed: {
      words: CENSORED_CRASH_WORDING,
      eventsIn: ({ crashes }) => selectFirstOrLastObserver('last', crashes),
    },
    ofCrashes: true,
  },
  {
    id: 'already_suspected',
    label: 'already suspected',
    unit: 'share',
    better: 'lower',
    worseIfTimeout: false,
    definition: 'Share of crashes in which the peer was already falsely suspected.',
    compute: createCrashFractionEstimator('already'),
    perPhase: true,
    forThreshold: createCrashFractionThresholdEstimator('already'),
    needs: countCrashesForShare,
    explainedBy: 'false positives',
    notReplayed: `${REPLAY_ASSUMES_CRASHES}; use query_accuracy instead`,
    compare: false,
    ofCrashes: true,
  },
  {
    id: 'wavered',
    label: 'trusted again after a crash',
    unit: 'share',
    better: 'lower',
    worseIfTimeout: false,
    definition: 'Share of crashes after which a late heartbeat restored trust in the crashed peer.',
    compute: createCrashFractionEstimator('wavered'),
    forThreshold: createCrashFractionThresholdEstimator('wavered'),
    needs: countCrashesForShare,
    notReplayed: REPLAY_ASSUMES_CRASHES,
    compare: false,
    ofCrashes: true,
  },
  {
    id: 'missed',
    label: 'missed',
    unit: 'count',
    better: 'lower',
    worseIfTimeout: 'longer',
    definition: 'Crashes in which the node restarted before it was suspected, counted once per observer.',
    compute: createCrashCountEstimator('missed'),
    perPhase: true,
    forThreshold: createCrashCountThresholdEstimator('missed'),
    needs: () => ({ of: 'restarts' }),
    explainedBy: 'missed',
    notReplayed: REPLAY_ASSUMES_CRASHES,
    compare: false,
    ofCrashes: true,
  },
  {
    id: 'undetected',
    label: 'undetected',
    unit: 'count',
    better: 'neither',
    worseIfTimeout: 'longer',
    definition: 'Crashes still undetected when the trial ended, counted once per observer.',
    compute: createCrashCountEstimator('censored'),
    compare: 'undetected crashes',
    forThreshold: createCrashCountThresholdEstimator('censored'),
    needs: () => ({ of: 'crashes' }),
    explainedBy: 'censored',
    notReplayed: REPLAY_ASSUMES_CRASHES,
    ofCrashes: true,
  },
  {
    id: 'crashes_discarded',
    label: 'discarded crashes',
    unit: 'count',
    better: 'lower',
    worseIfTimeout: false,
    definition: `Crashes that are not scored because the moment of the crash is uncertain by more than ${100 * MAX_CRASH_UNCERTAINTY_FRACTION}% of the heartbeat interval.`,
    compute: estimateDiscardedCrashes,
    perPhase: true,
    notReplayed: REPLAY_ASSUMES_CRASHES,
    compare: false,
  },
  {
    id: 'crashes_unobserved',
    label: 'unobserved crashes',
    unit: 'count',
    better: 'lower',
    worseIfTimeout: false,
    definition:
      'Planned crashes that did not happen, or that happened before any observer had received a heartbeat from the node.',
    compute: estimateUnobservedCrashes,
    perPhase: true,
    notReplayed: REPLAY_ASSUMES_CRASHES,
    compare: false,
  },
  {
    id: 'observed_time',
    label: 'observed time',
    unit: 'h',
    better: 'neither',
    worseIfTimeout: false,
    dependsOn: ['truth', 'trial length'],
    definition:
      'Time for which live peers were monitored, summed over all links (link-hours). False positives are counted during this time.',
    compute: ({ observedTime }) => ({ value: observedTime / HOUR }),
    perPhase: true,
    replayed: ({ observedTime }) => ({ value: observedTime / HOUR }),
  },
  {
    id: 'false_positives',
    label: 'false positives',
    unit: 'count',
    better: 'lower',
    worseIfTimeout: 'shorter',
    dependsOn: ['truth'],
    definition:
      'Suspicions of a live peer (S-transitions). A suspicion that the scenario’s `truth` key allows counts only if it continues for longer than `truth.allowance` after the peer is back.',
    compute: createSuspicionCountEstimator(({ falsePositives }) => sumSuspicionCounts(falsePositives)),
    perPhase: true,
    hasCause: true,
    forThreshold: (evidence, { tags }) => ({
      value: tags?.cause ? evidence.falsePositives[tags.cause] : sumSuspicionCounts(evidence.falsePositives),
    }),
    needs: ({ tags: { cause } }) => ({
      of: cause === 'stall' ? 'stalls' : cause === 'partition' ? 'partitions' : 'observedTime',
    }),
    explainedBy: 'false positives',
    replayed: ({ falsePositives }) => ({ value: falsePositives }),
    compare: false,
  },
  {
    id: 'false_positives_clean',
    label: 'other false positives',
    unit: 'count',
    better: 'lower',
    worseIfTimeout: 'shorter',
    definition:
      'False positives caused by neither a stall nor a partition. Most follow lost or late heartbeats.',
    compute: createSuspicionCountEstimator(({ falsePositives }) => falsePositives.clean),
    perPhase: true,
    compare: false,
  },
  {
    id: 'false_positives_stall',
    label: 'false positives in stalls',
    unit: 'count',
    better: 'lower',
    worseIfTimeout: 'shorter',
    definition: 'False positives while a fault paused or stalled the peer or the observer.',
    compute: createSuspicionCountEstimator(({ falsePositives }) => falsePositives.stall),
    perPhase: true,
    compare: false,
  },
  {
    id: 'false_positives_healthy',
    label: 'false positives at healthy observers',
    unit: 'count',
    better: 'lower',
    worseIfTimeout: 'shorter',
    definition: 'False positives raised by observers that were not paused or stalled.',
    compute: createSuspicionCountEstimator(
      ({ falsePositives }) => sumSuspicionCounts(falsePositives) - falsePositives.byObserver,
    ),
    compare: false,
  },
  {
    id: 'false_positives_partition',
    label: 'false positives in partitions',
    unit: 'count',
    better: 'lower',
    worseIfTimeout: 'shorter',
    definition: 'False positives while the link was partitioned (delivered nothing).',
    compute: createSuspicionCountEstimator(({ falsePositives }) => falsePositives.partition),
    perPhase: true,
    compare: false,
  },
  {
    id: 'excused_suspicions',
    label: 'excused suspicions',
    unit: 'count',
    better: 'neither',
    worseIfTimeout: false,
    definition:
      'Suspicions of a live peer that the scenario’s `truth` key allows, for example during a partition. They are not false positives.',
    compute: createSuspicionCountEstimator(({ excused }) => sumSuspicionCounts(excused)),
    notReplayed: TRACE_LACKS_PARTITIONS,
    compare: false,
  },
  {
    id: 'false_positive_rate',
    label: 'false-positive rate',
    unit: '1/h',
    better: 'lower',
    worseIfTimeout: 'shorter',
    dependsOn: ['truth', 'trial length'],
    definition:
      'False positives per link-hour (λ_M). The confidence interval is wider if false positives come in bursts.',
    compute: estimateFalsePositiveRate,
    perPhase: true,
    compare: 'false positives',
    forThreshold: estimateFalsePositiveRateForThreshold,
    // By the rule of three, no event in time T excludes rates above −ln(tail) / T.
    needs: ({ confidence, value }) => ({
      of: 'observedTime',
      least: (-Math.log(1 - confidence) * HOUR) / value,
    }),
    explainedBy: 'false positives',
    replayed: ({ rate }) => rate,
    replayedForThreshold: ({ falsePositives: count, observedTime, clustering }, { confidence, rateUnit }) =>
      estimateHourlyRateFromCount({ count, observedTime, clustering }, confidence, rateUnit),
  },
  {
    id: 'false_positive_duration',
    label: 'false-positive duration',
    unit: 'ms',
    better: 'lower',
    worseIfTimeout: false,
    dependsOn: ['truth'],
    definition: 'Mean time for which a live peer stays suspected (T_M).',
    compute: estimateFalsePositiveDuration,
    forThreshold: estimateFalsePositiveDurationForThreshold,
    needs: () => ({ of: 'blocks', least: MIN_BLOCKS_FOR_CI }),
    explainedBy: 'time in suspicion',
    replayed: ({ falsePositiveDuration: value, falsePositives, bounds }) =>
      value === null
        ? EMPTY_ESTIMATE
        : { value, ...UNBOUNDED_INTERVAL, ...bounds?.falsePositiveDuration, n: falsePositives },
    compare: false,
  },
  {
    id: 'query_accuracy',
    label: 'query accuracy',
    unit: 'share',
    better: 'higher',
    worseIfTimeout: 'shorter',
    dependsOn: ['truth', 'trial length'],
    definition: 'Probability that a live peer is trusted at a random instant (P_A).',
    compute: estimateQueryAccuracy,
    perPhase: true,
    compare: 'time in suspicion',
    forThreshold: estimateAccuracyForThreshold,
    // A run of n blocks without a suspicion excludes accuracies below tail^(1/n). See
    // `accuracyLowerBoundWithoutSuspicions`.
    needs: ({ confidence, value }) => ({
      of: 'blocks',
      least: Math.max(MIN_BLOCKS_FOR_CI, Math.floor(Math.log(1 - confidence) / Math.log(value)) + 1),
    }),
    explainedBy: 'time in suspicion',
    replayed: ({ accuracy: value, bounds }) => ({ value, ...UNBOUNDED_INTERVAL, ...bounds?.accuracy }),
    replayedForThreshold: estimateReplayAccuracyForThreshold,
  },
  {
    id: 'query_accuracy_reachable',
    label: 'accuracy outside partitions',
    unit: 'share',
    better: 'higher',
    worseIfTimeout: 'shorter',
    definition: 'Query accuracy, excluding time during which the link was partitioned.',
    compute: estimateAccuracyOutsidePartitions,
    notReplayed: TRACE_LACKS_PARTITIONS,
    compare: false,
  },
  {
    id: 'unreachable_time',
    label: 'partition detection',
    unit: 'ms',
    better: 'neither',
    worseIfTimeout: 'longer',
    definition: 'Time from the start of a partition until the peer is suspected.',
    compute: ({ unreachable }, aggregate) =>
      estimateEventTimeQuantile(unreachable, 'times', aggregate, 'partitions'),
    aggregates: { p50: {} },
    perPhase: true,
    forThreshold: ({ unreachable }, threshold) => estimateQuantileForThreshold(unreachable, threshold),
    needs: (threshold) => ({ of: 'partitions', least: computeMinEventCount(threshold) }),
    notReplayed: TRACE_LACKS_PARTITIONS,
    timed: { words: CENSORED_PARTITION_WORDING, eventsIn: ({ unreachable }) => unreachable },
  },
  {
    id: 'retrust_time',
    label: 'recovery after a partition',
    unit: 'ms',
    better: 'lower',
    worseIfTimeout: false,
    definition: 'Time from the end of a partition until the suspected peer is trusted again.',
    compute: ({ retrust }, aggregate) => estimateEventTimeQuantile(retrust, 'times', aggregate, 'partitions'),
    aggregates: { p50: {} },
    perPhase: true,
    forThreshold: ({ retrust }, threshold) => estimateQuantileForThreshold(retrust, threshold),
    needs: (threshold) => ({ of: 'partitions', least: computeMinEventCount(threshold) }),
    notReplayed: TRACE_LACKS_PARTITIONS,
    compare: false,
    timed: { words: CENSORED_HEAL_WORDING, eventsIn: ({ retrust }) => retrust },
  },
  {
    id: 'convergence_time',
    label: 'convergence after a partition',
    unit: 'ms',
    better: 'lower',
    worseIfTimeout: false,
    definition: 'Time from the end of a partition until the last observer trusts its peers again.',
    compute: estimateConvergenceTime,
    aggregates: { p50: {} },
    notReplayed: TRACE_LACKS_PARTITIONS,
    compare: false,
    forThreshold: ({ retrust }, threshold) =>
      estimateQuantileForThreshold(selectFirstOrLastObserver('last', retrust), threshold),
    needs: (threshold) => ({ of: 'partitions', least: computeMinEventCount(threshold) }),
    timed: {
      words: CENSORED_HEAL_WORDING,
      eventsIn: ({ retrust }) => selectFirstOrLastObserver('last', retrust),
    },
  },
  {
    id: 'write_downtime',
    label: 'write downtime',
    unit: 'ms',
    better: 'lower',
    worseIfTimeout: false,
    definition:
      'Time until a real system acknowledged a write of any client again, for each fault that interrupted the writes of all clients. See also `writes_lost`.',
    compute: ({ downtimes }, aggregate) => estimateEventTimeQuantile(downtimes, 'times', aggregate, 'faults'),
    aggregates: { p50: {}, p99: { compare: false } },
    perPhase: true,
    forThreshold: ({ downtimes }, threshold) => estimateQuantileForThreshold(downtimes, threshold),
    needs: (threshold) => ({ of: 'crashes', least: computeMinEventCount(threshold) }),
    notReplayed: NEEDS_REAL_SYSTEM,
    timed: { words: CENSORED_OUTAGE_WORDING, eventsIn: ({ downtimes }) => downtimes },
    whyUnmeasured: explainIfNoClientWrites,
    ofWrites: true,
  },
  {
    id: 'write_outage',
    label: 'write outage of one client',
    unit: 'ms',
    better: 'lower',
    worseIfTimeout: false,
    definition:
      'Time during which the first client could not write to a real system, for each fault that interrupted its writes. It depends on the client’s request timeout. See also `write_downtime`.',
    compute: ({ outages }, aggregate) => estimateEventTimeQuantile(outages, 'times', aggregate, 'faults'),
    aggregates: { p50: {}, p99: {} },
    perPhase: true,
    forThreshold: ({ outages }, threshold) => estimateQuantileForThreshold(outages, threshold),
    needs: (threshold) => ({ of: 'crashes', least: computeMinEventCount(threshold) }),
    notReplayed: NEEDS_REAL_SYSTEM,
    compare: false,
    timed: { words: CENSORED_OUTAGE_WORDING, eventsIn: ({ outages }) => outages },
    whyUnmeasured: explainIfNoClientWrites,
    ofWrites: true,
  },
  {
    id: 'write_outages',
    label: 'write outages',
    unit: 'count',
    better: 'lower',
    worseIfTimeout: false,
    definition: 'Number of faults that interrupted the writes of the first client to a real system.',
    compute: estimateWriteOutageCount,
    perPhase: true,
    forThreshold: countWriteOutagesForThreshold,
    needs: () => ({ of: 'crashes' }),
    notReplayed: NEEDS_REAL_SYSTEM,
    compare: false,
    whyUnmeasured: explainIfNoClientWrites,
    ofWrites: true,
  },
  {
    id: 'writes_lost',
    label: 'lost writes',
    unit: 'count',
    better: 'lower',
    worseIfTimeout: false,
    definition: 'Writes that a real system acknowledged and later lost.',
    unbounded: ONLY_TOTAL_KNOWN,
    compute: ({ cluster }) =>
      cluster?.writes ? { value: cluster.writes.lost, n: cluster.writes.confirmed } : EMPTY_ESTIMATE,
    notReplayed: NEEDS_REAL_SYSTEM,
    compare: false,
    forThreshold: countLostWritesForThreshold,
    whyUnmeasured: explainIfNoClientWrites,
    ofWrites: true,
    wholeTrials: true,
    whyMissing:
      'the writes were never read back, so losses are unknown; check that the system recovers, and end the scenario with a fault-free phase',
  },
  {
    id: 'blind_time',
    label: 'blind time',
    unit: 'ms',
    better: 'lower',
    worseIfTimeout: false,
    definition:
      'Mean time for which a running node of a real system suspends failure detection, as some systems do after a pause.',
    unbounded: ONLY_TOTAL_KNOWN,
    compute: ({ cluster }) =>
      cluster?.blind?.times
        ? { value: cluster.blind.length / cluster.blind.times, n: cluster.blind.times }
        : EMPTY_ESTIMATE,
    notReplayed: NEEDS_REAL_SYSTEM,
    compare: false,
    whyUnmeasured: explainIfNotRealSystem,
    wholeTrials: true,
  },
  {
    id: 'bystanders',
    label: 'healthy nodes suspected',
    unit: 'count',
    better: 'lower',
    worseIfTimeout: false,
    definition:
      'Suspicions of a node of a real system while no fault targeted the node, its observer or the link between them.',
    unbounded: ONLY_TOTAL_KNOWN,
    compute: ({ cluster }) =>
      cluster?.bystanders === undefined ? EMPTY_ESTIMATE : { value: cluster.bystanders },
    notReplayed: NEEDS_REAL_SYSTEM,
    compare: false,
    whyUnmeasured: explainIfNotRealSystem,
    wholeTrials: true,
  },
  {
    id: 'leader_overlap',
    label: 'leader overlap',
    unit: 'ms',
    better: 'lower',
    worseIfTimeout: false,
    definition:
      'Longest time for which several nodes of a cluster led at once, according to their own logs. With a store, a frozen node does not count. Needs `leads` and `stepsDown`.',
    unbounded: 'it is the longest of the run',
    compute: ({ cluster }) =>
      cluster?.leadership?.longestOverlap === undefined
        ? EMPTY_ESTIMATE
        : { value: cluster.leadership.longestOverlap },
    notReplayed: NEEDS_REAL_SYSTEM,
    compare: false,
    whyUnmeasured: explainIfNotCluster,
    whyMissing:
      'the logs do not show when a leader steps down; add `leads` and `stepsDown` to the definition',
    wholeTrials: true,
  },
  {
    id: 'needless_elections',
    label: 'needless elections',
    unit: 'count',
    better: 'lower',
    worseIfTimeout: false,
    definition:
      'Changes of leader, including a re-election after a step-down, that no fault of the previous leader explains: none struck it, its store or the link to its store, or took its majority away. Needs `leads`.',
    unbounded: ONLY_TOTAL_KNOWN,
    compute: ({ cluster }) =>
      cluster?.leadership?.hasAnnouncement ? { value: cluster.leadership.needlessElections } : EMPTY_ESTIMATE,
    notReplayed: NEEDS_REAL_SYSTEM,
    compare: 'elections',
    whyUnmeasured: explainIfNotCluster,
    whyMissing: 'no log line announced a leader; add `leads` to the definition, or correct it',
    wholeTrials: true,
  },
  {
    id: 'disagreement',
    label: 'disagreement',
    unit: 'share',
    better: 'lower',
    worseIfTimeout: false,
    definition:
      'Share of scored time in which two nodes disagree about whether a third is alive. A node trusts any peer that it does not monitor.',
    unbounded: ONLY_TOTAL_KNOWN,
    compute: ({ cluster }) => (cluster ? { value: cluster.disagreed / cluster.scored } : EMPTY_ESTIMATE),
    notReplayed: NEEDS_PROTOCOL,
    compare: false,
    whyUnmeasured: explainIfNotPattern,
    wholeTrials: true,
  },
  {
    id: 'refuted',
    label: 'refuted suspicions',
    unit: 'count',
    better: 'lower',
    worseIfTimeout: false,
    definition: 'Suspicions that a live node refuted before it was declared dead.',
    unbounded: ONLY_TOTAL_KNOWN,
    compute: ({ cluster }) => (cluster?.refuted === undefined ? EMPTY_ESTIMATE : { value: cluster.refuted }),
    notReplayed: NEEDS_PROTOCOL,
    compare: false,
    whyUnmeasured: explainIfNoSuspicionStage,
    wholeTrials: true,
  },
  {
    id: 'messages_sent',
    label: 'messages per node',
    unit: '1/s',
    better: 'lower',
    worseIfTimeout: false,
    definition: 'Messages per second that each sender sends while it is up.',
    compute: ({ cluster, heartbeats }) => estimateTrafficPerNode(cluster ?? heartbeats, 'messages'),
    forThreshold: ({ cluster, heartbeats }) => computeTrafficPerNode(cluster ?? heartbeats, 'messages'),
    dependsOn: ['trial length', 'settling phase'],
    compare: 'sizes',
    notReplayed: TRACE_LACKS_TRAFFIC,
    alias: 'messages_per_node',
    wholeTrials: true,
    whyMissing: NOTHING_SENT,
  },
  {
    id: 'bytes_sent',
    label: 'bytes per node',
    unit: 'B/s',
    better: 'lower',
    worseIfTimeout: false,
    definition: 'Bytes per second that each sender sends while it is up, excluding TCP and IP headers.',
    compute: ({ cluster, heartbeats }) => estimateTrafficPerNode(cluster ?? heartbeats, 'bytes'),
    forThreshold: ({ cluster, heartbeats }) => computeTrafficPerNode(cluster ?? heartbeats, 'bytes'),
    dependsOn: ['trial length', 'settling phase'],
    compare: 'sizes',
    notReplayed: TRACE_LACKS_TRAFFIC,
    alias: 'bytes_per_node',
    wholeTrials: true,
    whyMissing: NOTHING_SENT,
  },
  {
    id: 'wire_bytes_sent',
    label: 'wire bytes per node',
    unit: 'B/s',
    better: 'lower',
    worseIfTimeout: false,
    definition:
      'Wire bytes per second for each sender while it is up, computed from message sizes. Includes IPv4 packets in both directions, with handshakes and ACKs. Excludes the link layer and the hops through the proxy. For a detector or protocol, it also excludes retransmissions, TLS and the setup of a persistent connection.',
    compute: ({ cluster, heartbeats }) => estimateTrafficPerNode(cluster ?? heartbeats, 'wireBytes'),
    forThreshold: ({ cluster, heartbeats }) => computeTrafficPerNode(cluster ?? heartbeats, 'wireBytes'),
    dependsOn: ['trial length', 'settling phase'],
    compare: 'sizes',
    notReplayed: TRACE_LACKS_TRAFFIC,
    wholeTrials: true,
    whyMissing: NOTHING_SENT,
  },
  {
    id: 'peak_messages',
    label: 'peak messages',
    unit: 'count',
    better: 'lower',
    worseIfTimeout: false,
    definition:
      'Peak number of messages that the whole cluster sent within 1% of a heartbeat interval. Simulated runs only.',
    unbounded: 'a longer run has a higher peak',
    isPeak: true,
    compute: ({ cluster }) =>
      cluster?.peakMessages === undefined ? EMPTY_ESTIMATE : { value: cluster.peakMessages },
    notReplayed: NEEDS_PROTOCOL,
    compare: false,
    whyUnmeasured: explainIfNotSimulatedPattern,
    wholeTrials: true,
  },
  {
    id: 'tolerated_pause',
    label: 'tolerated pause',
    unit: 'ms',
    better: 'higher',
    worseIfTimeout: 'shorter',
    definition:
      'Longest pause of a healthy sender that causes no false positive: the time from the next heartbeat’s arrival to the deadline, as the p1 of the worst link.',
    compute: ({ toleratedPause }) =>
      toleratedPause
        ? {
            value: toleratedPause.time,
            low: toleratedPause.low,
            high: toleratedPause.high,
            n: toleratedPause.samples,
            ...(!toleratedPause.isSettled && { note: UNSETTLED }),
          }
        : EMPTY_ESTIMATE,
    forThreshold: ({ toleratedPause }) => ({
      value: toleratedPause?.time ?? null,
      ...(toleratedPause &&
        toleratedPause.low !== toleratedPause.high && { low: toleratedPause.low, high: toleratedPause.high }),
      ...(toleratedPause?.isSettled === false && { whyNoPass: UNSETTLED }),
    }),
    compare: 'pauses',
    whyUnmeasured: explainIfNotDetector,
    whyMissing: 'the detector gave no finite deadline while a live peer was observed',
    wholeTrials: true,
  },
  {
    id: 'state_bytes',
    label: 'memory per peer',
    unit: 'B',
    better: 'lower',
    worseIfTimeout: false,
    definition: 'Memory that one detector needs per peer, with a full window.',
    compute: ({ stateBytes }) => (stateBytes === undefined ? EMPTY_ESTIMATE : { value: stateBytes }),
    dependsOn: ['cluster'],
    compare: 'sizes',
    whyUnmeasured: explainIfStateSizeUnmeasured,
    whyMissing: 'the detector threw an error while its memory was measured; run flatline detectors check',
  },
  {
    id: 'lateness',
    label: 'suspicion lateness',
    unit: 'ms',
    better: 'lower',
    worseIfTimeout: false,
    definition:
      'Delay between the expiry of a timeout and the resulting suspicion. The host causes this delay, not the detector.',
    unbounded: 'one load spike on the host delays many suspicions',
    compute: ({ lateness }, aggregate) => lateness.at(aggregateToQuantile(aggregate)),
    aggregates: { p50: {}, p99: {} },
    compare: false,
  },
];

/**
 * Returns the minimum number of events for which the threshold's aggregate has a confidence bound on the side
 * of the limit.
 */
function computeMinEventCount({ aggregate, confidence, op }: Threshold): number {
  if (typeof aggregate !== 'object') return MIN_BOOTSTRAP_SAMPLE_SIZE;
  const { quantile } = aggregate;
  return minSampleSizeForQuantile(op.startsWith('<') ? quantile : 1 - quantile, 1 - confidence);
}

/** The metrics that results report for every candidate, with one entry for each aggregate. */
export const perCandidateMetrics: readonly PerCandidateMetric[] = metrics.flatMap(expandMetricAggregates);

/** The metrics on which a scenario can set thresholds, by ID. */
export const thresholdMetrics = indexForThresholds(metrics);

/**
 * The metrics that `tune --target` accepts, by ID. Counts are excluded because they depend on the length of
 * the trace.
 */
export const tuneTargetMetrics = indexForThresholds(
  metrics.filter(({ replayed, unit, better }) => replayed && unit !== 'count' && better !== 'neither'),
);

export function listMetricsThatDependOn(condition: MetricCondition): string[] {
  return metrics.filter(({ dependsOn }) => dependsOn?.includes(condition)).map(({ id }) => id);
}

/** @param metric an ID, which in a situation ends with its phase in braces */
export function findComparisonKind(metric: string): MetricDefinition['compare'] {
  const [name] = metric.split('{');
  return perCandidateMetrics.find(({ id }) => id === name)?.metric.compare;
}

function indexForThresholds(
  definitions: readonly MetricDefinition[],
): Readonly<Record<string, ThresholdMetricInfo>> {
  return Object.fromEntries(definitions.map((metric) => [metric.id, describeMetricForThresholds(metric)]));
}

const byId = new Map(metrics.map((metric) => [metric.id, metric]));

/** Maps the alternative metric names that thresholds accept to their metric IDs. */
export const metricAliases: ReadonlyMap<string, string> = new Map(
  metrics.flatMap(({ id, alias }) => (alias === undefined ? [] : [[alias, id]])),
);

/** Returns the definition of the metric with this ID. Throws if the ID is unknown. */
export function requireMetric(id: string): MetricDefinition {
  const metric = byId.get(id);
  if (!metric) throw new Error(`unknown metric ${id}`);
  return metric;
}
