/**
 * Linux probes a quiet connection, and gives up after a number of unanswered probes, or at the first probe that is due
 * after a user timeout (tcp_timer.c, tcp_keepalive_timer). The peer is a host.
 */
import type { Ms } from '../../../base/model/cluster.ts';
import type { SystemTimers } from '../define.ts';
import { sendPing } from '../senders.ts';
import type { World } from '../world.ts';

interface Keepalive {
  readonly idle: Ms;
  readonly gap: Ms;
  readonly probes: number;
  readonly userTimeout?: Ms;
}

function startKeepalive(world: World, { idle, gap, probes, userTimeout }: Keepalive): void {
  const { observer, now, between, suspect } = world;
  const firstProbe = between(0, idle);
  let lastReply = firstProbe - idle;
  let unanswered = 0;
  const probe = (): void => {
    if (userTimeout ? unanswered > 0 && now() - lastReply >= userTimeout : unanswered === probes) suspect();
    unanswered++;
    timer = observer.after(gap, probe);
    sendPing(world, () => {
      lastReply = now();
      unanswered = 0;
      timer.cancel();
      timer = observer.after(idle, probe);
    });
  };
  let timer = observer.after(firstProbe, probe);
}

/** The defaults of Go's listeners (net/dial.go). */
const GO: Keepalive = { idle: 15_000, gap: 15_000, probes: 9 };
const DASK_PROBES = 10;

export default [
  {
    // distributed/comm/tcp.py, set_tcp_timeout
    models: ['dask'],
    when: 'the worker’s host is unreachable',
    otherNodes: 1000,
    start(world, values) {
      const seconds = values['distributed.comm.timeouts.tcp']! / 1000;
      const gap = Math.max(1, Math.floor((seconds - Math.max(2, Math.floor(seconds / 4))) / DASK_PROBES));
      startKeepalive(world, {
        idle: 1000 * (seconds - gap * DASK_PROBES),
        gap: 1000 * gap,
        probes: DASK_PROBES,
      });
    },
  },
  {
    // internal/transport/http2_server.go, NewServerTransport
    models: ['grpc'],
    // On a slow link, the replies to further probes overlap.
    isPessimisticAt: (values) => values['Timeout']! > 2 * GO.gap,
    when: 'the client’s host is unreachable',
    start: (world, values) => startKeepalive(world, { ...GO, userTimeout: values['Timeout']! }),
  },
  {
    // client/pkg/transport/keepalive_listener.go
    models: ['etcd:grpc'],
    when: 'the client’s host is unreachable',
    start: (world) => startKeepalive(world, { ...GO, idle: 30_000 }),
  },
] satisfies SystemTimers[];
