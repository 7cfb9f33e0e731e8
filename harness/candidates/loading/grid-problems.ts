/** Rejects a user's `grid` that a fit would misread. */
import type { DetectorDefinition } from '../../base/detector.ts';
import type { Candidate } from '../../base/model/candidate.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { FlatlineError, getErrorMessage } from '../../base/util/errors.ts';
import { didYouMean } from '../../base/util/suggest.ts';
import { isObjectDetector } from './kinds.ts';

export function rejectInvalidGrid(definition: DetectorDefinition, candidate: Candidate, interval: Ms): void {
  const problem = findGridProblem(definition, candidate, interval);
  if (problem === undefined) return;
  throw new FlatlineError('invalid-value', `the \`grid\` of ${candidate.detector} ${problem}`, {
    where: isObjectDetector(candidate.file) ? undefined : candidate.file,
    fix: 'write it like grid: ({ interval }) => ({ misses: [2, 4, 8], margin: ["200ms", interval] })',
  });
}

function findGridProblem(
  definition: DetectorDefinition,
  { params }: Candidate,
  interval: Ms,
): string | undefined {
  if (typeof definition.grid !== 'function') return 'is not a function';
  let grid: unknown;
  try {
    grid = definition.grid({ interval });
  } catch (error) {
    return `threw: ${getErrorMessage(error)}`;
  }
  if (typeof grid !== 'object' || grid === null || Array.isArray(grid)) return 'does not return an object';
  const names = Object.keys(definition.params.shape);
  for (const [param, values = []] of Object.entries(grid)) {
    if (!names.includes(param)) return `has the unknown parameter "${param}"${didYouMean(param, names)}`;
    if (!Array.isArray(values)) return `has no list of values for "${param}"`;
    if (typeof params[param] === 'number' && !values.every(Number.isFinite))
      return `has a value for "${param}" that is not a number`;
  }
  return undefined;
}
