import { distributionTextSchema } from '../../base/stats/distributions.ts';
import { percent } from '../../base/util/unit-schemas.ts';
import { applyThroughoutFault, defineFault } from './define.ts';

export default defineFault({
  name: 'duplicate',
  description:
    'delivers heartbeats twice, as with a flooding switch, redundant routes or a spurious retransmission',
  target: 'link',
  params: {
    rate: percent.describe('Probability that a heartbeat arrives twice.'),
    after: distributionTextSchema
      .prefault('1ms')
      .describe('Time between the two copies, as a duration or a distribution.'),
  },
  effects: ({ rate, after }, context) =>
    applyThroughoutFault(context, {
      kind: 'impairment',
      links: context.links,
      impairment: { draws: [{ adds: 'copy', share: rate, law: after }] },
    }),
});
