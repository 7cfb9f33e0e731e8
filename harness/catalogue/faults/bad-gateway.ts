import { applyThroughoutFault, defineFault } from './define.ts';

export default defineFault({
  name: 'bad-gateway',
  description: 'answers new connections with HTTP 502, or refuses them if the client has sent no plain HTTP',
  target: 'link',
  together: true,
  params: {},
  effects: (_, context) =>
    applyThroughoutFault(context, {
      kind: 'impairment',
      links: context.links,
      impairment: { middlebox: { does: 'bad-gateway' } },
    }),
});
