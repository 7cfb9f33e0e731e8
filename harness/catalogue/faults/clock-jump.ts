import * as z from 'zod';
import { positiveDuration } from '../../base/util/unit-schemas.ts';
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
    // No default, because a default would change the hash of every scenario with this fault.
    clock: z
      .enum(['all', 'wall'])
      .optional()
      .describe(
        '`all` moves the node’s timers too. `wall` moves only `Date`, and needs a simulation or a connection system (default: all).',
      ),
  },
  effects({ by, direction, clock }, context) {
    const { node } = context;
    const ahead = direction === 'forward' ? by : -by;
    if (clock === 'wall') return applyThroughoutFault(context, { kind: 'wall-clock', node, by: ahead });
    return applyThroughoutFault(context, { kind: 'clock', node, ahead, ppm: 0 });
  },
});
