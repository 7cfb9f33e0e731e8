/** The overlapping faults that are judged on real sockets. */

import { Rng } from '../../../base/stats/random.ts';
import { drawOverlappingFaults, type FaultFamily } from '../../fault-judge/runs/fault-combinations.ts';

const SLOW_LINK = { fault: 'latency', delay: '800ms', for: '3s' };
const HOLD = { fault: 'partition', kind: 'hold', at: '1s', for: '1500ms' };

/** Each cell is the faults of one link. They end within 3 s. */
export const CELLS = {
  spike: [{ fault: 'spike', peak: '2s', for: '3s' }],
  shortLatency: [{ fault: 'latency', delay: '1500ms', for: '900ms' }],
  latencyAndHold: [SLOW_LINK, HOLD],
  holdAndDrop: [
    { ...HOLD, at: '0s', for: '3s' },
    { fault: 'partition', kind: 'drop', at: '1s', for: '1s' },
  ],
  twoJitters: [
    { fault: 'latency', delay: '200ms', jitter: '40ms', for: '3s' },
    { fault: 'latency', delay: '100ms', jitter: '40ms', for: '3s' },
  ],
};
export const BANDWIDTH_CELLS = {
  bandwidthAndHold: [
    { fault: 'bandwidth', kilobytesPerSecond: 2, for: '3s' },
    { ...HOLD, at: '0s' },
  ],
  bandwidthAndLatency: [{ fault: 'bandwidth', kilobytesPerSecond: 1, for: '3s' }, SLOW_LINK],
};

export const aimAt = (link: object, faults: readonly object[]): object[] =>
  faults.map((fault) => ({ ...fault, ...link }));

export function drawFaultPairs(count: number, families: readonly FaultFamily[], name: string) {
  return Array.from({ length: count }, (_, seed) =>
    drawOverlappingFaults(new Rng(seed, 'live', name), 2, families, { from: 'all', to: 'all' }),
  );
}
