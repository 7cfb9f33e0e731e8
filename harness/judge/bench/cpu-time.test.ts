import { expect, test } from 'vitest';
import { getThreadCpuTime } from './cpu-time.ts';

test.runIf(process.platform === 'linux')(
  'the clock of a thread advances between the ticks of the scheduler',
  () => {
    const readings = Array.from({ length: 1000 }, getThreadCpuTime);
    expect(new Set(readings).size).toBeGreaterThan(100);
  },
);
