/** Words the end of a trial, or of a scenario that stops early, for the progress of a run. */
import type { EarlyStop } from '../../../base/model/planned-scenario.ts';
import type { TrialProgressInfo } from '../../../base/progress.ts';
import { pluralize } from '../../../base/util/text.ts';

/**
 * Formats the line for a finished trial, as in "✗ crash (trial 2): failed: no port; reproduce: flatline run
 * crash --seed 42".
 */
export function formatTrialOutcome(trial: TrialProgressInfo, how: string, why?: string): string {
  const outcome = [how, why].filter(Boolean).join(': ');
  const reproduceCommand = how === 'failed' ? `; reproduce: ${trial.again}` : '';
  const mark = { complete: '✓', skipped: '–' }[how] ?? '✗';
  return `${mark} ${formatTrialTitle(trial)}: ${outcome}${reproduceCommand}`;
}

export function formatEarlyStop(
  scenario: string,
  { condition, row, trials }: EarlyStop,
  reproduceCommand: string,
): string {
  const count = pluralize(trials, 'trial');
  return `■ ${scenario}: stopped after ${count}: ${row} violated ${condition}; reproduce: ${reproduceCommand}`;
}

export function formatTrialTitle({
  scenario,
  trialIndex,
  trialCount,
  system,
}: Pick<TrialProgressInfo, 'scenario' | 'trialIndex' | 'trialCount' | 'system'>): string {
  const name = system === undefined ? scenario : `${scenario}, ${system}`;
  return trialCount > 1 ? `${name} (trial ${trialIndex + 1})` : name;
}
