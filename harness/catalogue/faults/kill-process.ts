import * as z from 'zod';
import { applyThroughoutFault, defineFault } from './define.ts';

export default defineFault({
  name: 'kill-process',
  description:
    'kills one process on a node of a real system, as the OOM killer does; a supervisor may restart the process at once',
  target: 'node',
  params: {
    process: z
      .string()
      .min(1)
      .meta({ examples: ['postgres'] })
      .describe(
        'The program name, such as `postgres`, or a word of its command line. If flatline started the process, flatline restarts it when the fault ends.',
      ),
  },
  effects: ({ process }, context) =>
    applyThroughoutFault(context, { kind: 'process', node: context.node, process }),
});
