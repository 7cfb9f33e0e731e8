/** Whether real systems can run on this machine, as both forms of `doctor` say it. */
import type { FlatlineError } from '../../base/util/errors.ts';
import type { CheckedItem } from './checklist.ts';

/** @param problem why there can be no sandbox */
export function sandboxItem(problem: FlatlineError | undefined): CheckedItem {
  const works = 'this machine can run real systems in network namespaces';
  return { name: 'sandbox', text: problem?.message ?? works, problem: problem?.fix };
}

/** The same for `--json`. */
export function sandboxField(
  problem: FlatlineError | undefined,
): 'works' | { readonly problem: string; readonly fix: string | undefined } {
  return problem ? { problem: problem.message, fix: problem.fix } : 'works';
}
