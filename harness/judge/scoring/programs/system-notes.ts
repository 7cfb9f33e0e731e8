/** Passes what planning noticed about the real systems of a scenario on to its result. */
import type { Candidate } from '../../../base/model/candidate.ts';
import type { ScenarioResult } from '../../../base/result.ts';
import { asClusterSystem } from '../../../base/subject.ts';

export function collectSystemNotes(
  candidates: readonly Candidate[],
): Pick<ScenarioResult, 'defaultsNotice' | 'likelyStores'> {
  const defaultsNotice = candidates
    .map(({ pattern }) => asClusterSystem(pattern)?.defaultsNotice)
    .find(Boolean);
  const stores = candidates.flatMap(({ label, pattern }) => {
    const node = asClusterSystem(pattern)?.likelyStore;
    return node === undefined ? [] : [[label, node] as const];
  });
  return {
    ...(defaultsNotice !== undefined && { defaultsNotice }),
    ...(stores.length > 0 && { likelyStores: Object.fromEntries(stores) }),
  };
}
