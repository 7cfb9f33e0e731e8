import * as z from 'zod';
import { applyThroughoutFault, defineFault } from './define.ts';

const MAX_PPM = 100_000;

export default defineFault({
  name: 'clock-drift',
  description:
    'makes a clock run fast or slow, as with an overheated oscillator, a VM that loses ticks or an unreachable time server',
  target: 'node',
  params: {
    ppm: z
      .int()
      .min(-MAX_PPM)
      .max(MAX_PPM)
      .meta({ examples: [200] })
      .describe(
        'Clock drift in parts per million. A negative value makes the clock slow. A poor oscillator drifts by 200.',
      ),
  },
  problem: ({ ppm }) => (ppm === 0 ? { param: 'ppm', message: 'must not be 0' } : undefined),
  effects: ({ ppm }, context) =>
    applyThroughoutFault(context, { kind: 'clock', node: context.node, ahead: 0, ppm }),
});
