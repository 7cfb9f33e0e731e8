/** Carries the causes that several runs have accepted into the run that merges them, which replays nothing. */
import type { CheckResult } from '../../base/result/checks.ts';
import type { ScenarioResult } from '../../base/result.ts';
import { withKnownCauses } from '../known-failures.ts';

/**
 * Accepts each failed check whose violations were accepted in every run that had some.
 * @param parts the scenario's result in each run that recorded trials of it; undefined if the run was killed
 */
export function mergeKnownCauses(
  scenario: ScenarioResult,
  parts: readonly (ScenarioResult | undefined)[],
): ScenarioResult {
  const checks = scenario.checks.map((check) => {
    if (check.verdict !== 'fail') return check;
    const ofParts = parts.map((part) =>
      part?.checks.find(({ row, condition }) => row === check.row && condition === check.condition),
    );
    const knownCauses = ofParts.flatMap((ofPart) => ofPart?.knownCauses ?? []);
    const isAccepted = parts.every((part, i) => part !== undefined && !mayHaveNewViolation(ofParts[i]));
    return withKnownCauses(check, knownCauses, isAccepted ? 'all' : 'some');
  });
  return { ...scenario, checks };
}

/** A run does not analyse the false positives of a threshold that they have not yet exceeded. */
function mayHaveNewViolation(check: CheckResult | undefined): boolean {
  if (!check) return false;
  if (check.verdict === 'fail') return !check.known;
  return (check.measured?.value ?? 0) > 0;
}
