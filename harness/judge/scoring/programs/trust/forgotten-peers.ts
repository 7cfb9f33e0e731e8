/** Finds a restarted node that suspects nobody only because it no longer knows its peers. */
import type { Ms } from '../../../../base/model/cluster.ts';
import { asClusterSystem } from '../../../../base/subject.ts';
import { formatDurationSpaced } from '../../../../base/util/format-time.ts';
import { formatList } from '../../../../base/util/text.ts';
import type { ForgottenPeer } from '../../../../trace/trace.ts';
import type { RuleInput } from '../../rules/definition.ts';
import type { RuleViolation } from '../../rules/outcome.ts';
import { formatTrialTime } from '../trial-wording.ts';
import { mayBeUnmonitored } from './monitoring.ts';

/** @param deadline the time by which all nodes have been connected for an allowance */
export function judgeForgottenPeers(input: RuleInput, deadline: Ms): RuleViolation | undefined {
  const { plan, product, end } = input.trial;
  const system = asClusterSystem(plan.pattern);
  // The patterns of built-in systems cover the end of a suspicion, and not every way of learning of a peer.
  if (system?.file === undefined || deadline >= end.end) return undefined;
  const forgotten = (product?.greetings?.forgotten ?? []).filter((entry) => owesGreeting(input, entry));
  const first = forgotten.find(({ hadFiles }) => !hadFiles) ?? forgotten[0];
  if (!first) return undefined;

  const { node, peer, restartedAt: since, hadFiles } = first;
  const peers = forgotten.filter((entry) => entry.node === node).map((entry) => entry.peer);
  const period = `${formatDurationSpaced(end.end - since)} after its restart at ${formatTrialTime(since, plan.scenario)}`;
  const doubt = hadFiles ? '; it may have restored its peers from its files' : '';
  const description = `${node} logged ${formatList(peers.sort())} as up at its first start, but not in the ${period}${doubt}`;
  return {
    kind: 'violated',
    violation: description,
    symptom: { kind: 'defect', defect: 'forgotten-peer', description, node, peer, since, at: deadline },
    ...(hadFiles && { canBePolicy: true }),
  };
}

/** What a node logs can depend on its role, and among equals on the order in which they have joined. */
function owesGreeting({ trial, pairs }: RuleInput, { node, peer }: ForgottenPeer): boolean {
  const { greetings, leaders, controllers = [] } = trial.product!;
  const pair = pairs.findLast(({ observation: { link } }) => link.to === node && link.from === peer);
  if (!pair) return false;
  const { watched } = pair.truth;
  if (!watched) return greetings!.wasFullMesh;
  const hasSameRoles = [leaders, controllers].every((changes) =>
    changes.every((change) => change.node === changes[0]!.node),
  );
  const isMonitored = watched.some(({ until }) => until >= trial.end.end);
  return hasSameRoles && isMonitored && !mayBeUnmonitored(trial, pairs, peer);
}
