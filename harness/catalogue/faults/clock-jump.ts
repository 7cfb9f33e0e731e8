import * as z from 'zod';
import { positiveDuration } from '../../base/util/units.ts';
import { applyThroughoutFault, defineFault } from './define.ts';

export default defineFault({
  name: 'clock-jump',
  description: 'steps a clock, as after an NTP correction, a VM resume or a manual change',
  target: 'node',
  params: {
    by: positiveDuration.describe('Clock offset while the fault lasts.'),
    direction: z
      .enum(['forward', 'back'])
      .default('forward')
      .describe(
        '`forward` fires the skipped timers at once and skips heartbeats. `back` delays timers until the clock has caught up.',
      ),
  },
  effects: ({ by, direction }, context) =>
    applyThroughoutFault(context, {
      kind: 'clock',
      node: context.node,
      ahead: direction === 'forward' ? by : -by,
      ppm: 0,
    }),
});
