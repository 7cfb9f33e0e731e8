import { positiveDuration } from '../../base/util/unit-schemas.ts';
import { applyThroughoutFault, defineFault } from './define.ts';

export default defineFault({
  name: 'forget',
  description: 'drops all further packets of a connection while new ones work, as a NAT or a firewall does',
  target: 'link',
  together: true,
  params: {
    idle: positiveDuration
      .optional()
      .describe(
        'Forget each connection that carries no packet for this long (default: forget all open connections when the fault starts).',
      ),
  },
  effects: ({ idle }, context) =>
    applyThroughoutFault(context, {
      kind: 'impairment',
      links: context.links,
      impairment: { middlebox: idle === undefined ? { does: 'forget' } : { does: 'expire', idle } },
    }),
});
