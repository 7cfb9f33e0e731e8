/** Decides what a scenario that is timed in allowances can ask of the subject, and leaves out the rest. */
import type { FaultSpec, ScenarioBody } from '../../../base/model/scenario.ts';
import type { ScenarioNeed } from '../../../base/scenario-traits.ts';
import { asClusterSystem } from '../../../base/subject.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import type { ResolvedRealSystems } from '../../../candidates/programs/real-systems.ts';
import { LEADER_TARGET_NAME, STORE_TARGET_NAME } from '../../../catalogue/patterns/topology.ts';
import { NeedsClusterError, NeedsLeaderOrStoreError } from '../inapplicable.ts';
import type { ParsedScenario } from '../parse.ts';
import { isTimedForCluster } from '../relative-durations.ts';

const MIN_NODES = 2;
const CLUSTER_NEEDS: readonly ScenarioNeed[] = ['peers', 'leader', 'coordinator'];

export function rejectUnsuitableCluster(
  { body, source, relative }: ParsedScenario,
  systems: ResolvedRealSystems | undefined,
): void {
  const { needs = [] } = body;
  if (!isTimedForCluster(relative) && !needs.some((need) => CLUSTER_NEEDS.includes(need))) return;
  const describe = (reason: string, fix: string) =>
    ({ code: 'unsupported', message: `${source.name} ${reason}`, where: source.file, fix }) as const;
  const cluster = asClusterSystem(systems?.patterns.at(-1));
  if (!systems || !cluster) {
    const reason = 'needs a cluster that flatline can start';
    const fix = 'pass --system with a product such as etcd, or with a file whose `defineSystem` has `run`';
    throw new NeedsClusterError(describe(reason, fix), reason);
  }

  const tooSmall = systems.configured.find(({ system }) => system.run && system.run.members < MIN_NODES);
  if (tooSmall && needs.includes('peers'))
    throw new FlatlineError(
      'unsupported',
      `${source.name} needs ${MIN_NODES} or more nodes, so that one is left when another fails, but ${tooSmall.system.title} has ${tooSmall.system.run!.members}`,
      {
        where: tooSmall.written,
        fix: `set run.members to ${MIN_NODES} or more, or write a scenario of your own`,
      },
    );

  const specs = [...body.background, ...body.phases.flatMap(({ faults }) => faults)];
  const strikes = (name: string) => (spec: FaultSpec) =>
    !(name in body.groups) && [spec.node, spec.from, spec.to].flat().includes(name);
  if (!cluster.stores && specs.some(strikes(STORE_TARGET_NAME))) {
    const reason = 'needs a system with a store';
    const fix = "name the store in the definition, as in run: { store: 'n1' }";
    throw new NeedsLeaderOrStoreError(describe(reason, fix), `${reason}: \`run.store\``);
  }
  // If a scenario strikes other nodes too, a fixed node stands in for the leader.
  const isAboutLeader =
    needs.includes('leader') || (specs.length > 0 && specs.every(strikes(LEADER_TARGET_NAME)));
  if (systems.electing.length === 0 && isAboutLeader) {
    const reason = 'needs a system with a leader';
    const fix = 'add the lines that announce one to the definition, as in run: { leads: [/became leader/] }';
    throw new NeedsLeaderOrStoreError(describe(reason, fix), `${reason}: \`run.leads\``);
  }
  if (needs.includes('coordinator') && !cluster.stores && systems.electing.length > 0) {
    const reason = 'needs a system with a store or a fixed coordinator';
    throw new NeedsLeaderOrStoreError(
      describe(reason, 'run leader-freeze, because this system elects its leader'),
      reason,
    );
  }
}

/**
 * Returns the parts of a scenario in allowances that replace those of its fitted form. Its warm-up gives the
 * cluster time to elect a leader, so it is never shortened. It is meant for any cluster, so a threshold on
 * elections or suspicions is left out unless the systems log them.
 */
export function fitToCluster(
  { body: { warmup, thresholds }, relative }: ParsedScenario,
  { electing, patterns }: ResolvedRealSystems,
): Partial<Pick<ScenarioBody, 'warmup' | 'thresholds'>> {
  if (!isTimedForCluster(relative)) return {};
  const clusters = patterns.flatMap((pattern) => asClusterSystem(pattern) ?? []);
  const unlogged = [
    ...(electing.length < clusters.length ? ['needless_elections'] : []),
    ...(clusters.every(({ lacksLog }) => lacksLog) ? ['false_positives'] : []),
  ];
  const kept = Object.entries(thresholds).filter(([metric]) => !unlogged.includes(metric));
  return { warmup, thresholds: Object.fromEntries(kept) };
}
