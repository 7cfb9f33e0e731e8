/** Lists the scenarios that a run skipped. */
import { SKIP_REASON_SEPARATOR } from '../../harness/base/result/skip-reasons.ts';
import type { Result, SkippedScenario } from '../../harness/base/result.ts';
import { pluralize } from '../../harness/base/util/text.ts';
import { listSkips } from '../checks/skipped.ts';
import type { ReportLength } from '../model.ts';
import { createTextBlock, type ReportBlock } from '../model.ts';
import { MAX_LISTED_NAMES } from '../wording/text.ts';

/**
 * Builds one line for each reason, with the scenarios that were skipped for it.
 * @param length `brief` only counts the scenarios, unless they are few
 */
export function buildSkippedScenarioBlocks(result: Result, length: ReportLength = 'full'): ReportBlock[] {
  const skipped = listSkips(result);
  if (skipped.length === 0) return [];
  const entries = length === 'full' ? skipped : skipped.flatMap(splitByReason);
  const items = [...Map.groupBy(entries, ({ reason }) => reason)].map(([reason, scenarios]) => {
    if (scenarios[0]!.notRun)
      return createTextBlock(`Did not run ${pluralize(scenarios.length, 'scenario')}: ${reason}`);
    if (length === 'brief' && skipped.length > MAX_LISTED_NAMES)
      return createTextBlock(formatSkipCount(skipped, reason));
    return createTextBlock(`Skipped ${scenarios.map(({ title }) => title).join(', ')}: ${reason}`);
  });
  return [{ kind: 'list', items }];
}

/** A scenario counts only for its first reason, so that the counts add up to that of the run's tally. */
function formatSkipCount(skipped: readonly SkippedScenario[], reason: string): string {
  const count = skipped.filter((scenario) => splitByReason(scenario)[0]!.reason === reason).length;
  return count > 0 ? `Skipped ${count}: ${reason}` : `Also because ${reason}`;
}

function splitByReason(scenario: SkippedScenario): SkippedScenario[] {
  return scenario.reason.split(SKIP_REASON_SEPARATOR).map((reason) => ({ ...scenario, reason }));
}
