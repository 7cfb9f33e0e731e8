import { applyThroughoutFault, defineFault } from './define.ts';

export default defineFault({
  name: 'stall',
  description: 'blocks the event loop, as in a long GC pause, so that the node handles no timers or messages',
  target: 'node',
  params: {},
  effects: (_, context) => applyThroughoutFault(context, { kind: 'stalled', node: context.node }),
});
