import { expect, test } from 'vitest';
import { defineDetector } from '../../base/detector.ts';
import { loadDetector, registerObjectDetector } from '../loading/load.ts';
import { measureCalmTimeout } from './timeout.ts';

test('a probe is repeated only for other parameters, intervals or lengths, however often the detector is loaded', async () => {
  let created = 0;
  const create = ({ misses }, { interval }) => {
    created++;
    return { heartbeat: (at, seq) => at + misses * interval + seq };
  };
  const file = registerObjectDetector(defineDetector({ params: { misses: 3 }, create }));
  const measureAll = async () => {
    const definition = await loadDetector({ detector: 'mine', file });
    return [
      measureCalmTimeout(definition, { misses: 3 }, 1000, 1),
      measureCalmTimeout(definition, { misses: 4 }, 1000, 1),
      measureCalmTimeout(definition, { misses: 3 }, 2000, 1),
      measureCalmTimeout(definition, { misses: 3 }, 1000, 2),
    ];
  };
  expect(await measureAll()).toEqual([3000, 4000, 6000, 3001]);
  created = 0;
  expect([await measureAll(), created]).toEqual([[3000, 4000, 6000, 3001], 0]);
});
