import * as z from 'zod';
import { defineFault, delay, delaySteps, positiveDelay } from './define.ts';

export default defineFault({
  name: 'ramp',
  description: 'increases the delay gradually, as under growing load',
  target: 'link',
  params: {
    start: delay.prefault('0ms').describe('Delay at the start.'),
    end: positiveDelay.describe('Delay at the end.'),
    steps: z.int().min(1).max(100).default(10).describe('Number of steps from `start` to `end`.'),
  },
  effects: ({ start, end, steps }, context) =>
    delaySteps(context, steps, (progress) => start + (end - start) * progress),
});
