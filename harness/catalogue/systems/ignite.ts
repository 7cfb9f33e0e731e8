import type { Ms } from '../../base/model/cluster.ts';
import { defineSystem, millisecondsSetting, type SystemDetectorModel } from './model/define.ts';
import { unmodelledKey } from './model/unmodelled.ts';

/**
 * A node checks the next one in the ring. The timeout runs from the last acknowledgement, and starts again for
 * each further address of the next node.
 */
function modelRingCheck(timeout: Ms, addresses: number): SystemDetectorModel {
  return {
    interval: Math.min(timeout / 3, 500),
    deadlineFrom: 'arrival',
    waits: 'fixed-delay',
    // The attempt on each further address has one timeout, too.
    ...(addresses > 1 && { maxRoundTrip: timeout }),
    use: 'fixed',
    with: { timeout: addresses * timeout },
  };
}

export default defineSystem({
  title: 'Apache Ignite, GridGain',
  version: 'Apache Ignite 2.17.0',
  source: 'IgniteConfiguration.java l.250; ServerImpl.java l.397–401, 3434–3847, 6372–6410',
  verified: 'source',
  protocol: 'token',
  transport: 'stream',
  crash: { who: 'a node', watcher: 'its neighbours in the ring', next: 'its partitions move' },
  settings: {
    failureDetectionTimeout: millisecondsSetting(
      '10s',
      'Time without a reply before the next node in the ring is considered failed.',
      {
        tune: ['2s', '3s', '5s', '10s', '15s', '20s', '30s', '60s'],
      },
    ),
  },
  unmodelled: [
    unmodelledKey(
      ['socketTimeout', 'ackTimeout', 'reconnectCount'],
      'If it is set on TcpDiscoverySpi, Ignite ignores failureDetectionTimeout',
    ),
    unmodelledKey(
      'connectionRecoveryTimeout',
      'A node tries to rejoin the ring for this long before it fails',
      { unless: ['0'] },
    ),
  ],
  model: (values) => modelRingCheck(values.failureDetectionTimeout, 1),
  conditions: {
    assumed: 'the node has one address',
    others: [
      {
        when: 'the node has two addresses',
        model: (values) => modelRingCheck(values.failureDetectionTimeout, 2),
      },
    ],
  },
  limits: 'none',
  note: 'Each address of a node can take one failureDetectionTimeout. failureDetectionTimeout has no effect if TcpDiscoverySpi sets socketTimeout, ackTimeout, maxAckTimeout or reconnectCount. The model omits the repair of the ring, which can take up to connectionRecoveryTimeout (10 s).',
});
