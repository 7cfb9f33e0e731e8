export type SlowTier = 'long' | 'nightly';

/** The long tier runs the first case of each kind, and the nightly tier its variations. */
export function selectTierCases<T>(tier: SlowTier, cases: readonly T[], getKind: (item: T) => unknown): T[] {
  const kinds = cases.map(getKind);
  const isFirstOfKind = (index: number): boolean => kinds.indexOf(kinds[index]) === index;
  return cases.filter((_, index) => isFirstOfKind(index) === (tier === 'long'));
}
