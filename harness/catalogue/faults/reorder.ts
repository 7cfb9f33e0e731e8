import { distributionTextSchema } from '../../base/stats/distributions.ts';
import { percent } from '../../base/util/unit-schemas.ts';
import { applyThroughoutFault, defineFault } from './define.ts';

export default defineFault({
  name: 'reorder',
  description: 'delays some heartbeats so that they arrive out of order, as with multipath routing',
  target: 'link',
  params: {
    rate: percent.describe('Probability that a heartbeat is delayed.'),
    by: distributionTextSchema.describe(
      'The delay, as a duration or a distribution. A delay of more than one interval reorders heartbeats.',
    ),
  },
  effects: ({ rate, by }, context) =>
    applyThroughoutFault(context, {
      kind: 'impairment',
      links: context.links,
      impairment: { draws: [{ adds: 'delay', share: rate, law: by }] },
    }),
});
