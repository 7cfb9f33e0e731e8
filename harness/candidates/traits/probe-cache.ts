/**
 * Caches the results of probes, which feed a detector synthetic heartbeats. Every scenario runs the same
 * probes.
 */
import type { DetectorDefinition } from '../../base/detector.ts';
import type { Candidate } from '../../base/model/candidate.ts';
import type { Ms } from '../../base/model/cluster.ts';

/** The most results of a probe that are cached for one detector. A search probes thousands of settings. */
const MAX_CACHED_RESULTS = 64;

export type DetectorProbe<Result> = (
  definition: DetectorDefinition,
  params: Candidate['params'],
  interval: Ms,
  heartbeats: number,
) => Result;

/** Memoizes a probe, which is a function that measures a detector on synthetic heartbeats. */
export function cacheDetectorProbe<Result>(probe: DetectorProbe<Result>): DetectorProbe<Result> {
  const caches = new WeakMap<DetectorDefinition, { key: unknown[]; result: Result }[]>();
  return (definition, params, interval, heartbeats) => {
    const cache = caches.get(definition) ?? [];
    caches.set(definition, cache);
    // Parameters are compared one by one, because a user's schema can produce values that JSON would confuse.
    const key = [interval, heartbeats, ...Object.entries(params).flat()];
    const cached = cache.find((entry) => haveSameElements(entry.key, key));
    if (cached) return cached.result;
    const result = probe(definition, params, interval, heartbeats);
    if (cache.push({ key, result }) > MAX_CACHED_RESULTS) cache.shift();
    return result;
  };
}

function haveSameElements(a: readonly unknown[], b: readonly unknown[]): boolean {
  return a.length === b.length && a.every((value, i) => value === b[i]);
}

/**
 * Returns a key for the string and boolean parameters, which can select other code. Numeric parameters rarely do,
 * and a search tries thousands of their values.
 */
export function identifyCodeVariant(params: Candidate['params']): string {
  return Object.values(params)
    .filter((value) => typeof value === 'string' || typeof value === 'boolean')
    .join();
}
