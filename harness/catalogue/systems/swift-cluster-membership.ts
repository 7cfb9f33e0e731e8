import type { Ms } from '../../base/model/cluster.ts';
import { defineSystem, durationSetting, numberSetting } from './model/define.ts';
import { FROM_PROBE_TO_ARRIVAL } from './model/link-timing.ts';
import { unmodelledKey } from './model/unmodelled.ts';
import { modelSuspicion } from './swim-suspicion.ts';

const PING_TIMEOUT_MS = 300;
const MAX_LOCAL_HEALTH_MULTIPLIER = 8;

/**
 * Returns the first tick after `time`, counted from a node's first failed ping. Each failed ping makes its ticks
 * one interval further apart, and each answered ping undoes that.
 */
function findTickAfter(time: Ms, interval: Ms, peers: number): Ms {
  const due = Math.floor(time / interval) + 1;
  // With other peers to ping, each failure costs only the second tick after it.
  if (peers > 1) return (due % (peers + 1) === 2 ? due + 1 : due) * interval;
  let tick = 0;
  for (let health = 0; health < MAX_LOCAL_HEALTH_MULTIPLIER && tick < due; health++) tick += 1 + health;
  const slowest = 1 + MAX_LOCAL_HEALTH_MULTIPLIER;
  return (tick + Math.ceil(Math.max(0, due - tick) / slowest) * slowest) * interval;
}

export default defineSystem({
  title: 'Swift Cluster Membership',
  version: 'apple/swift-cluster-membership@8f3b8be',
  source:
    'Sources/SWIM/Settings.swift; SWIMInstance.swift onPeriodicPingTick, onPingResponseTimeout, suspicionTimeout',
  verified: 'source',
  protocol: 'gossip',
  transport: 'oneshot',
  crash: { who: 'a node', watcher: 'its peers', next: 'its peers declare it dead' },
  settings: {
    'lifeguard.suspicionTimeoutMax': durationSetting(
      '10s',
      'Time that a node has to refute an unconfirmed suspicion.',
      {
        tune: ['3s', '5s', '8s', '10s', '15s', '20s', '30s'],
      },
    ),
    'lifeguard.suspicionTimeoutMin': durationSetting(
      '3s',
      'Time that a node has to refute a fully confirmed suspicion.',
    ),
    'lifeguard.maxIndependentSuspicions': numberSetting(
      4,
      'Number of independent suspicions that fully confirm a suspicion.',
    ),
    probeInterval: durationSetting('1s', 'Time between probes.'),
  },
  unmodelled: [
    unmodelledKey(
      'unreachability',
      'A node is then only marked as unreachable, until your code confirms that it is dead',
      { when: ['.enabled'] },
    ),
    unmodelledKey('pingTimeout', 'It sets when a probe fails and a suspicion can begin', {
      unless: [`${PING_TIMEOUT_MS}ms`],
    }),
  ],
  defaultNodes: 3,
  model(values, { nodes }) {
    const interval = values.probeInterval;
    const longest = values['lifeguard.suspicionTimeoutMax'];
    const shortest = values['lifeguard.suspicionTimeoutMin'];
    const maxSuspicions = Math.max(1, values['lifeguard.maxIndependentSuspicions']);
    const probers = Math.max(1, nodes - 1);
    // The node that raises a suspicion counts as its first confirmation.
    const timeouts = Array.from(
      { length: Math.min(probers, maxSuspicions) },
      (_, others) => longest - ((longest - shortest) * Math.log2(others + 2)) / Math.log2(maxSuspicions + 1),
    );
    // Suspicions expire on the tick that sends the pings. Another node's tick may come before the accuser's.
    const expiry = PING_TIMEOUT_MS + timeouts.at(-1)!;
    const accuserTick = findTickAfter(expiry, interval, probers);
    // On a slow link, failed pings slow the ticks on which a suspicion expires.
    const slowestTick = (1 + MAX_LOCAL_HEALTH_MULTIPLIER) * interval;
    const probe = { timeout: PING_TIMEOUT_MS, fatalRoundTrip: timeouts.at(-1)! + slowestTick };
    if (probers === 1)
      return {
        interval,
        deadlineFrom: 'probe',
        waits: 'never',
        maxRoundTrip: PING_TIMEOUT_MS,
        probe,
        use: 'fixed',
        with: { timeout: interval + accuserTick, ...FROM_PROBE_TO_ARRIVAL },
      };
    const model = modelSuspicion({
      interval,
      probers,
      order: 'fixed',
      probeTimeout: PING_TIMEOUT_MS,
      timeouts,
      check: accuserTick - expiry,
    });
    return { ...model, probe, with: { ...model.with, ...FROM_PROBE_TO_ARRIVAL } };
  },
  problem: (values) =>
    values['lifeguard.suspicionTimeoutMax'] < values['lifeguard.suspicionTimeoutMin']
      ? 'suspicionTimeoutMax must not be shorter than suspicionTimeoutMin'
      : undefined,
  note: 'The model covers the time until the first node declares a failure, and its worst case is a p99.9. Each node that confirms a suspicion shortens it, so a cluster of five is faster than one of three.',
});
