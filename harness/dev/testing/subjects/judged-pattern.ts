import { definePattern, z } from 'flatline';

const WEAR_OUT_MS = 300_000;

/**
 * An all-to-all protocol that leaves suspicion to detectors. The `bug` parameter selects a planted bug, or
 * `none`.
 */
export default definePattern({
  params: {
    bug: z
      .enum([
        'none',
        'never-suspects',
        'always-suspects',
        'ignores-all-peers',
        'ignores-one-peer',
        'deaf-observer',
        'mute-observer',
        'skips-one-link',
        'grudge-after-restart',
        'grudge-after-partition',
        'stops-sending',
        'too-slow',
        'too-many-messages',
        'too-many-bytes',
        'undeclared-payload',
        'never-recovers',
      ])
      .default('none'),
  },
  create({ bug }, node) {
    const startedAt = node.now();
    const peers = Array.from({ length: node.size }, (_, peer) => peer).filter((peer) => peer !== node.self);
    const heardAt = new Map<number, number>();
    const incarnations = new Map<number, number>();
    const banned = new Set<number>();
    const copies = bug === 'too-many-messages' ? 4 : 1;
    const bytes = bug === 'too-many-bytes' ? 1000 : 4;
    const isMute = bug === 'mute-observer' && node.self === 0;
    const isDeaf = bug === 'ignores-all-peers' || (bug === 'deaf-observer' && node.self === 0);
    const vouchedFor = bug === 'never-suspects' ? Number.POSITIVE_INFINITY : bug === 'too-slow' ? 1000 : 0;

    node.every(node.interval, () => {
      if (bug === 'never-recovers' && node.incarnation > 0) return;
      if (bug === 'stops-sending' && node.now() - startedAt > WEAR_OUT_MS) return;
      for (const peer of peers) {
        if (isMute || (bug === 'skips-one-link' && node.self === 1 && peer === 2)) continue;
        if (bug === 'undeclared-payload') node.send(peer, 'state', 'x'.repeat(1000));
        for (let copy = 0; copy < copies; copy++) node.send(peer, 'heartbeat', node.incarnation, bytes);
      }
    });

    return {
      state: () => undefined,
      heartbeat(from, incarnation: number) {
        const hasRestarted = incarnation !== (incarnations.get(from) ?? incarnation);
        const silence = node.now() - (heardAt.get(from) ?? node.now());
        if (bug === 'grudge-after-restart' && hasRestarted) banned.add(from);
        if (bug === 'grudge-after-partition' && !hasRestarted && silence > 1000) banned.add(from);
        heardAt.set(from, node.now());
        incarnations.set(from, incarnation);
        const isIgnored = isDeaf || (bug === 'ignores-one-peer' && from === 2);
        if (!isIgnored && !banned.has(from)) node.heard(from);
        if (bug === 'always-suspects') banned.add(from);
        // Planted bug: any heartbeat also counts as a sign of life from peers that have fallen silent.
        for (const [peer, at] of heardAt) {
          const age = node.now() - at;
          if (age > 2 * node.interval && age < vouchedFor) node.heard(peer);
        }
      },
    };
  },
});
