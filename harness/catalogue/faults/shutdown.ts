import * as z from 'zod';
import { positiveDuration } from '../../base/util/unit-schemas.ts';
import { applyThroughoutFault, defineFault } from './define.ts';

export default defineFault({
  name: 'shutdown',
  description:
    'shuts a node down gracefully (SIGTERM), as in a rolling upgrade, and restarts it as a new process when the fault ends',
  target: 'node',
  params: {
    exact: z
      .boolean()
      .optional()
      .describe(
        'Send SIGTERM exactly at `at` (default: up to one interval later, to spread shutdowns evenly between two heartbeats).',
      ),
    grace: positiveDuration
      .prefault('30s')
      .describe(
        'Grace period before SIGKILL. Docker uses 10s, Kubernetes 30s and systemd 90s. Only a real system can use this time to leave the cluster or hand over leadership. For other nodes, a shutdown is the same as a crash.',
      ),
    by: z
      .enum(['signal', 'close', 'close-or-signal'])
      .optional()
      .describe(
        '`close` sends no signal, and calls the function that the `client` or `server` of a connection system has returned. `close-or-signal` sends SIGTERM if there is no such function (default: signal).',
      ),
  },
  effects: ({ exact, grace, by }, context) =>
    applyThroughoutFault(context, {
      kind: 'down',
      node: context.node,
      ...(exact && { exact: true as const }),
      grace,
      ...(by === 'close' && { callsClose: true as const }),
      ...(by === 'close-or-signal' && { callsClose: 'if-returned' as const }),
    }),
});
