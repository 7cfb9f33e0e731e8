/** Finds the time from which nothing keeps the nodes of a cluster from trusting each other. */
import { getCrashKind, getWallClockStep, targetsLinks } from '../../../base/effects.ts';
import type { FaultEffect, Ms } from '../../../base/model.ts';
import type { TimeSpan } from '../../../trace/timeline.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import { listDisturbances } from '../leadership/majority.ts';
import { MAX_TCP_BACKOFF_MS } from '../truth.ts';

export interface CalmPeriod {
  /** The end of the last fault, or of the warm-up. */
  readonly from: Ms;
  /** The time by which TCP has sent again what the faults held up. The allowance counts from here. */
  readonly connectedFrom: Ms;
}

/** Returns undefined if a fault lasts until the trial ends. A step of the wall clock is over at once. */
export function findCalmPeriod(trial: RecordedTrial): CalmPeriod | undefined {
  const { warmup } = trial.plan.scenario;
  const faults = listDisturbances(trial).map((fault) =>
    getWallClockStep(fault.effect) ? { ...fault, until: fault.from } : fault,
  );
  const from = Math.max(warmup, ...faults.map(({ until }) => until));
  if (from >= Math.min(trial.end.end, trial.plan.end)) return undefined;
  return {
    from,
    connectedFrom: Math.max(from, ...faults.map((fault) => addTcpBackoff(fault, fault.effect))),
  };
}

/** Returns the end of a fault, and if it loses packets, of the wait for the next retransmission. */
export function addTcpBackoff({ from, until }: TimeSpan, effect: FaultEffect): Ms {
  const losesPackets = targetsLinks(effect) || getCrashKind(effect) === 'silent';
  return losesPackets ? until + Math.min(until - from, MAX_TCP_BACKOFF_MS) : until;
}
