/** Reports the scenarios that the user lists as known failures. */
import type { Result } from '../../harness/base/result.ts';
import { findKnownFailure, listFixedKnownFailures } from '../known-failures.ts';
import { createTextBlock, type ReportBlock } from '../model.ts';

/** Builds a line for each known failure that still fails. */
export function buildKnownFailureBlocks({ scenarios }: Result): ReportBlock[] {
  return scenarios.flatMap((scenario) => {
    const check = findKnownFailure(scenario);
    if (!check) return [];
    const text = `Known failure: ${scenario.title} › ${check.row}: ${check.condition}: ${check.why}`;
    return createTextBlock(text, 'warning');
  });
}

/** Builds a line for each known failure that passes. */
export function buildFixedFailureBlocks({ scenarios }: Result): ReportBlock[] {
  return scenarios
    .flatMap(listFixedKnownFailures)
    .map((entry) => createTextBlock(`${entry} passed: remove it from the known failures.`, 'pass'));
}
