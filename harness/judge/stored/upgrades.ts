/**
 * Lists the result formats of earlier versions, each with the function that upgrades it to the next format.
 * Stored results must open in every later version, so add an entry for each new format and never remove one.
 */
import { upgradeResultFromSchema6 } from './result-6.ts';

const UPGRADES: ReadonlyMap<unknown, (stored: never) => Stored> = new Map([
  ['flatline-result/6', upgradeResultFromSchema6],
]);

interface Stored {
  readonly schema?: unknown;
}

export function canUpgradeResultSchema(schema: unknown): boolean {
  return UPGRADES.has(schema);
}

/** Upgrades a stored result step by step to the current format. */
export function upgradeStoredResult(stored: Stored): Stored {
  const upgrade = UPGRADES.get(stored.schema);
  return upgrade ? upgradeStoredResult(upgrade(stored as never)) : stored;
}
