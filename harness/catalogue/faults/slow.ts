import { distributionTextSchema } from '../../base/stats/distributions.ts';
import { applyThroughoutFault, defineFault } from './define.ts';

export default defineFault({
  name: 'slow',
  description: 'slows down a node, as with swapping, CPU throttling or a failing disk',
  target: 'node',
  params: {
    work: distributionTextSchema.describe(
      'Processing time per message or timer, as a duration or a distribution. The node processes one at a time.',
    ),
  },
  effects: ({ work }, context) =>
    applyThroughoutFault(context, { kind: 'slow', node: context.node, law: work }),
});
