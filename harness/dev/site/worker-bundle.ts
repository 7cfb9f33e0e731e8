/** Lists the modules that are replaced by stand-ins in the web worker that checks exercises. */
import { join, resolve } from 'node:path';
import { packageRoot } from '../../base/util/host.ts';

export const WORKER_NODE_SHIM_PATH: string = join(packageRoot(), 'docs/learn/lab/worker-node.ts');

const inPackage = (...paths: string[]): string[] => paths.map((path) => join(packageRoot(), path));
const loaders = inPackage(
  'harness/base/util/error-place.ts',
  'harness/judge/candidates/bench/memory.ts',
  'harness/judge/candidates/load.ts',
);

const WORKER_OMITTED = join(packageRoot(), 'docs/learn/lab/worker-omitted.ts');
/**
 * Modules that the site's scripts leave out. Pages have no real systems, live runs, interval sweeps,
 * expectations or command line. They show no cluster-wide metrics, link timelines or details of a false positive.
 * An exercise scores one configuration, so it never compares two.
 */
const omitted = inPackage(
  'harness/base/platform/quoting.ts',
  'harness/base/stats/paired-tests.ts',
  'harness/base/util/memory.ts',
  'harness/judge/compare/connection-rows.ts',
  'harness/judge/scoring/allowance-warning.ts',
  'harness/judge/scoring/checks/chaos-rules.ts',
  'harness/judge/scoring/checks/cluster-verdicts.ts',
  'harness/judge/scoring/checks/held-rules.ts',
  'harness/judge/scoring/checks/message-limit.ts',
  'harness/judge/scoring/checks/unmeasured.ts',
  'harness/judge/scoring/cluster.ts',
  'harness/judge/scoring/disagreement.ts',
  'harness/judge/scoring/delivery/delivery.ts',
  'harness/judge/scoring/delivery/list.ts',
  'harness/judge/scoring/in-flight-faults.ts',
  'harness/judge/scoring/checks/expectations.ts',
  'harness/judge/scoring/checks/pattern-gaps.ts',
  'harness/judge/scoring/real-systems/call-warnings.ts',
  'harness/judge/scoring/real-systems/closed-sockets.ts',
  'harness/judge/scoring/real-systems/command-caveats.ts',
  'harness/judge/scoring/real-systems/connection-warnings.ts',
  'harness/judge/scoring/real-systems/failovers.ts',
  'harness/judge/scoring/real-systems/logged-trust.ts',
  'harness/judge/scoring/real-systems/notices.ts',
  'harness/judge/scoring/real-systems/violating-ends.ts',
  'harness/judge/scoring/frontier-finding.ts',
  'harness/judge/scoring/leadership/evidence.ts',
  'harness/judge/scoring/leadership/gaps.ts',
  'harness/judge/scoring/leadership/leads-only.ts',
  'harness/judge/scoring/link-timelines.ts',
  'harness/judge/scoring/live-repeat.ts',
  'harness/judge/scoring/longest.ts',
  'harness/judge/scoring/overhead/process-usage.ts',
  'harness/judge/scoring/paired-crashes.ts',
  'harness/judge/scoring/real-systems/partition-sweep.ts',
  'harness/judge/scoring/real-systems/drops.ts',
  'harness/judge/scoring/real-systems/system-notes.ts',
  'harness/judge/scoring/real-systems/watchers.ts',
  'harness/judge/scoring/scaled-models.ts',
  'harness/judge/scoring/trust/repeated.ts',
  'harness/judge/scoring/validity.ts',
  'harness/run/cluster/fault-targets.ts',
  'harness/run/scenario/chaos/search.ts',
  'harness/run/scenario/cluster-requirement.ts',
  'harness/run/scenario/configuration-timing.ts',
  'harness/run/scenario/leadership.ts',
  'harness/run/scenario/moving-targets.ts',
  'harness/run/scenario/page-requirement.ts',
  'harness/run/scenario/rolling-restart.ts',
  'harness/run/scenario/trust.ts',
  'harness/trace/struck-nodes.ts',
  'reports/chaos.ts',
  'reports/findings/invalid.ts',
  'reports/findings/longer-simulation.ts',
  'reports/findings/partition-sweep.ts',
  'reports/findings/undecided.ts',
  'reports/frontier.ts',
  'reports/known-failures.ts',
  'reports/leadership.ts',
  'reports/next-run.ts',
  'reports/repeated.ts',
  'reports/run-kind.ts',
  'reports/skipped.ts',
  'reports/system-findings.ts',
);

function isReplaced(id: string, importer: string): boolean {
  const path = resolve(importer, '..', id);
  return id === 'node:util' || id === 'node:crypto' || loaders.includes(path);
}

/**
 * Returns the path of the stand-in for an imported module, if it has one. A worker has no file system, so it
 * cannot use the originals that load files.
 */
export function findWorkerStandIn(id: string, importer: string): string | undefined {
  if (omitted.includes(resolve(importer, '..', id))) return WORKER_OMITTED;
  return isReplaced(id, importer) ? WORKER_NODE_SHIM_PATH : undefined;
}
