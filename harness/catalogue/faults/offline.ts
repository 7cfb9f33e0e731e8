import * as z from 'zod';
import type { FaultEffect } from '../../base/model/fault.ts';
import { applyThroughoutFault, defineFault } from './define.ts';

export default defineFault({
  name: 'offline',
  description: 'takes the network of a page away: new sockets fail at once, and open ones go silent',
  target: 'node',
  params: {
    address: z
      .enum(['same', 'new'])
      .default('same')
      .describe(
        'The address with which the page returns. With the `same`, open sockets deliver what was sent meanwhile. With a `new` one, they stay silent.',
      ),
  },
  effects({ address }, context) {
    const { node } = context;
    const links = [
      { from: node, to: 'server' },
      { from: 'server', to: node },
    ];
    // The link comes first, so that it carries nothing that the page sends when it learns of the change.
    const effects: FaultEffect[] = [
      {
        kind: 'impairment',
        links,
        impairment: address === 'same' ? { cut: 'hold' } : { middlebox: { does: 'forget' } },
      },
      { kind: 'page', node, condition: 'offline' },
    ];
    return effects.flatMap((effect) => applyThroughoutFault(context, effect));
  },
});
