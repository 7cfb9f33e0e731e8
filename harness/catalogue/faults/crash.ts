import * as z from 'zod';
import { applyThroughoutFault, defineFault } from './define.ts';

export default defineFault({
  name: 'crash',
  description: 'kills a node (SIGKILL), and restarts it as a new process when the fault ends',
  target: 'node',
  params: {
    exact: z
      .boolean()
      .optional()
      .describe(
        'Crash exactly at `at` (default: up to one interval later, to spread crashes evenly between two heartbeats).',
      ),
    sockets: z
      .enum(['closed', 'silent'])
      .optional()
      .describe(
        '`closed` (default) closes the sockets, as in a process crash. `silent` leaves them open, as in a host failure. Only real systems can tell the difference.',
      ),
    state: z
      .enum(['kept', 'lost'])
      .optional()
      .describe(
        '`lost` empties the node’s directory before the restart, and writes its `files` again. Only the nodes of a real cluster have a directory (default: kept).',
      ),
  },
  effects: ({ exact, sockets, state }, context) =>
    applyThroughoutFault(context, {
      kind: 'down',
      node: context.node,
      ...(exact && { exact: true as const }),
      ...(sockets === 'silent' && { silent: true as const }),
      ...(state === 'lost' && { losesState: true as const }),
    }),
});
