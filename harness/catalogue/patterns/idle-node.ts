import type { ClusterSizeAndInterval, PatternNode } from './define.ts';

/** Creates a stub node whose methods do nothing, to inspect what a protocol does when it starts. */
export function createStubNode({ size, interval }: ClusterSizeAndInterval): PatternNode {
  const noop = (): void => undefined;
  return {
    self: 0,
    size,
    interval,
    incarnation: 0,
    now: () => 0,
    random: () => 0.5,
    after: () => noop,
    timer: () => ({ set: noop, stop: noop }),
    every: noop,
    send: noop,
    heard: noop,
    think: noop,
  };
}
