/** The flag that selects a configuration, which the page offers for copying. */
import { findFittedSetting } from '../../../harness/base/fit.ts';
import { quoteShellArgument } from '../../../harness/base/platform/quoting.ts';
import type { ConfigurationSummary } from '../../../harness/judge/scoring/totals/summary.ts';
import { buildSubjectArguments } from '../../findings/next-run.ts';

/** Returns undefined if the label does not select the configuration, as for a detector from a file. */
export function formatSettingFlag({ label, rows }: ConfigurationSummary): string | undefined {
  const { row, scenario } = rows[0]!;
  const fitted = findFittedSetting(scenario, label);
  if (fitted) return `-d ${quoteShellArgument(fitted.argument)}`;
  return scenario.cluster === 'real' ? undefined : buildSubjectArguments([row], scenario.again)?.join(' ');
}
