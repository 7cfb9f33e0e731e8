import { applyThroughoutFault, defineFault } from './define.ts';

export default defineFault({
  name: 'pause',
  description: 'freezes the whole process, as during a VM migration, a system suspend or a container freeze',
  target: 'node',
  params: {},
  effects: (_, context) => applyThroughoutFault(context, { kind: 'paused', node: context.node }),
});
