/** Builds an event log from what a trace stores, for a trial whose whole log is not available. */
import { EVENT_LOG_SCHEMA, type EventLog, type TrialEvent } from '../../base/event-log.ts';
import { isInVirtualTime } from '../../base/subject.ts';
import type { RecordedTrial } from '../../trace/trace.ts';

export function buildSummaryLog({ plan, faultRecords, product, end }: RecordedTrial): EventLog {
  const faultChanges = faultRecords.flatMap(({ faultEvent: fault, began, ended }): TrialEvent[] => [
    { at: began[0], kind: 'fault-began', fault },
    ...(ended[0] < end.end ? [{ at: ended[0], kind: 'fault-ended', fault } as const] : []),
  ]);
  return {
    schema: EVENT_LOG_SCHEMA,
    mode: isInVirtualTime(plan.pattern) ? 'simulated' : 'live',
    nodes: plan.nodes.map(({ id }) => id),
    warmup: plan.scenario.warmup,
    faults: plan.faultEvents.map(({ fault, effect }) => ({ name: fault, effect })),
    gaps: [{ kind: 'summary' }],
    sites: [],
    events: [...faultChanges, ...(product?.events ?? [])].sort((a, b) => a.at - b.at),
  };
}
