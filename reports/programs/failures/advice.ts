/**
 * Decides which warnings are only advice. Without `--verbose`, a terminal names their scenarios in one line.
 */

import type { Defect } from '../../../harness/base/result/defects.ts';
import type { Failure, Symptom } from '../../../harness/base/result/failure.ts';
import type { Result } from '../../../harness/base/result.ts';
import { listFailuresOfScenario } from '../../explained.ts';
import { createTextBlock, type ReportBlock } from '../../model.ts';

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

export function buildAdviceBlocks(result: Result): ReportBlock[] {
  const advised = result.scenarios.filter((scenario) =>
    listFailuresOfScenario(result, scenario).some((failure) => isAdvice(result, failure)),
  );
  if (advised.length === 0) return [];
  const names = [...new Set(advised.map(({ name }) => name))];
  return [{ ...createTextBlock(`Advice, which --verbose shows: ${names.join(', ')}.`), isDigest: true }];
}
