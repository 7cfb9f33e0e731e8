/**
 * Once a second, a node of Redis Cluster draws five nodes and pings the one with the oldest pong. It also pings
 * any node whose pong is older than half of the timeout. Each message gossips the pong times of a few others, in
 * whole seconds. The timeout counts from the ping, and a link that is silent for half of it is replaced
 * (cluster_legacy.c, clusterCron and clusterSendPing).
 */
import type { Ms } from '../../../base/model/cluster.ts';
import type { SystemTimers } from '../define.ts';
import type { World } from '../world.ts';

const OBSERVER = 0;
const PEER = 1;

/** What one node knows about another. */
interface View {
  pongAt: Ms;
  pingAt: Ms | undefined;
  dataAt: Ms;
  /** When the link to the node was created. Replies on an older one are lost. */
  linkAt: Ms;
}

function startCluster(
  { observer, peer, now, between, sendRefusable, suspect }: World,
  timeout: Ms,
  size: number,
): void {
  const nodes = Array.from({ length: size }, (_, node) => node);
  const views = nodes.map(() =>
    nodes.map((): View => ({ pongAt: 0, pingAt: undefined, dataAt: 0, linkAt: 0 })),
  );
  const getProcess = (node: number) => (node === PEER ? peer : observer);
  const drawNode = (): number => Math.floor(between(0, size));
  const wantedGossip = Math.min(size - 2, Math.max(3, Math.floor(size / 10)));

  const carry = (from: number, to: number, handle: () => void): void => {
    if (from === PEER || to === PEER) getProcess(to).receive(handle);
    else observer.after(0, handle);
  };

  const send = (from: number, to: number, isConnected: () => boolean, handle: () => void): void => {
    const gossip = new Map<number, Ms>();
    for (let draw = 0; draw < 3 * wantedGossip && gossip.size < wantedGossip; draw++) {
      const node = drawNode();
      if (node !== from && node !== to)
        gossip.set(node, 1000 * Math.floor(views[from]![node]!.pongAt / 1000));
    }
    carry(from, to, () => {
      if (!isConnected()) return;
      views[to]![from]!.dataAt = now();
      for (const [node, pongAt] of gossip) {
        const view = views[to]![node]!;
        if (view.pingAt === undefined) view.pongAt = Math.max(view.pongAt, pongAt);
      }
      handle();
    });
  };

  const ping = (from: number, to: number): void => {
    const view = views[from]![to]!;
    view.pingAt ??= now();
    const { linkAt } = view;
    send(
      from,
      to,
      () => true,
      () =>
        send(
          to,
          from,
          () => view.linkAt === linkAt,
          () => {
            view.pongAt = now();
            view.pingAt = undefined;
          },
        ),
    );
  };

  for (const self of nodes) {
    const known = views[self]!;
    let runs = Math.floor(between(0, 10));
    getProcess(self).every(100, () => {
      if (++runs % 10 === 0) {
        const [oldest] = Array.from({ length: 5 }, drawNode)
          .filter((node) => node !== self && known[node]!.pingAt === undefined)
          .sort((a, b) => known[a]!.pongAt - known[b]!.pongAt);
        if (oldest !== undefined) ping(self, oldest);
      }
      for (const node of nodes) {
        const view = known[node]!;
        const { pingAt, pongAt, dataAt, linkAt } = view;
        if (
          pingAt !== undefined &&
          now() - linkAt > timeout &&
          now() - Math.max(pingAt, dataAt) > timeout / 2
        ) {
          view.linkAt = now();
          // The kernel of a paused node still completes the handshake.
          sendRefusable(() => getProcess(self).after(0, () => ping(self, node)));
        }
        if (node !== self && pingAt === undefined && now() - pongAt > timeout / 2) ping(self, node);
      }
      const { pingAt = now(), dataAt } = known[PEER]!;
      if (self === OBSERVER && now() - Math.max(pingAt, dataAt) > timeout) suspect();
    });
  }
}

export default [
  {
    models: ['redis:cluster'],
    otherNodes: 3,
    warmup: 8000,
    start: (world, values, nodes) => startCluster(world, values['cluster-node-timeout']!, nodes),
  },
] satisfies SystemTimers[];
