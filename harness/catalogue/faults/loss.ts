import { percent } from '../../base/util/unit-schemas.ts';
import { applyThroughoutFault, defineFault } from './define.ts';

export default defineFault({
  name: 'loss',
  description:
    'drops each heartbeat independently with a fixed probability; on the transport `stream`, TCP retransmits it',
  target: 'link',
  params: {
    rate: percent.describe('Probability of losing a heartbeat.'),
  },
  effects: ({ rate }, context) =>
    applyThroughoutFault(context, { kind: 'impairment', links: context.links, impairment: { loss: rate } }),
});
