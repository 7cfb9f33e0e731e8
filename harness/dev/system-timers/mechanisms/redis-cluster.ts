/**
 * Once a second, a node of Redis Cluster draws five nodes and pings the one with the oldest pong. It also pings
 * any node whose pong is older than half of the timeout. Each message gossips the pong times of a few others, in
 * whole seconds. The timeout counts from the ping (cluster_legacy.c, clusterCron and clusterSendPing).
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
}

function startCluster({ observer, peer, now, between, suspect }: World, timeout: Ms, size: number): void {
  const nodes = Array.from({ length: size }, (_, node) => node);
  const views = nodes.map(() => nodes.map((): View => ({ pongAt: 0, pingAt: undefined, dataAt: 0 })));
  const getProcess = (node: number) => (node === PEER ? peer : observer);
  const drawNode = (): number => Math.floor(between(0, size));
  const wantedGossip = Math.min(size - 2, Math.max(3, Math.floor(size / 10)));

  const send = (from: number, to: number, handle: () => void): void => {
    const gossip = new Map<number, Ms>();
    for (let draw = 0; draw < 3 * wantedGossip && gossip.size < wantedGossip; draw++) {
      const node = drawNode();
      if (node !== from && node !== to)
        gossip.set(node, 1000 * Math.floor(views[from]![node]!.pongAt / 1000));
    }
    getProcess(to).receive(() => {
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
    view.pingAt = now();
    send(from, to, () =>
      send(to, from, () => {
        view.pongAt = now();
        view.pingAt = undefined;
      }),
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
        const { pingAt, pongAt } = known[node]!;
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
    otherValues: { 'cluster-node-timeout': 5000 },
    otherNodes: 3,
    warmup: 8000,
    start: (world, values, nodes) => startCluster(world, values['cluster-node-timeout']!, nodes),
  },
] satisfies SystemTimers[];
