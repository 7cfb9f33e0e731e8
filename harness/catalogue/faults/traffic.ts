import * as z from 'zod';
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
    burst: z.int().min(0).max(10_000).default(0).describe('Messages sent at once when the fault starts.'),
  },
  problem({ perSecond, burst }) {
    if (perSecond > 0 || burst > 0) return undefined;
    return { param: 'perSecond', message: 'nothing to send: set `perSecond` or `burst`' };
  },
  effects: ({ bytes, perSecond, burst }, context) =>
    applyThroughoutFault(context, { kind: 'traffic', node: context.node, bytes, perSecond, burst }),
});
