import * as z from 'zod';
import { applyThroughoutFault, defineFault } from './define.ts';

export default defineFault({
  name: 'pause',
  description: 'freezes the whole process, as during a VM migration, a system suspend or a container freeze',
  target: 'node',
  params: {
    // No default, because a default would change the hash of every scenario with this fault.
    host: z
      .enum(['awake', 'asleep'])
      .optional()
      .describe(
        '`asleep` also stops the node’s timers and its network, and needs programs in virtual time (default: awake).',
      ),
  },
  effects: ({ host }, context) =>
    applyThroughoutFault(context, {
      kind: 'paused',
      node: context.node,
      ...(host === 'asleep' && { asleep: true }),
    }),
});
