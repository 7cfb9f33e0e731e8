/** A system whose settings select each thing that a model can declare. */
import { defineSystem, setting } from '../../../catalogue/systems/model/define.ts';

export default defineSystem({
  transport: 'stream',
  maxPeers: 20,
  conditions: { assumed: 'the client is idle', others: [] },
  settings: {
    interval: setting.duration('2s', 'Time between heartbeats.'),
    timeout: setting.duration('15s', 'Silence before a peer is suspected.'),
    perNode: setting.duration('0s', 'What each node adds to the timeout.'),
    jitter: setting.number(0, 'Spread of the interval, in percent.'),
    pings: setting.number(0, '1 if each heartbeat is the reply to a ping.'),
    deadline: setting.duration(
      '0s',
      'Silence before the holder of the lease gives up, or 0 without a lease.',
    ),
    final: setting.number(0, '1 if the holder cannot renew an expired lease.'),
    retry: setting.duration('0s', 'Time between the retries of a failed renewal, or 0 without retries.'),
  },
  model: ({ interval, timeout, perNode, jitter, pings, deadline, final, retry }, { nodes }) => ({
    interval,
    jitter: jitter / 100,
    ...(pings > 0 && { roundTrip: true }),
    use: 'fixed',
    with: { timeout: timeout + nodes * perNode },
    ...(deadline > 0 && {
      holder: {
        interval: retry || interval,
        use: 'fixed',
        with: { timeout: deadline },
        ...(final > 0 && { final: true }),
      },
    }),
  }),
});
