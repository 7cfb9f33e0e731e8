/** Clusters that already run, and that their users break. */

export { createUniqueDirectory, reserveDirectory } from './directory.ts';
export { breakAgainAndAgain, type TryOrder } from './tries.ts';
export { canReadBack } from './writers.ts';
