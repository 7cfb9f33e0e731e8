/** Decides what `flatline compare` does about the parts that it did not compare or could not decide. */

import { relative } from 'node:path';
import { type ComparisonPolicy, describeUncomparedPart } from '../../../reports/sections/comparison-gaps.ts';
import { quoteShellArgument } from '../../base/platform/quoting.ts';
import { escapeForTerminal } from '../../base/util/escape.ts';
import { resolveBaselinePath } from '../../judge/compare/baseline.ts';
import type { CompareResult, ComparisonSide } from '../../judge/compare/result.ts';
import type { Terminal } from './terminal.ts';

interface PolicyFlags {
  readonly strict?: true;
  readonly failOnUncompared?: boolean;
  readonly failOnMissing?: boolean;
  readonly updateBaseline?: string | true;
}

/**
 * @param baselineFile the absolute path of the old side, if it is a baseline
 * @param args the arguments of `flatline`, starting with `compare`
 */
export function buildComparisonPolicy(
  { failOnUncompared = true, failOnMissing = false, updateBaseline, strict }: PolicyFlags,
  baselineFile: string | undefined,
  args: readonly string[],
): ComparisonPolicy {
  const isFailure: ComparisonPolicy['isFailure'] = ({ kind }) =>
    (failOnMissing && (kind === 'configurations' || kind === 'passed over')) ||
    (failOnUncompared && kind !== 'passed over');
  const isStrict = strict === true;
  if (baselineFile === undefined) return { isStrict, isFailure };
  // Saving the baseline again accepts what was not compared.
  if (updateBaseline !== undefined && resolveBaselinePath(updateBaseline) === baselineFile)
    return { isStrict, isFailure: () => false, isAccepted: true };
  const file = baselineFile === resolveBaselinePath(true) ? [] : [toPathArgument(baselineFile)];
  const words = ['flatline', ...args, '--update-baseline', ...file];
  return { isStrict, isFailure, saveCommand: words.map(quoteShellArgument).join(' ') };
}

/** Without a dot or a slash, `--update-baseline` would take the path for a name. */
function toPathArgument(file: string): string {
  const path = relative('.', file);
  return /[./\\]/.test(path) ? path : `./${path}`;
}

/**
 * Leaves out the scenarios that are timed for their detector, unless the old side has them. In a baseline, they
 * would refuse the comparison after every change of that detector.
 */
export function omitNewVaryingScenarios(side: ComparisonSide, { onlyB }: CompareResult): ComparisonSide {
  const scenarios = side.scenarios.filter(
    ({ name, isTimedForDetector, isSituation }) =>
      !(isTimedForDetector && !isSituation && onlyB.includes(name)),
  );
  return { ...side, scenarios };
}

/** Says on stderr what was not compared, if stdout has the result in another format. */
export function logUncomparedParts(
  result: CompareResult,
  policy: ComparisonPolicy,
  terminal: Terminal,
): void {
  const parts = result.uncompared;
  for (const part of parts) {
    const text = describeUncomparedPart(part, result);
    if (policy.isFailure(part)) terminal.log(escapeForTerminal(`FAIL  ${text}`));
    else terminal.warn({ message: `not compared: ${text}`, where: result.a.what });
  }
  if (parts.length > 0 && policy.saveCommand !== undefined)
    terminal.log(`save the baseline again: ${policy.saveCommand}`);
}
