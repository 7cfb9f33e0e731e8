/** Blames a step of a wall clock for a failure of a cluster that a replay without the step does not have. */
import { getWallClockStep } from '../../../base/effects.ts';
import type { Symptom } from '../../../base/result/failure.ts';
import { formatLength } from '../../scoring/programs/trial-wording.ts';
import { type ClusterContext, type ClusterFinding, formatClusterTime } from './rule.ts';

export function diagnoseClockStep(context: ClusterContext, symptom: Symptom): ClusterFinding | undefined {
  const { history, needs, stores } = context;
  const { index } = history;
  const steps = index.faults.flatMap((fault) => {
    const step = getWallClockStep(fault.effect);
    return step && fault.from <= symptom.at ? [{ ...fault, node: step.node, by: step.by }] : [];
  });
  const ofStore = needs.storeClockSteps ? steps.findLast(({ node }) => stores.includes(node)) : undefined;
  const ofInvolved = steps.findLast(({ node }) => node === symptom.node || node === symptom.peer);
  const step = ofStore ?? ofInvolved ?? steps.at(-1);
  if (needs.clockSteps !== true || !step) return undefined;
  const reads = index.list('wall-clock-read', step.node, {
    after: step.from - index.sameMoment,
    until: symptom.at + index.sameMoment,
  });
  // Of several lines, such as that of a logger, only the first in the callback of a suspicion has decided.
  const onlyLine = new Set(reads.map(({ site }) => site)).size === 1 ? reads[0] : undefined;
  const inSuspicion = reads.find(
    ({ at }) => symptom.kind === 'false-positive' && symptom.at - at <= index.sameMoment,
  );
  const read = inSuspicion ?? onlyLine;
  const direction = step.by < 0 ? 'back' : 'forward';
  const change = `stepped ${direction} by ${formatLength(Math.abs(step.by))} at ${formatClusterTime(context, step.from)}`;
  return {
    diagnosis: ofStore
      ? {
          rule: 'store-wall-clock',
          cause: 'The lease depends on the wall clock of the store.',
          evidence: `The wall clock of the store ${step.node} ${change}. A replay without the steps of the store’s clock does not fail in this way.`,
          fix: 'Let the store expire leases by a monotonic clock, and wait out a whole lease after it starts. If the store is not yours, keep its clock from stepping, or let the candidates time the lease themselves.',
        }
      : {
          rule: 'wall-clock',
          cause: 'A timeout, a lease or an epoch depends on the wall clock.',
          evidence: `The wall clock of ${step.node} ${change}. A replay without steps of the clock does not fail in this way.`,
          fix: 'Measure durations with a monotonic clock or a timer, and never compare the times of two nodes. An epoch or a generation must grow at each restart, even if the wall clock has stepped back.',
        },
    events: [step.began, read],
    nodes: [step.node],
    call: { site: read?.site },
  };
}
