import * as z from 'zod';
import { positiveDuration } from '../../base/util/unit-schemas.ts';
import { applyThroughoutFault, defineFault } from './define.ts';

export default defineFault({
  name: 'traffic',
  description: 'sends application messages on the connection that carries the heartbeats',
  target: 'node',
  params: {
    bytes: z.int().min(1).max(1_000_000).default(20).describe('Size of each message.'),
    perSecond: z
      .number()
      .min(0)
      .max(1000)
      .default(0)
      .meta({ examples: [4] })
      .describe('Messages per second while the fault lasts.'),
    spacing: z
      .union([positiveDuration, z.array(positiveDuration).min(1)])
      .optional()
      .meta({ examples: ['500ms'] })
      .describe(
        'Least time between two messages, which lowers `perSecond`. Of a list, the shortest applies.',
      ),
    burst: z.int().min(0).max(10_000).default(0).describe('Messages sent at once when the fault starts.'),
  },
  problem({ perSecond, burst }) {
    if (perSecond > 0 || burst > 0) return undefined;
    return { param: 'perSecond', message: 'nothing to send: set `perSecond` or `burst`' };
  },
  effects({ bytes, perSecond: maxPerSecond, spacing = 0, burst }, context) {
    const perSecond = Math.min(maxPerSecond, 1000 / Math.min(...[spacing].flat()));
    return applyThroughoutFault(context, { kind: 'traffic', node: context.node, bytes, perSecond, burst });
  },
});
