/** Skips the thresholds that are set for a whole run where they do not apply, if they apply elsewhere in it. */
import type { Threshold, WithSourceLocation } from '../../base/model/checks.ts';
import type { PlannedScenario } from '../../base/model/planned-scenario.ts';
import type { Result } from '../../base/result.ts';
import { appliesToScenario, markSkippedThresholds } from '../../judge/scoring/checks/applicability.ts';
import type { PlannedTraceReplay } from '../../run/recorded.ts';

/** @param continued the run whose failed scenarios these are. A threshold that it skipped stays skipped. */
export function skipInapplicableThresholds(
  scenarios: readonly PlannedScenario[],
  traces: readonly PlannedTraceReplay[],
  continued?: Result,
): PlannedScenario[] {
  const applied = [
    ...scenarios.flatMap((planned) =>
      planned.checks.thresholds.filter((limit) => limit.shared && appliesToScenario(limit, planned)),
    ),
    ...traces.flatMap(({ thresholds }) => thresholds),
  ];
  const appliedKeys = new Set(applied.map(identifyThreshold));
  const wasUndecided = ({ text }: Threshold): boolean =>
    continued!.scenarios.some(({ checks }) =>
      checks.some(({ condition, verdict }) => condition === text && verdict === 'inconclusive'),
    );
  return scenarios.map((planned) =>
    markSkippedThresholds(
      planned,
      (limit) =>
        appliedKeys.has(identifyThreshold(limit)) || (continued !== undefined && !wasUndecided(limit)),
    ),
  );
}

function identifyThreshold({ where, text }: Threshold & WithSourceLocation): string {
  return `${where} ${text}`;
}
