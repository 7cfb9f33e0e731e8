/** Makes a scenario with errors readable, so that all other errors are found in the same pass. It never runs. */
import type * as z from 'zod';
import type { Path } from '../../base/util/problems.ts';
import { nearest } from '../../base/util/suggest.ts';

/** Stands where a fault cannot be read, so that the others keep their place. */
const READABLE_FAULT = { fault: 'loss', rate: '1%' };

/** @param known the keys that are allowed at a place */
export function repaired(
  scenario: unknown,
  issues: readonly z.core.$ZodIssue[],
  known: (path: Path) => readonly string[],
): unknown {
  const copy = structuredClone(scenario);
  for (const issue of issues) {
    const path = issue.path as Path;
    const owner = at(copy, path.slice(0, -1));
    const key = path.at(-1);
    if (issue.code === 'unrecognized_keys') {
      const map = at(copy, path);
      if (!isMap(map)) continue;
      for (const wrong of issue.keys) {
        const { [wrong]: value } = map;
        delete map[wrong];
        const meant = nearest(wrong, known(path));
        if (meant !== undefined && !(meant in map)) map[meant] = value;
      }
    } else if (isMap(owner) && key !== undefined) {
      const given = owner[key];
      // 60 without a unit
      if (typeof given === 'number') owner[key] = `${given}s`;
      else delete owner[key];
    }
  }
  return copy;
}

/** Replaces the faults that still cannot be read. */
export function withoutFaults(scenario: unknown, issues: readonly z.core.$ZodIssue[]): unknown {
  const copy = structuredClone(scenario);
  for (const { path } of issues) {
    const faults = path.indexOf('faults');
    const list = faults < 0 ? undefined : at(copy, path.slice(0, faults + 1) as Path);
    if (Array.isArray(list)) list[path[faults + 1] as number] = READABLE_FAULT;
  }
  return copy;
}

function at(value: unknown, path: Path): unknown {
  return path.reduce<unknown>((part, key) => (isMap(part) ? part[key] : undefined), value);
}

function isMap(value: unknown): value is Record<string | number, unknown> {
  return typeof value === 'object' && value !== null;
}
