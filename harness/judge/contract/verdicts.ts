/**
 * Runs the contract's clauses and summarizes the results, for `flatline detectors check` and the site's
 * exercises.
 */
import { getErrorMessage } from '../../base/util/errors.ts';
import { BrokenClause } from './clause.ts';

export interface ClauseVerdict {
  readonly sentence: string;
  readonly broken?: { readonly what: string; readonly fix?: string };
  /** Why the rule could not be judged. It then neither holds nor is broken. */
  readonly notJudged?: string;
}

/** The reason that is given for a rule that was not judged because of Ctrl-C. */
export const INTERRUPTED_REASON = 'the check was interrupted';

export function evaluateClause({ sentence, check }: { sentence: string; check: () => void }): ClauseVerdict {
  try {
    check();
    return { sentence };
  } catch (error) {
    if (error instanceof BrokenClause) return { sentence, broken: { what: error.what, fix: error.fix } };
    return toErrorVerdict(sentence, error);
  }
}

/** Returns the verdict that a rule is broken, because its check threw an unexpected error. */
export function toErrorVerdict(sentence: string, error: unknown): ClauseVerdict {
  return { sentence, broken: { what: `throws an error: ${getErrorMessage(error)}` } };
}

/** Formats a summary line, such as "✓ phi: 20 of 20 rules hold". */
export function formatVerdictSummary(label: string, verdicts: readonly ClauseVerdict[]): string {
  const held = verdicts.filter(({ broken, notJudged }) => !broken && !notJudged).length;
  const unjudged = verdicts.filter(({ notJudged }) => notJudged).length;
  const counts = `${label}: ${held} of ${verdicts.length} rules hold`;
  if (held === verdicts.length) return `✓ ${counts}`;
  if (unjudged === 0) return `✗ ${counts}`;
  return `${held + unjudged === verdicts.length ? '?' : '✗'} ${counts}, and ${unjudged} could not be judged`;
}
