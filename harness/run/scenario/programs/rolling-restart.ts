/**
 * Extends a scenario with `adapt: [each-follower]`, such as a rolling restart, to every node of a cluster.
 */
import type { ScenarioBody } from '../../../base/model/scenario.ts';
import { asClusterSystem } from '../../../base/subject.ts';
import type { ResolvedRealSystems } from '../../../candidates/programs/real-systems.ts';
import { FOLLOWER_TARGET_NAME } from '../../../catalogue/patterns/topology.ts';
import type { ParsedScenario } from '../parse.ts';

export function repeatForEachFollower(
  { body }: ParsedScenario,
  { members, patterns }: ResolvedRealSystems,
): ScenarioBody {
  const cluster = asClusterSystem(patterns.at(-1));
  if (!cluster || !body.adapt?.includes('each-follower')) return body;
  const followers = members - (cluster.stores?.length ?? 0) - 1;
  const phases = body.phases.flatMap((phase) => {
    const targets = phase.faults.flatMap(({ node, from, to }) => [node, from, to].flat());
    if (!targets.includes(FOLLOWER_TARGET_NAME)) return [phase];
    return Array.from({ length: followers }, (_, i) => ({ ...phase, name: `${phase.name}-${i + 1}` }));
  });
  // If no phase is left, keep the original ones, so that planning reports that the cluster has no follower.
  return phases.length > 0 ? { ...body, phases } : body;
}
