/** Kubernetes' leader election, node controller and liveness probes. */
import type { Ms } from '../../../base/model/cluster.ts';
import type { SettingValues } from '../../../catalogue/systems/model/define.ts';
import type { SystemTimers } from '../define.ts';
import { FIXED_DELAY, sendPing, startBlockingSender } from '../senders.ts';
import type { World } from '../world.ts';

/** A standby counts the lease from the poll at which it saw the record change (client-go, leaderelection.go). */
function startLeaderElection(world: World, values: SettingValues, requestTimeout: Ms): void {
  const { observer, now, between, suspect } = world;
  const retry = values['retry-period']!;
  const lease = 1000 * Math.floor(values['lease-duration']! / 1000);
  let record = 0;
  let seen = { record, at: 0 };
  // A leader gives up if its requests time out until the renew deadline.
  startBlockingSender(world, { interval: retry, sleep: FIXED_DELAY, requestTimeout }, () => record++);
  observer.every(
    () => retry + between(0, 1.2 * retry),
    () => {
      if (record !== seen.record) seen = { record, at: now() };
      if (now() >= seen.at + lease) suspect();
    },
  );
}

/** The controller dates a renewal by the pass that finds it (node_lifecycle_controller.go, tryUpdateNodeHealth). */
function startNodeController(world: World, values: SettingValues): void {
  const { observer, now, between, suspect } = world;
  let renewals = 0;
  let seen = { renewals, at: 0 };
  const sleep = (interval: Ms): Ms => interval * between(1, 1.04);
  startBlockingSender(world, { interval: 10_000, sleep, requestTimeout: 10_000 }, () => renewals++);
  // The period starts when a pass ends, and a pass takes a moment.
  observer.every(values['node-monitor-period']! + 1, () => {
    if (renewals !== seen.renewals) seen = { renewals, at: now() };
    if (now() > seen.at + values['node-monitor-grace-period']!) suspect();
  });
}

/** A probe blocks the worker, whose ticker keeps one tick for later (kubelet, prober/worker.go). */
function startLivenessProbes(world: World, values: SettingValues): void {
  const { observer, suspect } = world;
  let failures = 0;
  let isProbing = false;
  let hasTick = false;
  const probe = (): void => {
    isProbing = true;
    hasTick = false;
    let hasEnded = false;
    const end = (succeeded: boolean): void => {
      if (hasEnded) return;
      hasEnded = true;
      isProbing = false;
      failures = succeeded ? 0 : failures + 1;
      if (failures >= values['failureThreshold']!) suspect();
      else if (hasTick) probe();
    };
    observer.after(values['timeoutSeconds']!, () => end(false));
    sendPing(world, () => end(true));
  };
  observer.every(values['periodSeconds']!, () => {
    hasTick = true;
    if (!isProbing) probe();
  });
}

export default [
  {
    // resourcelock/interface.go, NewFromKubeconfig; controller-runtime's leader_election.go
    models: ['kubernetes', 'kubernetes:flux'],
    hasRareExtremes: true,
    start: (world, values) => startLeaderElection(world, values, values['renew-deadline']! / 2),
  },
  {
    models: [
      'kubernetes:cert-manager',
      'kubernetes:csi-sidecar',
      'kubernetes:knative',
      'kubernetes:openshift',
    ],
    hasRareExtremes: true,
    start: (world, values) => startLeaderElection(world, values, values['renew-deadline']!),
  },
  {
    models: ['kubernetes:node', 'kubernetes:node-1.31'],
    start: startNodeController,
  },
  {
    models: ['kubernetes:liveness'],
    start: startLivenessProbes,
  },
] satisfies SystemTimers[];
