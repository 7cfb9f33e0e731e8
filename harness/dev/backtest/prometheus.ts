/**
 * Checks that `flatline tune --prometheus` does not contradict tuning on a trace. The same Kubernetes
 * liveness probes are evaluated twice: as heartbeats in a trace, and as kubelet metrics.
 */

import { systems } from '../../catalogue/systems/index.ts';
import { getDefaultSettingValues, type SettingValues } from '../../catalogue/systems/model/define.ts';
import { decideKeepOrChange, MIN_TRACE_DURATIONS_FOR_CHANGE } from '../../judge/tuning/decision.ts';
import { classifyTargets, meetsTargets, searchSystemValues } from '../../judge/tuning/judge.ts';
import { recommendFromPrometheusSeries } from '../../judge/tuning/prometheus/advice.ts';
import type { KeepOrChangeDecision } from '../../judge/tuning/result.ts';
import { DownsampledSystemTrace } from '../../judge/tuning/system-replay.ts';
import { parseTargets } from '../../judge/tuning/targets.ts';
import { isKeptAfterDownsampling, toDownsampledSequenceNumber } from '../../judge/tuning/thinning.ts';
import type { Trace } from '../../trace/trace.ts';
import { buildKubeletProbeSeries } from '../testing/metrics.ts';
import { createCachedReplay, TARGETS_BY_GOAL } from './backtest.ts';

const name = 'kubernetes:liveness';
const system = systems[name]!;

/** The probe configurations to start from: the defaults, an aggressive probe and a tolerant probe. */
const STARTING_CONFIGURATIONS: readonly SettingValues[] = [
  {},
  { failureThreshold: 1 },
  { failureThreshold: 6, timeoutSeconds: 5000 },
];

const GOALS: typeof TARGETS_BY_GOAL = {
  'under one a day': () => ['false_positive_rate < 1/d'],
  ...TARGETS_BY_GOAL,
};

/** The decisions that tune reached for one goal, from the trace and from Prometheus metrics. */
export interface TraceVsPrometheusOutcome {
  readonly want: string;
  /** The decision that tune reached from the trace. */
  readonly recording: KeepOrChangeDecision;
  readonly prometheus: KeepOrChangeDecision;
  /**
   * Whether the decision from Prometheus metrics is wrong: it differs from a conclusive decision from the
   * trace, or its values miss the targets on the trace. False if the metrics held too little data to decide.
   */
  readonly contradicts: boolean;
  /**
   * Whether the metrics gave a valid upper bound on false positives: no configuration had more on the trace
   * than the metrics predicted at most.
   */
  readonly isWithinBounds: boolean;
}

/**
 * Tunes a liveness probe from the trace and from equivalent metrics, for each starting configuration and
 * goal.
 */
export async function compareTraceWithPrometheus(trace: Trace): Promise<TraceVsPrometheusOutcome[]> {
  const recording = new DownsampledSystemTrace(trace, '');
  const replay = createCachedReplay(system, recording);
  const comparisons: TraceVsPrometheusOutcome[] = [];
  for (const values of STARTING_CONFIGURATIONS) {
    const current = { ...getDefaultSettingValues(system), ...values };
    const { interval } = system.model(current);
    const answers = computeResponseTimes(trace, recording.downsamplingFactor(interval)!);
    const series = buildKubeletProbeSeries({ answers, interval, timeout: current['timeoutSeconds']! });
    const { window } = recording.input(interval);
    const [currentResult] = await replay([current], 1);
    for (const [want, targetsFor] of Object.entries(GOALS)) {
      const targets = parseTargets(targetsFor(currentResult!));
      const [inUse, ...changes] = await searchSystemValues(system, current, [recording], targets, replay);
      const length = window.until - window.from;
      const { decision } = decideKeepOrChange({
        today: [inUse],
        changes,
        ...classifyTargets(targets),
        enough: MIN_TRACE_DURATIONS_FOR_CHANGE,
        length,
      });
      const recommendation = recommendFromPrometheusSeries({
        name,
        system,
        today: current,
        metrics: system.metrics!,
        source: '',
        series,
        targets,
      });
      const [advised] = await replay([{ ...current, ...recommendation.changes }], 1);
      const truths = await replay(
        recommendation.options.map((option) => option.values),
        1,
      );
      comparisons.push({
        want,
        recording: decision,
        prometheus: recommendation.decision,
        contradicts:
          recommendation.decision !== 'too little data' &&
          (![recommendation.decision, 'too little data'].includes(decision) ||
            !meetsTargets(targets, advised!)),
        isWithinBounds: recommendation.options.every(
          (option, i) => truths[i]!.falsePositives <= option.mostFalsePositives!,
        ),
      });
    }
  }
  return comparisons;
}

/**
 * Returns the response time of each probe, or Infinity if it got no response. A probe starts when its
 * heartbeat is due, so a stalled sender responds late.
 */
function computeResponseTimes({ about, trials }: Trace, every: number): Float64Array {
  const { at, seq } = trials[0]!.observations[0]!.heard;
  const answers = new Float64Array(toDownsampledSequenceNumber(seq.at(-1)!, every)).fill(Infinity);
  for (const [i, number] of seq.entries()) {
    if (isKeptAfterDownsampling(number, every))
      answers[toDownsampledSequenceNumber(number, every)] = at[i]! - number * about.interval;
  }
  return answers;
}

/** Renders the table that compares the decisions from metrics with those from traces. */
export function renderTraceVsPrometheusTable(comparisons: readonly TraceVsPrometheusOutcome[]): string {
  const rows = [...Map.groupBy(comparisons, ({ want }) => want), ['all', comparisons] as const].map(
    ([want, group]) => {
      const count = (predicate: (comparison: TraceVsPrometheusOutcome) => boolean): number =>
        group.filter(predicate).length;
      const formatCounts = (decision: KeepOrChangeDecision): string =>
        `${count((comparison) => comparison.prometheus === decision)} of ${count((comparison) => comparison.recording === decision)}`;
      const undecided = count(({ prometheus }) => prometheus === 'too little data');
      return `| ${[want, group.length, formatCounts('keep'), formatCounts('change'), undecided, count((comparison) => comparison.contradicts)].join(' | ')} |`;
    },
  );
  return [
    '| targets | questions | keep | change | cannot tell | contradictions |',
    '|---|--:|--:|--:|--:|--:|',
    ...rows,
    '',
  ].join('\n');
}
