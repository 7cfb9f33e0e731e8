import type { PatternCluster, PatternNode } from './define.ts';

/** A node on which nothing ever happens, to see what a pattern does when it starts. */
export function idleNode({ size, interval }: PatternCluster): PatternNode {
  const nothing = (): void => undefined;
  return {
    self: 0,
    size,
    interval,
    incarnation: 0,
    now: () => 0,
    random: () => 0.5,
    after: () => nothing,
    timer: () => ({ set: nothing, stop: nothing }),
    every: nothing,
    send: nothing,
    heard: nothing,
    think: nothing,
  };
}
