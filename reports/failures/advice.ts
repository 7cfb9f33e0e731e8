/** Tells the warnings that a terminal only lists in its closing line of advice. */

import type { Defect } from '../../harness/base/result/defects.ts';
import type { Failure, Symptom } from '../../harness/base/result/failure.ts';
import type { Result } from '../../harness/base/result.ts';
import { createTextBlock, type ReportBlock } from '../model.ts';
import { listFailuresOfScenario } from './explained.ts';

/** A client that stays down is more than advice, and so is the violation of any other rule. */
const ADVISED_SYMPTOMS: readonly (Symptom['kind'] | Defect)[] = [
  'false-positive',
  'missed-detection',
  'isolated-leader',
];

/** A cause that an ordinary scenario shows too is shown in full. */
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
