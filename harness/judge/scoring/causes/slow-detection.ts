/** Likely causes of slow detections, and of crashes that were never detected. */
import type { Ms } from '../../../base/model.ts';
import { median } from '../../../base/stats/arrays.ts';
import { formatDurationAbbreviated } from '../../../base/util/format-time.ts';
import { type Cause, type CrashInContext, type FailureContext, MOST } from './context.ts';

export interface SlowDetections {
  /** Crashes that one observer detected too late or not at all. */
  readonly slow: readonly CrashInContext[];
  /** All crashes that the check is about, the slow ones included. */
  readonly all: readonly CrashInContext[];
  /** The longest detection time allowed; undefined if any detection is fast enough. */
  readonly limit: Ms | undefined;
  readonly context: FailureContext;
}

/** A gap of this many intervals is an outage. It slows a detector down if it raises the timeout by this factor. */
const OUTAGE = { intervals: 3, factor: 1.5 } as const;

/** The first one that explains most of them is shown. */
export const detectionCauses: readonly Cause<SlowDetections>[] = [
  {
    id: 'outage-remembered',
    sentence: (detections) => {
      const { interval } = detections.context;
      const some = most(
        detections,
        ({ gap, timeout }) =>
          !!gap && gap.length >= OUTAGE.intervals * interval && timeout >= OUTAGE.factor * gap.timeoutBefore,
      );
      if (!some) return undefined;
      const typical = some.find(({ timeout }) => timeout === timeoutOf(some))!;
      const { length, among, timeoutBefore } = typical.gap!;
      return `${countOf(detections, some)} followed an outage that was still in the detector’s window. Of the last ${among} gaps between heartbeats, one lasted ${formatDurationAbbreviated(length)} and raised the timeout from ${formatDurationAbbreviated(timeoutBefore)} to ${formatDurationAbbreviated(typical.timeout)}`;
    },
  },
  {
    id: 'restarted-too-soon',
    sentence: (detections) => {
      const some = most(detections, ({ kind, time, timeout }) => kind === 'missed' && time < timeout);
      if (!some) return undefined;
      const down = median(some.map(({ time }) => time))!;
      return `${countOf(detections, some)} involved a node that restarted before the timeout expired: nodes restarted after ${formatDurationAbbreviated(down)}, but the timeout was ${formatDurationAbbreviated(timeoutOf(some))} (medians)`;
    },
  },
  {
    id: 'warming-up',
    sentence: (detections) => {
      const { memory, warmingUp } = detections.context;
      if (!memory || !Number.isFinite(memory) || warmingUp > 0.5) return undefined;
      const some = most(detections, ({ heard }) => heard < memory);
      const others = detections.all.filter(({ heard }) => heard >= memory);
      if (!some || others.length === 0 || timeoutOf(some) <= timeoutOf(others)) return undefined;
      return `${countOf(detections, some)} occurred before the detector had filled its ${memory}-heartbeat window. The median timeout was ${formatDurationAbbreviated(timeoutOf(some))} until then, and ${formatDurationAbbreviated(timeoutOf(others))} afterwards`;
    },
  },
  {
    id: 'late-timers',
    sentence: (detections) => {
      const { limit } = detections;
      if (limit === undefined) return undefined;
      const some = most(
        detections,
        ({ kind, time, late }) => kind === 'detected' && late > 0 && time - late <= limit,
      );
      if (!some) return undefined;
      return `a busy host caused ${countOf(detections, some)}: they exceeded the limit only because timers fired late (median ${formatDurationAbbreviated(median(some.map(({ late }) => late))!)})`;
    },
  },
  {
    id: 'trusted-again',
    sentence: (detections) => {
      const some = most(detections, ({ wavered }) => wavered);
      return (
        some &&
        `in ${countOf(detections, some)}, the detector suspected the crashed peer, but a late heartbeat restored trust`
      );
    },
  },
  {
    id: 'phase',
    sentence: (detections) => {
      for (const phase of new Set(detections.slow.map((crash) => crash.phase))) {
        const some = most(detections, (crash) => crash.phase === phase);
        const within = detections.all.filter((crash) => crash.phase === phase);
        const others = detections.all.filter((crash) => crash.phase !== phase);
        if (!some || others.length < within.length) continue;
        return `${countOf(detections, some)} occurred in phase "${phase}", where the median timeout was ${formatDurationAbbreviated(timeoutOf(within))} (${formatDurationAbbreviated(timeoutOf(others))} in other phases)`;
      }
      return undefined;
    },
  },
  {
    id: 'timeout-too-long',
    sentence: (detections) => {
      const { limit, context } = detections;
      if (limit === undefined) return undefined;
      const some = most(detections, ({ timeout }) => timeout > limit);
      if (!some) return undefined;
      return `in ${countOf(detections, some)}, the timeout itself exceeded the limit (median ${formatDurationAbbreviated(timeoutOf(some))}; heartbeat interval ${formatDurationAbbreviated(context.interval)})`;
    },
  },
];

/** The slow detections that fit, if they are most of them. */
function most(
  { slow }: SlowDetections,
  fits: (crash: CrashInContext) => boolean,
): readonly CrashInContext[] | undefined {
  const some = slow.filter(fits);
  return some.length > 0 && some.length >= MOST * slow.length ? some : undefined;
}

function countOf({ slow, limit }: SlowDetections, some: readonly CrashInContext[]): string {
  return `${some.length} of ${slow.length} ${limit === undefined ? 'undetected crashes' : 'slow detections'}`;
}

function timeoutOf(some: readonly CrashInContext[]): Ms {
  return median(some.map(({ timeout }) => timeout))!;
}
