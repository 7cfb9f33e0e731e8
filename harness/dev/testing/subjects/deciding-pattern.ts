import { definePattern, z } from 'flatline';

const WEAR_OUT_MS = 300_000;
const HOUR_MS = 3_600_000;

/** An all-to-all protocol with its own timeout. The `bug` parameter selects a planted bug, or `none`. */
export default definePattern({
  counts: 'suspect',
  params: {
    bug: z
      .enum([
        'none',
        'never-suspects',
        'always-suspects',
        'grudge-after-restart',
        'grudge-after-partition',
        'grudge-after-false-positive',
        'grudge-with-long-allowance',
        'stops-suspecting',
        'revives-the-dead',
        'too-slow',
        'too-many-messages',
        'never-recovers',
      ])
      .default('none'),
  },
  allowance: ({ bug }) => (bug === 'grudge-with-long-allowance' ? HOUR_MS : 1000),
  create({ bug }, node) {
    const startedAt = node.now();
    const peers = Array.from({ length: node.size }, (_, peer) => peer).filter((peer) => peer !== node.self);
    const heardAt = new Map<number, number>();
    const incarnations = new Map<number, number>();
    const banned = new Set<number>();
    const timeout = bug === 'too-slow' ? 1500 : bug === 'grudge-after-false-positive' ? 350 : 500;
    const copies = bug === 'too-many-messages' ? 4 : 1;

    const suspects = (peer: number): boolean => {
      if (bug === 'never-suspects') return false;
      if (bug === 'stops-suspecting' && node.now() - startedAt > WEAR_OUT_MS) return false;
      if (bug === 'always-suspects' || banned.has(peer)) return true;
      const silence = node.now() - (heardAt.get(peer) ?? startedAt);
      if (bug === 'revives-the-dead' && silence > 250 && silence < 400) return true;
      return silence > timeout;
    };

    node.every(node.interval, () => {
      const isMute = bug === 'never-recovers' && node.incarnation > 0;
      for (const peer of peers) {
        for (let copy = 0; copy < copies && !isMute; copy++)
          node.send(peer, 'heartbeat', node.incarnation, 4);
        node.think(peer, suspects(peer) ? 'suspect' : 'trust');
      }
    });

    return {
      heartbeat(from, incarnation: number) {
        const hasRestarted = incarnation !== (incarnations.get(from) ?? incarnation);
        const silence = hasRestarted ? 0 : node.now() - (heardAt.get(from) ?? node.now());
        if (bug === 'grudge-after-restart' && hasRestarted) banned.add(from);
        if (bug === 'grudge-with-long-allowance' && hasRestarted) banned.add(from);
        if (bug === 'grudge-after-partition' && silence > 1000) banned.add(from);
        if (bug === 'grudge-after-false-positive' && silence > timeout && silence < 1000) banned.add(from);
        heardAt.set(from, node.now());
        incarnations.set(from, incarnation);
      },
    };
  },
});
