/** Selects the warnings that change what the verdict or the answer of a run means. */

import type { Result, ResultWarning, ScenarioResult } from '../../../harness/base/result.ts';
import { isBuiltInScenarioFile } from '../../../harness/run/scenario/find.ts';
import { buildReliabilityBlocks } from '../../findings/trust.ts';
import type { ReportBlock } from '../../model.ts';

/** The warnings that say how to write a scenario that measures a settled detector. */
const SCENARIO_ADVICE_IDS: readonly string[] = ['cold-start', 'short-warmup', 'long-rewarm'];

export function buildScreenWarningBlocks(result: Result): ReportBlock[] {
  const rejected = result.scenarios
    .filter(({ rows }) => rows.length > 1)
    .flatMap(({ checks }) => checks.filter(({ verdict }) => verdict === 'fail').map(({ row }) => row));
  const isMoot = ({ id, candidate = '', cliffSide }: ResultWarning): boolean =>
    id === 'cliff' && cliffSide !== 'top' && rejected.includes(candidate);
  const scenarios = result.scenarios.map((scenario) => ({
    ...scenario,
    warnings: scenario.warnings.filter((warning) => !isMoot(warning) && !isIdleAdvice(warning, scenario)),
  }));
  return buildReliabilityBlocks({ ...result, scenarios });
}

/** Nobody edits a built-in scenario, so such advice matters only if it may explain a check that did not pass. */
function isIdleAdvice({ id }: ResultWarning, { file, checks }: ScenarioResult): boolean {
  return (
    SCENARIO_ADVICE_IDS.includes(id) &&
    isBuiltInScenarioFile(file) &&
    checks.every(({ verdict }) => verdict === 'pass')
  );
}
