import { applyThroughoutFault, defineFault } from './define.ts';

export default defineFault({
  name: 'close',
  description: 'closes open and new connections with a FIN, as a load balancer without a backend does',
  target: 'link',
  together: true,
  params: {},
  effects: (_, context) =>
    applyThroughoutFault(context, {
      kind: 'impairment',
      links: context.links,
      impairment: { middlebox: { does: 'close' } },
    }),
});
