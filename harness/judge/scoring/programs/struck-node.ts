/** Applies an expectation about `leader` or `follower` to the node that a fault on that target struck. */
import { getCrashKind, getStalledNode } from '../../../base/effects.ts';
import type { Expectation } from '../../../base/model/checks.ts';
import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import type { FaultEvent } from '../../../base/model/fault.ts';
import { asClusterSystem } from '../../../base/subject.ts';
import { formatDurationSpaced } from '../../../base/util/format-time.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import type { JudgedPair } from '../checks/chaos-pairs.ts';
import { notJudged, RULE_HELD, type RuleOutcome } from '../rules/outcome.ts';

interface StruckNode {
  readonly node: NodeId;
  readonly event: FaultEvent;
  /** When the fault began. */
  readonly at: Ms;
}

/** Returns the node of the latest fault on the expectation's target that began before its deadline. */
export function findStruckNode(
  { movingTarget, from }: Expectation,
  { plan, faultRecords }: RecordedTrial,
): StruckNode | undefined {
  if (movingTarget === undefined) return undefined;
  const struck = faultRecords.flatMap(({ faultEvent, began: [at] }): StruckNode[] => {
    const event = plan.faultEvents[faultEvent]!;
    const node = {
      leader: event.leaderInsteadOf,
      follower: event.follower?.insteadOf,
      coordinator: getStalledNode(event.effect),
    }[movingTarget];
    return node !== undefined && event.from < from ? [{ node, event, at }] : [];
  });
  return struck.toSorted((a, b) => a.at - b.at).at(-1);
}

/**
 * In a cluster with a leader or a controller, one suspicion before the deadline is enough, because the election
 * that it starts ends the monitoring by the other nodes. Returns undefined for a cluster without such a
 * role, in which the expectation applies as it does to a fixed node.
 */
export function judgeStruckNodeDetection(
  { from: deadline }: Expectation,
  trial: RecordedTrial,
  pairs: readonly JudgedPair[],
  struck: StruckNode,
): RuleOutcome | undefined {
  const monitors = pairs.filter((pair) => isMonitoring(trial, pair, struck));
  const [first] = monitors;
  if (!first) return notJudged('unmonitored');
  if (!trial.product?.leadership && !first.truth.watched) return undefined;

  const { node, at } = struck;
  const hasSuspected = ({ opinion }: JudgedPair): boolean =>
    opinion.spans('suspect', at, deadline).length > 0;
  if (monitors.some(hasSuspected)) return RULE_HELD;
  return {
    kind: 'violated',
    violation: `no node suspected ${node} within ${formatDurationSpaced(deadline - at)} of the ${struck.event.fault}`,
    symptom: {
      kind: 'missed-detection',
      node: first.observation.link.to,
      peer: node,
      since: at,
      at: deadline,
    },
  };
}

function isMonitoring(
  { plan, product }: RecordedTrial,
  { observation, truth }: JudgedPair,
  { node, event, at }: StruckNode,
): boolean {
  const { observed, lives, watched } = truth;
  if (observation.link.from !== node || observed.from > at || observed.until <= at) return false;
  const system = asClusterSystem(plan.pattern);
  const crashKind = getCrashKind(event.effect);
  if (crashKind === 'stopped' && system?.announcesShutdown) return false;
  if (watched) {
    const crash = crashKind && lives.find(({ crashed, until }) => crashed && until >= at)?.until;
    const lostAt = crash ?? at;
    return watched.some(({ from, until }) => from <= lostAt && lostAt < until);
  }
  // The definition has roles, but nothing shows who held them.
  if (system?.roles.length) return false;
  if (!product?.leadership) return true;
  // Without `judges`, only the logs tell whether the nodes monitor their leader, and whether followers too.
  const { leaders = [], reported = [] } = product;
  const wasLeader = leaders.findLast((change) => change.at <= at)?.node === node;
  const hasLed = (peer: NodeId): boolean => leaders.some((change) => change.node === peer);
  return reported.some(({ from }) => (wasLeader && from === node) || !hasLed(from));
}
