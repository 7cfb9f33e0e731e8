import { blocksEventLoop, getSendingNode, targetsLinks } from '../../base/effects.ts';
import type { Clock, Ms } from '../../base/model/cluster.ts';
import type { FaultEffect, FaultEvent } from '../../base/model/fault.ts';
import type { TrialPlan } from '../../base/model/trial-plan.ts';
import { moveToStruckNodes, type StruckNodes } from '../../trace/struck-nodes.ts';
import type { FaultStartOrEnd } from '../../trace/trace.ts';
import type { Cluster, UndoFault } from './cluster.ts';
import { FaultChangeScheduler } from './fault-changes.ts';
import { chooseStruckNodes } from './fault-targets.ts';
import { LinkFaultStarts } from './link-fault-starts.ts';

/**
 * Applies the fault events of a trial plan to a cluster at their scheduled times. Resolves when the plan ends
 * or `stop` is aborted, and rejects if the cluster fails. Faults that last until the end are not reverted.
 * @param onChange Called after a fault has begun or ended.
 */
export function injectFaults(
  plan: Pick<TrialPlan, 'faultEvents' | 'end'>,
  cluster: Cluster,
  clock: Clock,
  stop: AbortSignal,
  onChange: (change: FaultStartOrEnd) => void,
): Promise<void> {
  return new Promise((resolve, reject) => {
    const changes = new FaultChangeScheduler(clock);
    const pendingChanges = new Set<Promise<void>>();
    const activeEffects = new Map<number, FaultEffect>();
    let isOver = false;
    const end = (settle: () => void): void => {
      isOver = true;
      settle();
    };
    const finish = (error?: unknown): void => {
      changes.cancelAll();
      cancelEnd();
      linkFaults.release();
      stop.removeEventListener('abort', onAbort);
      if (error !== undefined) end(() => reject(error));
      else void Promise.allSettled(pendingChanges).then(() => end(resolve));
    };
    const onAbort = (): void => finish();
    const apply = async (
      faultEvent: number,
      change: FaultStartOrEnd['change'],
      act: () => Promise<void>,
      struck: StruckNodes = {},
    ): Promise<void> => {
      const before = clock.now();
      await act();
      if (!isOver) onChange({ faultEvent, change, before, after: clock.now(), ...struck });
    };
    const track = ({ effect }: FaultEvent, work: Promise<void>): void => {
      work.then(() => pendingChanges.delete(work), finish);
      // Stalls are not awaited at the end of the trial, because a stalled node that is also paused never
      // responds.
      if (!blocksEventLoop(effect)) pendingChanges.add(work);
    };
    const linkFaults = new LinkFaultStarts(plan.faultEvents);
    plan.faultEvents.forEach((faultEvent, index) => {
      let undo: UndoFault | undefined;
      let beginning: Promise<void> | undefined;
      const begin = (): Promise<void> => {
        if (beginning) return beginning;
        const struck =
          cluster.leader && chooseStruckNodes(faultEvent, cluster.leader(), activeEffects.values());
        const actual = struck ? moveToStruckNodes(faultEvent, struck) : faultEvent;
        if (struck) activeEffects.set(index, actual.effect);
        const act = async (): Promise<void> => {
          if (getSendingNode(actual.effect) !== undefined) await linkFaults.waitFor(actual.from);
          undo = await (startFault(cluster, actual, plan.end) ?? rejectUnsupportedEffect(actual.effect));
        };
        beginning = apply(index, 'began', act, struck);
        linkFaults.add(faultEvent, beginning);
        track(faultEvent, beginning);
        return beginning;
      };
      // Injecting a fault can take longer than the fault lasts, so the revert waits for the injection.
      // And of two real timers that are a millisecond apart, the later one can fire first.
      const end = (): void => {
        const revert = (): Promise<void> =>
          apply(index, 'ended', async () => {
            activeEffects.delete(index);
            return undo?.();
          });
        const isLinkImpaired = undo !== undefined && targetsLinks(faultEvent.effect);
        track(faultEvent, isLinkImpaired ? revert() : begin().then(revert));
      };
      changes.schedule(faultEvent, 'began', () => void begin());
      if (Number.isFinite(faultEvent.until)) changes.schedule(faultEvent, 'ended', end);
    });
    const cancelEnd = clock.at(plan.end, () => finish());
    if (stop.aborted) finish();
    else stop.addEventListener('abort', onAbort, { once: true });
  });
}

/** Returns undefined if the cluster has no method for the effect. */
function startFault(
  cluster: Cluster,
  { effect, from, until }: FaultEvent,
  end: Ms,
): Promise<UndoFault> | undefined {
  switch (effect.kind) {
    case 'down':
      if (effect.callsClose) return cluster.callClose?.(effect.node, effect.grace ?? 0);
      return cluster.kill(effect.node, effect.silent ?? false, effect.grace, effect.losesState);
    case 'paused':
      if (!effect.asleep) return cluster.pause(effect.node);
      return cluster.sleep?.(effect.node);
    case 'process':
      return cluster.killProcess?.(effect.node, effect.process);
    case 'busy':
      return cluster.busy?.(effect.cores);
    case 'impairment':
      return cluster.impairment(effect.links, effect.impairment);
    case 'slow':
      return cluster.slow?.(effect.node, effect.law);
    case 'clock':
      return cluster.clock?.(effect.node);
    case 'stalled':
      return cluster.stall?.(effect.node, Math.min(until, end) - from);
    case 'wall-clock':
      return cluster.stepWallClock?.(effect.node, effect.by);
    case 'call':
      return cluster.call?.(effect.node, effect.callee);
    case 'cut-event':
      return cluster.endStreamsMidEvent?.(effect.node);
    case 'page':
      return cluster.page?.(effect.node, effect);
    case 'traffic': {
      const { node, bytes, perSecond, burst } = effect;
      return cluster.traffic?.(node, { bytes, perSecond, burst });
    }
  }
}

/** Planning refuses the effects that a cluster lacks, so only a bug in flatline leads here. */
function rejectUnsupportedEffect({ kind }: FaultEffect): Promise<never> {
  return Promise.reject(new Error(`this cluster does not support the effect "${kind}"`));
}
