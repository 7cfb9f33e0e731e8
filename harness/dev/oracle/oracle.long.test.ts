import { expect, test } from 'vitest';
import { listDisagreements } from './disagreements.ts';

const HEARTBEATS = 40_000;
const WINDOWS = 500;

test.each([
  ['steady loss', 1, 'oneshot', 'loss:5% latency:40ms', 'fixed:1.5s fixed:2.5s'],
  ['steady loss on a stream', 0.1, 'stream', 'loss:10% latency:20ms', 'fixed:150ms fixed:350ms'],
  ['partial loss that ends', 1, 'stream', 'loss:80%,for=2s,every=1m', 'fixed:2.5s fixed:10s'],
  ['bursts on a stream', 0.25, 'stream', 'burst-loss:good=5s,bad=300ms,lossBad=80%', 'fixed:1s fixed:5s'],
  ['backoff after a partition', 1, 'stream', 'partition:for=15s,every=5m', 'fixed:20s fixed:30s'],
  [
    'a hold that opens onto an outage',
    1,
    'stream',
    'partition:for=5s,every=1m,kind=hold flapping:down=5s,up=45s',
    'fixed:12s',
  ],
  [
    'an outage with a round trip',
    1,
    'stream',
    'latency:300ms tcp-outage:200ms,for=2s,every=10s',
    'fixed:1.5s',
  ],
  ['an outage with slow heartbeats', 30, 'stream', 'tcp-outage:5s,for=10s,every.mean=5m', 'fixed:32s'],
  [
    'random faults with slow heartbeats',
    30,
    'oneshot',
    'partition:for=10s,every.mean=1m',
    'fixed:45s fixed:75s',
  ],
  ['a period that is a multiple of the interval', 10, 'oneshot', 'partition:for=500ms,every=1m', 'fixed:15s'],
  ['two periods', 1, 'oneshot', 'partition:for=3s,every=1m pause:for=3s,every=30s', 'fixed:4.75s'],
  ['rare flapping', 5, 'oneshot', 'flapping:down=15s,up=2h', 'fixed:12.5s'],
  ['crashes that meet a delay', 1, 'oneshot', 'latency:5s,for=20s,every=1m', 'fixed:7s'],
  ['crashes that meet a pause', 2, 'oneshot', 'stall:for=20s,every=1m', 'fixed:3s'],
  ['spikes and ramps', 1, 'stream', 'spike:2s,for=10s,every=2m ramp:1s,for=10s,every.mean=2m', 'fixed:2.5s'],
  [
    'jitter',
    1,
    'oneshot',
    'latency:200ms,jitter=100ms duplicate:5%',
    'fixed:1.25s chen:alpha=150ms,window=100',
  ],
  ['jitter that reorders', 0.1, 'oneshot', 'latency:300ms,for=200ms,every.mean=2s', 'fixed:250ms'],
  ['reordering', 5, 'oneshot', 'reorder:5%,by=2s', 'fixed:6.25s chen:alpha=1s,window=100'],
  ['retransmissions and an adaptive detector', 1, 'stream', 'loss:2%', 'chen:alpha=150ms,window=100'],
  ['a paused observer', 1, 'oneshot', 'pause:for=3s,every=1m,node=observer loss:10%', 'fixed:2.5s'],
  ['a stalled observer', 1, 'stream', 'stall:for=2s,every.mean=1m,node=observer', 'fixed:2.5s'],
  ['a model', 3, 'stream', 'partition:for=8s,every.mean=2m', 'system:kafka:2.8'],
])('flatline agrees with the reference simulator on %s', async (_, seconds, transport, faults, detectors) => {
  const interval = 1000 * seconds;
  const question = {
    interval,
    transport,
    faults: faults.split(' '),
    detectors: detectors.split(' '),
    nodes: 2,
    length: (HEARTBEATS * interval) / 2,
    seed: 1,
  };
  expect(await listDisagreements(question, WINDOWS)).toEqual([]);
});

const ROUND_TRIP = { roundTrip: true };
const COUNTED_PINGS = 'missed:mode=ping,misses=2,grace=700ms';

test.each([
  ['loss in both directions', ROUND_TRIP, 'oneshot', 'loss:10% latency:200ms', `fixed:2.5s ${COUNTED_PINGS}`],
  ['lost pings on a stream', ROUND_TRIP, 'stream', 'loss:30%,from=observer', `fixed:1.5s ${COUNTED_PINGS}`],
  ['a paused peer', ROUND_TRIP, 'stream', 'pause:for=2.5s,every.mean=1m', `fixed:3.2s ${COUNTED_PINGS}`],
  [
    'a paused pinger',
    ROUND_TRIP,
    'oneshot',
    'pause:for=2s,every.mean=1m,node=observer latency:200ms',
    'fixed:2.5s',
  ],
  ['an outage of both directions', ROUND_TRIP, 'oneshot', 'loss:100%,for=2s,every.mean=1m', 'fixed:2.5s'],
  ['a random interval', { jitter: 0.5 }, 'stream', 'loss:10% pause:for=1s,every.mean=1m', 'fixed:1.7s'],
  [
    'pings at random intervals',
    { ...ROUND_TRIP, jitter: 0.25 },
    'oneshot',
    'loss:5% latency:100ms',
    'fixed:2s',
  ],
] as const)(
  'flatline agrees with the reference simulator on %s',
  async (_, exchange, transport, faults, detectors) => {
    const link = {
      interval: 1000,
      transport,
      ...exchange,
      faults: faults.split(' '),
      detectors: detectors.split(' '),
    };
    const question = { ...link, nodes: 2, length: (HEARTBEATS * 1000) / 2, seed: 1 };
    expect(await listDisagreements(question, WINDOWS)).toEqual([]);
  },
);
