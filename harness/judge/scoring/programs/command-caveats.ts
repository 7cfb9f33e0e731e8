/** Finds where a live trial treats a command differently from a function, which reports must say. */
import { blocksEventLoop, getCrashedNode, getStalledNode, targetsLinks } from '../../../base/effects.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import type { CommandCaveat } from '../../../base/result.ts';
import { isInVirtualTime, isOnKernelNetwork, listCommandEnds } from '../../../base/subject.ts';
import { getNodeRole } from '../../../base/watching.ts';

export function listCommandCaveats(plan: TrialPlan): CommandCaveat[] {
  if (isInVirtualTime(plan.pattern)) return [];
  const commands = listCommandEnds(plan.pattern);
  const stallsCommand = plan.faultEvents.some(
    ({ effect }) => blocksEventLoop(effect) && commands.includes(getNodeRole(getStalledNode(effect)!)),
  );
  const caveats: CommandCaveat[] = [];
  if (stallsCommand) caveats.push('stall-stops-all-threads');
  if (hidesRefusedAttempts(plan)) caveats.push('refused-attempts-unseen');
  return caveats;
}

/** Through Toxiproxy, a closed port refuses the attempts, and only code inside the client can see them. */
export function hidesRefusedAttempts({ pattern, faultEvents }: TrialPlan): boolean {
  if (isInVirtualTime(pattern) || isOnKernelNetwork(pattern)) return false;
  const refuses = faultEvents.some(({ effect }) =>
    targetsLinks(effect) ? effect.impairment.cut === 'refuse' : getCrashedNode(effect) === 'server',
  );
  return refuses && listCommandEnds(pattern).includes('client');
}
