import { positiveDuration } from '../../base/util/unit-schemas.ts';
import { applyThroughoutFault, defineFault } from './define.ts';

export default defineFault({
  name: 'close',
  description: 'closes open and new connections with a FIN, as a load balancer without a backend does',
  target: 'link',
  together: true,
  params: {
    idle: positiveDuration
      .optional()
      .describe(
        'Close only each connection that carries no data for this long, as a proxy does. TCP keepalive is no data.',
      ),
  },
  effects: ({ idle }, context) =>
    applyThroughoutFault(context, {
      kind: 'impairment',
      links: context.links,
      impairment: { middlebox: idle === undefined ? { does: 'close' } : { does: 'close-idle', idle } },
    }),
});
