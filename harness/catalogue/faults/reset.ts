import { applyThroughoutFault, defineFault } from './define.ts';

export default defineFault({
  name: 'reset',
  description: 'resets connections, as when a NAT or load balancer loses its state',
  target: 'link',
  params: {},
  effects: (_, context) =>
    applyThroughoutFault(context, { kind: 'impairment', links: context.links, impairment: { reset: true } }),
});
