/** Decides which warnings are only advice. Without `--verbose`, a suite only counts them. */

import type { Defect } from '../../../harness/base/result/defects.ts';
import type { Failure, Symptom } from '../../../harness/base/result/failure.ts';
import type { Result } from '../../../harness/base/result.ts';

/** The symptoms that can count as advice. Any other, such as a client that stays down, is shown in full. */
const ADVISED_SYMPTOMS: readonly (Symptom['kind'] | Defect)[] = [
  'false-positive',
  'missed-detection',
  'isolated-leader',
];

/** Whether a failure is only advice. It is not if it also occurs in a scenario without `isAdvice`. */
export function isAdvice(
  { scenarios }: Pick<Result, 'scenarios'>,
  { level, symptom, checks }: Failure,
): boolean {
  if (
    level !== 'warn' ||
    !ADVISED_SYMPTOMS.includes(symptom.kind === 'defect' ? symptom.defect : symptom.kind)
  )
    return false;
  return checks.every(({ scenario }) => scenarios.find(({ id }) => id === scenario)?.isAdvice);
}
