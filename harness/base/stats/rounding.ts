/**
 * Rounds like `Math.round`. V8 compiles that function to a branch, which the CPU mispredicts half of the time
 * for random values.
 */
export function roundWithoutBranch(value: number): number {
  const up = Math.ceil(value);
  return up - +(up - 0.5 > value);
}
