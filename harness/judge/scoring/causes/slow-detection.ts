/** Likely causes of slow detections, and of crashes that were never detected. */
import type { Ms } from '../../../base/model/cluster.ts';
import { median } from '../../../base/stats/arrays.ts';
import { formatDurationSpaced } from '../../../base/util/format-time.ts';
import {
  type CrashInContext,
  type FailedCheckCause,
  type FailedCheckContext,
  MIN_FRACTION_EXPLAINED_BY_CAUSE,
} from './context.ts';

export interface SlowDetections {
  /** The crashes that were detected too late or not at all, with one entry per observer. */
  readonly slow: readonly CrashInContext[];
  /** All crashes that the check covers, including the slowly detected crashes. */
  readonly all: readonly CrashInContext[];
  /** The longest detection time that the check allows. Undefined if any detection is fast enough. */
  readonly limit: Ms | undefined;
  readonly context: FailedCheckContext;
}

/**
 * A slow detection is blamed on an earlier outage under two conditions. The outage was a gap of at least
 * `intervals` heartbeat intervals, and it multiplied the detector's timeout by at least `factor`. Both values
 * are judgement calls.
 */
const REMEMBERED_OUTAGE_LIMITS = { intervals: 3, factor: 1.5 } as const;

/**
 * The possible causes of slow detections. The first cause that explains most of the slow detections is
 * reported.
 */
export const slowDetectionCauses: readonly FailedCheckCause<SlowDetections>[] = [
  {
    id: 'outage-remembered',
    sentence: (detections) => {
      const { interval } = detections.context;
      const matching = findMajority(
        detections,
        ({ gap, timeout }) =>
          !!gap &&
          Number.isFinite(timeout) &&
          gap.timeoutBefore > 0 &&
          gap.length >= REMEMBERED_OUTAGE_LIMITS.intervals * interval &&
          timeout >= REMEMBERED_OUTAGE_LIMITS.factor * gap.timeoutBefore,
      );
      if (!matching) return undefined;
      const typical = matching.find(({ timeout }) => timeout === computeMedianTimeout(matching))!;
      const { length, among, timeoutBefore } = typical.gap!;
      return `${formatCount(detections, matching)} followed an outage that the detector still remembered. Of the last ${among} gaps between heartbeats, one lasted ${formatDurationSpaced(length)} and raised the timeout from ${formatDurationSpaced(timeoutBefore)} to ${formatDurationSpaced(typical.timeout)}`;
    },
  },
  {
    id: 'restarted-too-soon',
    sentence: (detections) => {
      const matching = findMajority(
        detections,
        ({ kind, time, timeout }) => kind === 'missed' && time < timeout,
      );
      if (!matching) return undefined;
      const down = median(matching.map(({ time }) => time))!;
      return `${formatCount(detections, matching)} involved a node that restarted before the timeout expired: nodes restarted after ${formatDurationSpaced(down)}, but the timeout was ${formatDurationSpaced(computeMedianTimeout(matching))} (medians)`;
    },
  },
  {
    id: 'warming-up',
    sentence: (detections) => {
      const { memory, warmingUp } = detections.context;
      if (!memory || !Number.isFinite(memory) || warmingUp > 0.5) return undefined;
      const matching = findMajority(detections, ({ heard }) => heard < memory);
      const others = detections.all.filter(({ heard }) => heard >= memory);
      if (!matching || others.length === 0 || computeMedianTimeout(matching) <= computeMedianTimeout(others))
        return undefined;
      return `${formatCount(detections, matching)} occurred before the detector had filled its ${memory}-heartbeat window. The median timeout was ${formatDurationSpaced(computeMedianTimeout(matching))} until then, and ${formatDurationSpaced(computeMedianTimeout(others))} afterwards`;
    },
  },
  {
    id: 'late-timers',
    sentence: (detections) => {
      const { limit } = detections;
      if (limit === undefined) return undefined;
      const matching = findMajority(
        detections,
        ({ kind, time, late }) => kind === 'detected' && late > 0 && time - late <= limit,
      );
      if (!matching) return undefined;
      return `a busy host caused ${formatCount(detections, matching)}: they exceeded the limit only because timers fired late (median ${formatDurationSpaced(median(matching.map(({ late }) => late))!)})`;
    },
  },
  {
    id: 'trusted-again',
    sentence: (detections) => {
      const matching = findMajority(detections, ({ wavered }) => wavered);
      return (
        matching &&
        `in ${formatCount(detections, matching)}, the detector suspected the crashed peer, but a late heartbeat restored trust`
      );
    },
  },
  {
    id: 'phase',
    sentence: (detections) => {
      for (const phase of new Set(detections.slow.map((crash) => crash.phase))) {
        const matching = findMajority(detections, (crash) => crash.phase === phase);
        const within = detections.all.filter((crash) => crash.phase === phase);
        const others = detections.all.filter((crash) => crash.phase !== phase);
        if (!matching || others.length < within.length) continue;
        return `${formatCount(detections, matching)} occurred in phase "${phase}", where the median timeout was ${formatDurationSpaced(computeMedianTimeout(within))} (${formatDurationSpaced(computeMedianTimeout(others))} in other phases)`;
      }
      return undefined;
    },
  },
  {
    id: 'timeout-too-long',
    sentence: (detections) => {
      const { limit, context } = detections;
      if (limit === undefined) return undefined;
      const matching = findMajority(detections, ({ timeout }) => timeout > limit);
      if (!matching) return undefined;
      return `in ${formatCount(detections, matching)}, the timeout itself exceeded the limit (median ${formatDurationSpaced(computeMedianTimeout(matching))}; heartbeat interval ${formatDurationSpaced(context.interval)})`;
    },
  },
];

/**
 * Returns the slow detections that match, or undefined if they make up less than two thirds of all slow
 * detections.
 */
function findMajority(
  { slow }: SlowDetections,
  matches: (crash: CrashInContext) => boolean,
): readonly CrashInContext[] | undefined {
  const matching = slow.filter(matches);
  return matching.length > 0 && matching.length >= MIN_FRACTION_EXPLAINED_BY_CAUSE * slow.length
    ? matching
    : undefined;
}

function formatCount({ slow, limit }: SlowDetections, matching: readonly CrashInContext[]): string {
  return `${matching.length} of ${slow.length} ${limit === undefined ? 'undetected crashes' : 'slow detections'}`;
}

function computeMedianTimeout(matching: readonly CrashInContext[]): Ms {
  return median(matching.map(({ timeout }) => timeout))!;
}
