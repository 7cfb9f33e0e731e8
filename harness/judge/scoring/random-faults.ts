/** What faults that come at random could have done to a trial. A figure without false positives must allow for it. */
import type { FaultSpec, Ms, NodeId, TrialPlan } from '../../base/model.ts';
import { oncePer } from '../../base/stats/once.ts';

/** Their ends cause no false positives. */
const CRASHES = ['crash', 'shutdown'];

const randomFaults = oncePer(({ scenario }: TrialPlan): readonly FaultSpec[] => {
  const scored = scenario.phases.filter(({ score }) => score);
  return [...scenario.background, ...scored.flatMap(({ faults }) => faults)].filter(
    ({ fault, every }) => typeof every === 'object' && !CRASHES.includes(fault),
  );
});

/** How long the longest of them lasts on average. */
export function randomFaultLength(plan: TrialPlan): Ms {
  const lengths = randomFaults(plan).map(({ for: length = 0 }) =>
    typeof length === 'object' ? length.mean : length,
  );
  return Math.max(0, ...lengths);
}

/** The most pairs that a fault which did not come could have struck together. */
export function pairsOfAbsentFaults(plan: TrialPlan): number {
  const came = new Set(plan.faultEvents.map(({ fault }) => fault));
  const absent = randomFaults(plan).filter(({ fault }) => !came.has(fault));
  return Math.max(0, ...absent.map((spec) => pairsStruckBy(spec, plan)));
}

function pairsStruckBy({ node, from, to }: FaultSpec, { nodes, links }: TrialPlan): number {
  const isNode = (name: string): boolean => nodes.some(({ id }) => id === name);
  // the name of a group could be that of any node
  const isStruck = (names: string | string[] | undefined, id: NodeId): boolean =>
    names === undefined || [names].flat().some((name) => name === id || !isNode(name));
  if (node === undefined)
    return links.filter((link) => isStruck(from, link.from) && isStruck(to, link.to)).length;
  const struck = nodes.filter(({ id }) => isStruck(node, id));
  return Math.max(
    0,
    ...struck.map(({ id }) => links.filter((link) => link.from === id || link.to === id).length),
  );
}
