/** Keeps the notes of a suite from burying its failures, and says what only `--verbose` shows. */
import type { Result } from '../../../harness/base/result.ts';
import { formatList, pluralize } from '../../../harness/base/util/text.ts';
import { countSkips } from '../../checks/skipped.ts';
import { createTextBlock, type ReportBlock, selectEssentials } from '../../model.ts';
import { MAX_LISTED_NAMES } from '../../wording/text.ts';
import { listCombinedAcceptanceFacts } from '../failures/acceptance.ts';
import { isAdvice } from '../failures/advice.ts';
import { listUnjudgedRules } from '../sections/held-rules.ts';
import { countScreenLines } from './line-count.ts';

/** With the settings, what `--verbose` adds, the verdict and the path of the report, that makes ten lines. */
const MAX_NOTE_LINES_BESIDE_FAILURES = 3;

/**
 * Shows all notes of a run that passed, because they limit what the pass means. A suite that failed shows those
 * that fit.
 * @param blocks the notes, the most important first
 */
export function selectNotes(
  result: Result,
  blocks: readonly ReportBlock[],
  hasFailed: boolean,
): ReportBlock[] {
  const notes = selectEssentials(blocks).flatMap(splitIntoNotes);
  let room = hasFailed && result.scenarios.length > 1 ? MAX_NOTE_LINES_BESIDE_FAILURES : Infinity;
  const shown: ReportBlock[] = [];
  for (const note of notes) {
    room -= countScreenLines(note);
    if (room < 0) break;
    shown.push(note);
  }
  return [...shown, ...buildVerboseHint(result, notes.length - shown.length, shown.length > 0)];
}

/** Whether a screen gives the reasons for the skipped scenarios. It only counts many. */
export function hasFewSkips({ skipped = [] }: Result): boolean {
  return countSkips(skipped).inapplicable <= MAX_LISTED_NAMES;
}

function splitIntoNotes(block: ReportBlock): ReportBlock[] {
  if (block.kind === 'list') return block.items.map((item) => ({ ...block, items: [item] }));
  return block.kind === 'facts' && block.facts.length === 0 ? [] : [block];
}

function buildVerboseHint(result: Result, hiddenNotes: number, hasShownNotes: boolean): ReportBlock[] {
  const isSuite = result.scenarios.length > 1;
  const advice = isSuite ? (result.failures ?? []).filter((failure) => isAdvice(result, failure)) : [];
  const unjudgedRules = new Set(listUnjudgedRules(result).map(({ name }) => name)).size;
  const topics = [
    hiddenNotes > 0 && pluralize(hiddenNotes, hasShownNotes ? 'more note' : 'note'),
    advice.length > 0 && `${pluralize(advice.length, 'piece')} of advice`,
    !hasFewSkips(result) && 'why scenarios were skipped',
    unjudgedRules > 0 && `${pluralize(unjudgedRules, 'rule')} not judged`,
    isSuite && listCombinedAcceptanceFacts(result).length > 0 && 'the flag that accepts all failures',
  ].filter((topic) => topic !== false);
  return topics.length > 0 ? [createTextBlock(`--verbose shows ${formatList(topics)}.`, 'aside')] : [];
}
