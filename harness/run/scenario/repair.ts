/**
 * Patches an invalid scenario so that it parses, which lets one pass report its remaining errors too. A
 * patched scenario is never run.
 */
import type * as z from 'zod';
import type { KeyPath } from '../../base/util/problems.ts';
import { findClosestName } from '../../base/util/suggest.ts';

/** A valid stand-in for a fault that cannot be parsed, so that the other faults keep their indexes. */
const PLACEHOLDER_FAULT = { fault: 'loss', rate: '1%' };

/**
 * Returns a copy of the scenario with its schema errors patched: misspelt keys are corrected, bare numbers
 * get a unit, and other invalid values are removed.
 * @param allowedKeys returns the keys that are allowed at a path
 */
export function patchSchemaErrors(
  scenario: unknown,
  issues: readonly z.core.$ZodIssue[],
  allowedKeys: (path: KeyPath) => readonly string[],
): unknown {
  const copy = copyAlongIssuePaths(scenario, issues);
  for (const issue of issues) {
    const path = issue.path as KeyPath;
    const owner = valueAt(copy, path.slice(0, -1));
    const key = path.at(-1);
    if (issue.code === 'unrecognized_keys') {
      const map = valueAt(copy, path);
      if (!isMap(map)) continue;
      for (const unknownKey of issue.keys) {
        const { [unknownKey]: value } = map;
        delete map[unknownKey];
        const intendedKey = findClosestName(unknownKey, allowedKeys(path));
        if (intendedKey !== undefined && !(intendedKey in map)) map[intendedKey] = value;
      }
    } else if (isMap(owner) && key !== undefined) {
      const given = owner[key];
      // Assume that a bare number, such as 60, is a duration in seconds.
      if (typeof given === 'number') owner[key] = `${given}s`;
      else delete owner[key];
    }
  }
  return copy;
}

/**
 * Returns a copy of the scenario in which each fault that still fails to parse is replaced by a placeholder.
 */
export function replaceInvalidFaults(scenario: unknown, issues: readonly z.core.$ZodIssue[]): unknown {
  const copy = copyAlongIssuePaths(scenario, issues);
  for (const { path } of issues) {
    const faults = path.indexOf('faults');
    const list = faults < 0 ? undefined : valueAt(copy, path.slice(0, faults + 1) as KeyPath);
    if (Array.isArray(list)) list[path[faults + 1] as number] = PLACEHOLDER_FAULT;
  }
  return copy;
}

/**
 * Copies the objects on the paths of the issues, and shares all others. `structuredClone` would throw for a
 * module that contains a function.
 */
function copyAlongIssuePaths(value: unknown, issues: readonly z.core.$ZodIssue[], depth = 0): unknown {
  if (!isMap(value)) return value;
  const copy = (Array.isArray(value) ? [...value] : { ...value }) as Record<PropertyKey, unknown>;
  for (const [key, nestedIssues] of Map.groupBy(issues, ({ path }) => path[depth])) {
    if (key !== undefined && Object.hasOwn(copy, key))
      copy[key] = copyAlongIssuePaths(copy[key], nestedIssues, depth + 1);
  }
  return copy;
}

function valueAt(value: unknown, path: KeyPath): unknown {
  return path.reduce<unknown>((part, key) => (isMap(part) ? part[key] : undefined), value);
}

function isMap(value: unknown): value is Record<string | number, unknown> {
  return typeof value === 'object' && value !== null;
}
