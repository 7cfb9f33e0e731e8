/** Tells the warnings that a terminal only lists in its closing line of advice. */
import type { Failure } from '../../harness/base/result/failure.ts';
import type { Result } from '../../harness/base/result.ts';
import { createTextBlock, type ReportBlock } from '../model.ts';
import { listFailuresOfScenario } from './explained.ts';

/** A client that stays down, a violated rule, and a cause that another scenario shows too are more than advice. */
export function isAdvice(
  { scenarios }: Pick<Result, 'scenarios'>,
  { level, symptom, checks }: Failure,
): boolean {
  if (level !== 'warn' || (symptom.kind !== 'false-positive' && symptom.kind !== 'missed-detection'))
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
