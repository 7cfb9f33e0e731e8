/**
 * Computes the metrics of a whole scenario: network traffic, CPU time, memory, and the punctuality of the
 * harness.
 */
import { getCrashedNode } from '../../../base/effects.ts';
import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import { EMPTY_ESTIMATE } from '../../../base/result/values.ts';
import type { MetricInfo } from '../../../base/result.ts';
import type { Estimate } from '../../../base/stats/intervals.ts';
import { CompositeTally } from '../../../base/stats/tally.ts';
import { lagThreshold } from '../../../trace/lag.ts';
import { getTrialLookups } from '../../../trace/lookups.ts';
import {
  hasOverlappingSpan,
  mergeSpans,
  subtractSpans,
  type TimeSpan,
  totalSpanDuration,
} from '../../../trace/timeline.ts';
import type { NodeHistory, OpinionChange, RecordedTrial } from '../../../trace/trace.ts';
import type { ObserverPeerPair } from '../trial/pairs.ts';
import { getActualScoredSpans, getPlannedScoredSpans } from '../trial/truth.ts';
import { LatenessTally } from './lateness.ts';
import {
  addProcessUsage,
  computeCpuUtilization,
  computePeakMemory,
  listFirstAndLastSamples,
  measureProcessUsage,
  type ProcessUsage,
} from './process-usage.ts';
import { computeTrafficPerNode, type SentTraffic, TrafficTally } from './traffic.ts';

export interface ScenarioMetric extends MetricInfo {
  readonly scope: 'scenario';
  compute(overhead: ScenarioOverhead): Estimate;
}

const scenario = { scope: 'scenario', better: 'lower' } as const;

export const scenarioMetrics: readonly ScenarioMetric[] = [
  {
    ...scenario,
    id: 'messages_per_node',
    label: 'messages',
    unit: '1/s',
    definition: 'The name of `messages_sent` in a scenario without a protocol. Thresholds accept both names.',
    compute: ({ heartbeats }) => computeTrafficPerNode(heartbeats, 'messages'),
  },
  {
    ...scenario,
    id: 'bytes_per_node',
    label: 'bytes',
    unit: 'B/s',
    definition: 'The name of `bytes_sent` in a scenario without a protocol. Thresholds accept both names.',
    compute: ({ heartbeats }) => computeTrafficPerNode(heartbeats, 'bytes'),
  },
  {
    ...scenario,
    id: 'sender_cpu',
    label: 'sender CPU per heartbeat',
    unit: 'us',
    definition:
      'CPU time per heartbeat sent, including trace recording. Measured on processes that only send.',
    compute: ({ senders }) => cpuPerHeartbeat(senders),
  },
  {
    ...scenario,
    id: 'observer_cpu',
    label: 'observer CPU per heartbeat',
    unit: 'us',
    definition:
      'Observer CPU time per heartbeat received, including all detectors, trace recording and the heartbeats that the observer sends.',
    compute: ({ observers }) => cpuPerHeartbeat(observers),
  },
  {
    ...scenario,
    id: 'sender_cpu_share',
    label: 'sender CPU, share of a core',
    unit: 'share',
    definition:
      'Mean CPU utilization of the processes that only send, including Node.js and trace recording.',
    compute: ({ senders }) => computeCpuUtilization(senders),
  },
  {
    ...scenario,
    id: 'observer_cpu_share',
    label: 'observer CPU, share of a core',
    unit: 'share',
    definition:
      'Mean CPU utilization of the observers, including Node.js, all detectors, trace recording and the heartbeats that they send.',
    compute: ({ observers }) => computeCpuUtilization(observers),
  },
  {
    ...scenario,
    id: 'sender_memory',
    label: 'sender memory',
    unit: 'MB',
    definition: 'Peak resident memory of a process that only sends.',
    compute: ({ senders }) => computePeakMemory(senders),
  },
  {
    ...scenario,
    id: 'observer_memory',
    label: 'observer memory',
    unit: 'MB',
    definition: 'Peak resident memory of an observer.',
    compute: ({ observers }) => computePeakMemory(observers),
  },
  {
    ...scenario,
    id: 'harness_lateness_p50',
    label: 'harness lateness, p50',
    unit: 'ms',
    definition:
      'Median delay between the expiry of a timeout and the resulting suspicion, over all detectors. Injected stalls are excluded.',
    compute: ({ lateness }) => lateness.at(0.5),
  },
  {
    ...scenario,
    id: 'harness_lateness_p99',
    label: 'harness lateness, p99',
    unit: 'ms',
    definition: '99% of suspicions are raised within this time after the timeout expires.',
    compute: ({ lateness }) => lateness.at(0.99),
  },
  {
    ...scenario,
    id: 'fault_lateness_p50',
    label: 'fault lateness, p50',
    unit: 'ms',
    definition: 'Median delay between the planned and the actual start of a fault, in scored phases.',
    compute: ({ faultLateness }) => faultLateness.at(0.5),
  },
  {
    ...scenario,
    id: 'fault_lateness_p90',
    label: 'fault lateness, p90',
    unit: 'ms',
    definition: '90% of faults start within this time after their planned start.',
    compute: ({ faultLateness }) => faultLateness.at(0.9),
  },
  {
    ...scenario,
    id: 'lagging',
    label: 'lagging',
    unit: 'share',
    definition:
      'Share of scored time in which an observer lagged by more than 10% of the heartbeat interval. Injected stalls are excluded.',
    compute: (overhead) => ({ value: computeLaggingFraction(overhead) }),
  },
];

/** The cost of running a scenario, over all of its trials. */
export interface ScenarioOverhead {
  readonly heartbeats: SentTraffic;
  /** The resource usage of the processes that only send heartbeats. */
  readonly senders: Usage;
  /** The resource usage of the processes that observe peers. */
  readonly observers: Usage;
  /** How long after its deadline each suspicion was raised, over all candidates. */
  readonly lateness: LatenessTally;
  /** How long after its planned start each fault in a scored phase took effect. */
  readonly faultLateness: LatenessTally;
  /** How long after its planned time each crash in a scored phase took effect. */
  readonly crashLateness: LatenessTally;
  /** The scored time, summed over all observers. */
  readonly watched: Ms;
  /**
   * The scored time in which an observer's event loop lagged although no fault stalled it, summed over all
   * observers.
   */
  readonly lagging: Ms;
}

interface Usage extends ProcessUsage {
  heartbeats: number;
}

const emptyOverheadTotals = () => ({
  traffic: new TrafficTally(),
  /**
   * The scored time of all observers. This field and `lagging` are in microseconds, because integers add up
   * exactly in any order.
   */
  watched: 0,
  lagging: 0,
  faultLateness: new LatenessTally(),
  crashLateness: new LatenessTally(),
});

export class OverheadTally extends CompositeTally<ReturnType<typeof emptyOverheadTotals>> {
  /**
   * The CPU time and memory of the nodes' processes. These totals never need to be merged with another
   * process's totals, because all live trials are added here directly.
   */
  readonly #usage = {
    senders: { cpuUs: 0, elapsed: 0, heartbeats: 0, memoryKb: 0 },
    observers: { cpuUs: 0, elapsed: 0, heartbeats: 0, memoryKb: 0 },
  };

  constructor() {
    super(emptyOverheadTotals());
  }

  add(trial: RecordedTrial): void {
    const { all } = this;
    const { observers } = getTrialLookups(trial);
    all.traffic.add(trial);
    const scored = getActualScoredSpans(trial);
    const microseconds = (spans: readonly TimeSpan[]): number => Math.round(1000 * totalSpanDuration(spans));
    for (const node of trial.nodes) {
      const observes = observers.has(node.id);
      if (node.usage.length > 0)
        addUsage(trial, node, this.#usage[observes ? 'observers' : 'senders'], observes);
      if (!observes) continue;
      all.watched += microseconds(scored);
      all.lagging += microseconds(
        findLagSpans(node, trial.plan.scenario.heartbeat.interval).filter(({ from }) =>
          hasOverlappingSpan(scored, from, from),
        ),
      );
    }
    const phases = getPlannedScoredSpans(trial);
    for (const { faultEvent, faultLateness } of trial.faultRecords) {
      const { effect, from } = trial.plan.faultEvents[faultEvent]!;
      if (!hasOverlappingSpan(phases, from, from)) continue;
      all.faultLateness.add(faultLateness.began);
      if (getCrashedNode(effect) !== undefined) all.crashLateness.add(faultLateness.began);
    }
  }

  overhead(lateness: LatenessTally): ScenarioOverhead {
    const { traffic, watched, lagging, ...rest } = this.all;
    return {
      ...rest,
      ...this.#usage,
      lateness,
      heartbeats: traffic.sent(),
      watched: watched / 1000,
      lagging: lagging / 1000,
    };
  }
}

/**
 * Adds a node's CPU time between the first and the last usage sample of each incarnation, and the heartbeats
 * that the node handled in that time.
 */
function addUsage(trial: RecordedTrial, node: NodeHistory, into: Usage, observes: boolean): void {
  Object.assign(into, addProcessUsage(into, measureProcessUsage([node])));
  for (const [first, last] of listFirstAndLastSamples(node)) {
    for (const times of observes ? listArrivalTimes(trial, node.id) : listSendTimes(trial, node.id))
      into.heartbeats += times.filter((at) => at > first.at && at <= last.at).length;
  }
}

function cpuPerHeartbeat({ cpuUs, heartbeats }: Usage): Estimate {
  return heartbeats === 0 ? EMPTY_ESTIMATE : { value: cpuUs / heartbeats, n: heartbeats };
}

function listSendTimes({ observations, unheard }: RecordedTrial, node: NodeId): Float64Array[] {
  return [
    ...observations.flatMap(({ link, heard, lost }) => [
      { link, ...heard },
      { link, ...lost },
    ]),
    ...unheard,
  ]
    .filter(({ link }) => link.from === node)
    .map(({ sentAt }) => sentAt);
}

function listArrivalTimes({ observations }: RecordedTrial, node: NodeId): Float64Array[] {
  return observations.filter(({ link }) => link.to === node).map(({ heard }) => heard.at);
}

/**
 * Returns the fraction of scored time in which an observer's event loop lagged by more than a tenth of the
 * heartbeat interval.
 */
export function computeLaggingFraction({
  lagging,
  watched,
}: Pick<ScenarioOverhead, 'lagging' | 'watched'>): number {
  return watched === 0 ? 0 : lagging / watched;
}

/** Returns the spans in which a node's event loop lagged although no fault stalled it. */
function findLagSpans({ lags, stalls }: NodeHistory, interval: Ms): { from: Ms; until: Ms }[] {
  if (lags.length === 0) return [];
  const long = lags.filter(({ late }) => late > lagThreshold(interval));
  const spans = mergeSpans(long.map(({ at, late }) => ({ from: at - late, until: at })));
  return subtractSpans(spans, mergeSpans(stalls.map(({ from, until }) => ({ from, until: until + 50 }))));
}

/**
 * Returns the delay with which each suspicion in scored time was raised. Suspicions delayed by an injected
 * stall are left out. Changes to trust are never late.
 */
export function measureSuspicionLateness(
  scored: readonly TimeSpan[],
  { truth: { observerStalls } }: ObserverPeerPair,
  changes: readonly OpinionChange[],
): Ms[] {
  return changes
    .filter(({ state, at }) => state !== 'trust' && hasOverlappingSpan(scored, at, at))
    .filter(({ exact, late }) => !hasOverlappingSpan(observerStalls, exact, exact + late))
    .map(({ late }) => late);
}
