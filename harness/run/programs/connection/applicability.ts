/**
 * Finds the faults that the file of a connection system does not allow. Some show only once it has connected.
 */

import {
  deploysServer,
  endsStreamsMidEvent,
  findMiddleboxTraits,
  getCalledNode,
  getClosedNode,
  getCrashKind,
  getSendingNode,
  getStalledNode,
  isSilentFate,
  targetsNode,
} from '../../../base/effects.ts';
import type { NodeId } from '../../../base/model/cluster.ts';
import type { FaultEffect, FaultEvent } from '../../../base/model/fault.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import { hasSignals } from '../../../base/platform/signals.ts';
import { NO_OFFER } from '../../../base/programs/connection-setup.ts';
import { SKIP_REASON_SEPARATOR } from '../../../base/result/skip-reasons.ts';
import { getNodeRole } from '../../../base/watching.ts';
import { findVirtualCommandLimitation } from '../../cluster/capabilities.ts';
import { getTestedSystem, type TestedConnectionSystem } from './tested-system.ts';

/**
 * Returns why a trial cannot run, or undefined if it can.
 * @param senders the ends that passed a send function to `up()`
 */
export function explainIfInapplicable(
  plan: Pick<TrialPlan, 'faultEvents' | 'pattern'>,
  senders: readonly NodeId[],
): string | undefined {
  const system = getTestedSystem(plan);
  // All reasons come at once, so that following one remedy does not lead to the next skip.
  const reasons = new Set(
    plan.faultEvents.flatMap((event) => explainIfImpossible(event, system, senders) ?? []),
  );
  return reasons.size > 0 ? [...reasons].join(SKIP_REASON_SEPARATOR) : undefined;
}

function explainIfImpossible(
  { effect, until }: FaultEvent,
  { commands, isSimulated, setup }: TestedConnectionSystem,
  senders: readonly NodeId[],
): string | undefined {
  if (!targetsNode(effect)) return undefined;
  const role = getNodeRole(effect.node);
  // A server that closes and returns also tests its client.
  const isRestart = role === 'server' && Number.isFinite(until);
  if (role === setup?.builtInPeer && getClosedNode(effect) !== undefined && !isRestart)
    return `it tests close() of the ${role}, which is built in; export a \`${role}\` of your own`;
  if (endsStreamsMidEvent(effect)) {
    if (role !== 'server') return 'only a server has event streams to end; use `node: server`';
    if (setup?.transport !== 'event-stream') return 'no event stream was seen';
  }
  if (getCalledNode(effect) !== undefined) {
    if (role === 'server') return 'only a client offers functions; use `node: client`';
    if (commands.includes(role) || role === setup?.builtInPeer) return NO_OFFER;
  }
  const limitation =
    isSimulated && commands.includes(role) ? findVirtualCommandLimitation(effect) : undefined;
  if (limitation !== undefined) return `the ${role} is a command, so ${limitation}`;
  const missingSignal =
    isSimulated || hasSignals() ? undefined : explainNeededSignal(effect, commands.includes(role));
  if (missingSignal !== undefined) return missingSignal;
  const sends = getSendingNode(effect) !== undefined;
  if (!sends || senders.includes(effect.node)) return undefined;
  if (role === setup?.builtInPeer) {
    const remedy = role === 'server' ? 'a sample as `message`' : 'a `client` that calls up(socket, send)';
    return `the built-in ${role} sends no messages of your application; export ${remedy}`;
  }
  return commands.includes(role)
    ? `the ${role} takes no messages; give its command \`up\` and \`send: 'stdin'\`, and forward each line`
    : `the ${role} passes no send function to up(); call up(socket, send)`;
}

/** Returns why a live effect cannot run on Windows, or undefined if it needs no signal. */
function explainNeededSignal(effect: FaultEffect, isCommand: boolean): string | undefined {
  if (isCommand && getStalledNode(effect) !== undefined)
    return 'a stall pauses a command, and Windows cannot pause a process; run it on Linux or macOS';
  if (getCrashKind(effect) !== 'stopped') return undefined;
  const reason = 'Windows has no SIGTERM for a graceful shutdown';
  if (isCommand) return `${reason}; run it on Linux or macOS`;
  if (deploysServer(effect)) return undefined;
  return getClosedNode(effect) === undefined ? `${reason}; use \`by: close\`, or --simulate` : undefined;
}

/** A scenario cannot demand that a client which does not watch recovers from a silence that nothing ends. */
export function explainIfUnnoticeable(plan: TrialPlan): string | undefined {
  const { faultEvents, scenario } = plan;
  const last = faultEvents.toSorted((a, b) => a.from - b.from).at(-1);
  const traits = last && findMiddleboxTraits(last.effect);
  const isForgotten = traits?.endsOpen && !traits.endsNew && isSilentFate(traits.fate);
  const mustRecover = scenario.phases.at(-1)!.expect.some(({ trusted }) => trusted !== undefined);
  if (!isForgotten || !mustRecover || getTestedSystem(plan).watchers.includes('client')) return undefined;
  return 'the client is not among the watchers, so it cannot notice a forgotten connection; add it to `watchers`';
}
