/** Finds the rules of a chaos search that failed in a run. Such a failure need not be an incident. */
import { basename, extname } from 'node:path';
import type { Candidate } from '../../base/model/candidate.ts';
import type { Result } from '../../base/result.ts';
import type { FailedRule, TraceFileInfo } from './explain.ts';

export function listFailedRules(
  result: Result,
  traces: readonly TraceFileInfo[],
  isSelected: (candidate: Candidate) => boolean,
): FailedRule[] {
  return traces.flatMap(({ path, run }) => {
    const scenario = result.scenarios.find(({ id }) => id === basename(path, extname(path)));
    if (!scenario || !run) return [];
    const labels = run.candidates.filter(isSelected).map(({ label }) => label);
    return scenario.checks
      .filter(({ rule, verdict, row }) => rule && verdict === 'fail' && labels.includes(row))
      .map(({ row, condition, why }) => ({ scenario: scenario.title, label: row, condition, why }));
  });
}
