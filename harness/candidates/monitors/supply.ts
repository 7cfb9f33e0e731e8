/** Gives the definition of a `monitor` its `create`. */

import type { DeadlineSearchContext, DetectorDefinition } from '../../base/detector.ts';
import { memoizeWeak } from '../../base/stats/memoize.ts';
import type { TimedContext } from '../clock/stand-ins.ts';
import { cacheDetectorProbe, identifyCodeVariant } from '../traits/probe-cache.ts';
import { findWrittenTime, getDetectionCeiling } from '../traits/timeout.ts';
import { createBareMonitor, MonitorDetector } from './detector.ts';
import type { MonitorSource } from './instance.ts';
import { probeMonitor } from './probe.ts';
import { InexactReplayRefusal } from './refusal.ts';

type Params = Record<string, unknown>;

/** Audits then cost at most a third of the original's work, besides the first, which is free. */
const AUDIT_SPACING = 4;

type MonitorFunction = NonNullable<DetectorDefinition['monitor']>;

const monitorsWithStrayReports = new WeakSet<MonitorFunction>();
const getHarmlessVariants = memoizeWeak((_: MonitorFunction) => new Set<string>());

/** Lets replays ignore the deferred work of a configuration, and of those that differ from it only in numbers. */
export function allowDeferredWork({ monitor }: DetectorDefinition, params: Params): void {
  getHarmlessVariants(monitor!).add(identifyCodeVariant(params));
}

export function supplyVirtualTimers(definition: DetectorDefinition): DetectorDefinition {
  return {
    ...definition,
    create(params, context: DeadlineSearchContext & TimedContext) {
      if (monitorsWithStrayReports.has(definition.monitor!))
        throw new InexactReplayRefusal('reports after an await, or for another instance');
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
  context: TimedContext,
): MonitorSource {
  const { interval, roundTrip, earlyTimers } = context;
  const monitor = definition.monitor!;
  const longestParam = findWrittenTime(definition, params, () => true, interval);
  return {
    create: ({ suspect, trust }) => monitor(params, { interval, roundTrip, suspect, trust }),
    interval,
    getPhase: () => context.phase ?? 0,
    // A timeout may start at the end of another one.
    maxSilence: 2 * getDetectionCeiling(interval, longestParam),
    earlyTimers,
    onStrayReport: () => void monitorsWithStrayReports.add(monitor),
    onInexactReplay(cause) {
      if (cause === 'trust in a silent peer') throw new InexactReplayRefusal('trusts a silent peer again');
      if (!getHarmlessVariants(monitor).has(identifyCodeVariant(params)))
        throw new InexactReplayRefusal('defers work or draws random numbers');
    },
  };
}

const probeTraits = cacheDetectorProbe((definition, params, interval) =>
  probeMonitor(buildMonitorSource(definition, params, { interval }), definition.memory?.(params) ?? 0),
);
