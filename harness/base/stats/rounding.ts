/** Equals `Math.round`, which V8 compiles to a branch that random fractions mispredict half of the time. */
export function roundWithoutBranch(value: number): number {
  const up = Math.ceil(value);
  return up - +(up - 0.5 > value);
}
