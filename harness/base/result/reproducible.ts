/** Separates the reproducible part of a result from the fields that describe a particular execution. */
import type { Result } from '../result.ts';

/** The keys of a result that record when, where and how the run was executed, and so differ between runs. */
export const NON_REPRODUCIBLE_KEYS = [
  'id',
  'startedAt',
  'tookMs',
  'machine',
  'harnessMemory',
  'simulationSpeed',
  'parts',
  'report',
  // The paths of shrunk failures contain the ID of the run, and a failure's command names such a path.
  'shrunk',
  'failures',
] as const;

/**
 * Returns the result without `NON_REPRODUCIBLE_KEYS`. Simulated runs with the same input agree on the rest.
 */
export function pickReproducibleFields(result: Result): Omit<Result, (typeof NON_REPRODUCIBLE_KEYS)[number]> {
  const kept = Object.entries(result).filter(
    ([key]) => !(NON_REPRODUCIBLE_KEYS as readonly string[]).includes(key),
  );
  return Object.fromEntries(kept) as ReturnType<typeof pickReproducibleFields>;
}
