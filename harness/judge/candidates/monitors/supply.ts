/** Gives the definition of a `monitor` its `create`. */
import type { DeadlineSearchContext, DetectorContext, DetectorDefinition } from '../../../base/detector.ts';
import type { TimedContext } from '../clock/stand-ins.ts';
import { cacheDetectorProbe } from '../probe-cache.ts';
import { findWrittenTime, getDetectionCeiling } from '../timeout.ts';
import { createBareMonitor, MonitorDetector } from './detector.ts';
import type { MonitorSource } from './instance.ts';
import { probeMonitor } from './probe.ts';
import { refuseMonitor } from './refusal.ts';

type Params = Record<string, unknown>;

/** Audits then cost at most a third of the original's work, besides the first, which is free. */
const AUDIT_SPACING = 4;

export const STRAY_REPORT_BEHAVIOUR = 'reports or changes its state after an await, or for another instance';

const monitorsWithStrayReports = new WeakSet<NonNullable<DetectorDefinition['monitor']>>();

export function hasReportedStray({ monitor }: DetectorDefinition): boolean {
  return monitorsWithStrayReports.has(monitor!);
}

export function supplyVirtualTimers(definition: DetectorDefinition): DetectorDefinition {
  return {
    ...definition,
    create(params, context: DeadlineSearchContext & TimedContext) {
      if (hasReportedStray(definition)) throw refuseMonitor(STRAY_REPORT_BEHAVIOUR);
      const source = buildMonitorSource(definition, params, context);
      if (context.skipsDeadlineSearch) return createBareMonitor(source);
      return new MonitorDetector(source, {
        ...probeTraits(definition, params, context.interval, 0),
        timeOfDay: context.timeOfDay ?? 0,
        auditSpacing: AUDIT_SPACING,
        onReplay: context.onSearchStep,
      });
    },
  };
}

export function buildMonitorSource(
  definition: DetectorDefinition,
  params: Params,
  context: DetectorContext,
): MonitorSource {
  const { interval, roundTrip } = context;
  const monitor = definition.monitor!;
  const longestParam = findWrittenTime(definition, params, () => true, interval);
  return {
    create: ({ suspect, trust }) => monitor(params, { interval, roundTrip, suspect, trust }),
    interval,
    getPhase: () => context.phase ?? 0,
    // A timeout may start at the end of another one.
    maxSilence: 2 * getDetectionCeiling(interval, longestParam),
    onStrayReport: () => void monitorsWithStrayReports.add(monitor),
  };
}

const probeTraits = cacheDetectorProbe((definition, params, interval) =>
  probeMonitor(buildMonitorSource(definition, params, { interval }), definition.memory?.(params) ?? 0),
);
