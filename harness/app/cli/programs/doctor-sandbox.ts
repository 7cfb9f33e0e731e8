/**
 * Formats the "sandbox" check of `flatline doctor`, which says whether this machine can run real systems in
 * network namespaces.
 */
import type { FlatlineError } from '../../../base/util/errors.ts';
import type { ChecklistItem } from '../checklist.ts';

/**
 * Returns the sandbox check as an item of the checklist.
 * @param problem Why the sandbox is unavailable, or undefined if it works.
 */
export function sandboxChecklistItem(problem: FlatlineError | undefined): ChecklistItem {
  const works = 'this machine can run real systems and --kernel-network in network namespaces';
  return { name: 'sandbox', text: problem?.message ?? works, problem: problem?.fix };
}

/** Returns the sandbox check as the `sandbox` field of `flatline doctor --json`. */
export function sandboxStatusJson(
  problem: FlatlineError | undefined,
): 'works' | { readonly problem: string; readonly fix: string | undefined } {
  return problem ? { problem: problem.message, fix: problem.fix } : 'works';
}
