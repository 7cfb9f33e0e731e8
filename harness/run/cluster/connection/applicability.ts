/** Finds the faults that the file of a connection system does not allow. Some show only once it has connected. */

import { getSendingNode, targetsNode } from '../../../base/effects.ts';
import type { FaultEffect, NodeId, TrialPlan } from '../../../base/model.ts';
import { getNodeRole } from '../../../catalogue/systems/connection/define.ts';
import { getTestedSystem } from './tested-system.ts';

/** The effects that need code inside the process, and what flatline does for each. */
const IN_PROCESS_EFFECTS: { readonly [kind in FaultEffect['kind']]?: string } = {
  stalled: 'block its event loop',
  'wall-clock': 'step its wall clock',
  traffic: 'make it send messages',
};

/**
 * Returns why a trial cannot run, or undefined if it can.
 * @param senders the ends that passed a send function to `up()`
 */
export function explainIfInapplicable(
  plan: Pick<TrialPlan, 'faultEvents' | 'pattern'>,
  senders: readonly NodeId[],
): string | undefined {
  const { commands, isSimulated } = getTestedSystem(plan);
  for (const { effect } of plan.faultEvents) {
    const action = IN_PROCESS_EFFECTS[effect.kind];
    if (action === undefined || !targetsNode(effect)) continue;
    const role = getNodeRole(effect.node);
    const sends = getSendingNode(effect) !== undefined;
    // In virtual time, the event loop and the clocks of a command are flatline's.
    if (commands.includes(role) && (sends || !isSimulated))
      return `the ${role} is a command, so flatline cannot ${action}`;
    if (sends && !senders.includes(effect.node)) return `the ${role} passes no send function to up()`;
  }
  return undefined;
}
