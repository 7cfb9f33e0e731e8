import { applyThroughoutFault, defineFault } from './define.ts';

export default defineFault({
  name: 'hang',
  description: 'accepts connections and never answers them, or those that were open, as a stuck proxy does',
  target: 'link',
  together: true,
  params: {},
  effects: (_, context) =>
    applyThroughoutFault(context, {
      kind: 'impairment',
      links: context.links,
      impairment: { middlebox: { does: 'hang' } },
    }),
});
