import * as z from 'zod';
import { applyThroughoutFault, defineFault } from './define.ts';

export default defineFault({
  name: 'truncate',
  description:
    'delivers half of the next message and ends the connection, as when a proxy fails during a write',
  target: 'link',
  together: true,
  params: {
    ending: z
      .enum(['reset', 'close', 'forget'])
      .default('reset')
      .describe(
        'The fault that ends the open connections. If no message comes, they end when this fault does.',
      ),
    skip: z.int().nonnegative().default(0).describe('The number of messages that pass whole first.'),
  },
  effects: ({ ending, skip }, context) =>
    applyThroughoutFault(context, {
      kind: 'impairment',
      links: context.links,
      impairment: { middlebox: { does: 'truncate', ending, ...(skip > 0 && { skip }) } },
    }),
});
