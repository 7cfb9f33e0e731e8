/** Reads a scenario and validates it against the schema. */

import type { ScenarioBody } from '../../base/model/scenario.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import {
  explainSchemaIssues,
  formatKeyPath,
  listValidKeys,
  type ValidationProblem,
} from '../../base/util/problems.ts';
import { combineProblemsIntoError } from '../../base/util/source-file.ts';
import { findUnknownPrerequisites } from './builds-on.ts';
import { formatCopyCommand } from './copy-command.ts';
import type { FaultDefinitionsByName } from './fault-events.ts';
import { isBuiltInScenarioFile, readScenario } from './find.ts';
import type { GivenScenario } from './given.ts';
import { InapplicableScenarioError, ScenarioTooLongError } from './inapplicable.ts';
import { resolveCustomFaults } from './own-faults.ts';
import { inlineRelativeDurations, type RelativeDuration, type SubjectTiming } from './relative-durations.ts';
import { patchSchemaErrors, replaceInvalidFaults } from './repair.ts';
import { scenarioSchemaWithCustomFaults } from './schema.ts';
import { inlineTraceDelayDistributions } from './trace-delays.ts';

type ScenarioFile = Awaited<ReturnType<typeof readScenario>>;

/** A scenario as its author wrote it, before any override applies. */
export interface ParsedScenario {
  /**
   * The scenario's content, with all defaults filled in. If the file violates the schema, this is a patched
   * copy that serves only to find further problems.
   */
  readonly body: ScenarioBody;
  /**
   * The scenario's file. Its `written` function maps a path in the parsed scenario to the key that the author
   * wrote, such as `phases[0].for` to `duration`.
   */
  readonly source: ScenarioFile & {
    readonly written: (path: ValidationProblem['path']) => ValidationProblem['path'];
  };
  /** Whether the author wrote the key at a path in `body`, so that its value is not a default. */
  readonly isWritten: (path: ValidationProblem['path']) => boolean;
  /** The faults that the user defined, by the name that the scenario uses. */
  readonly ownFaults: FaultDefinitionsByName;
  /** The places at which the author wrote a duration relative to the subject's settings. */
  readonly relative: readonly RelativeDuration[];
  /** The violations of the schema. */
  readonly problems: readonly ValidationProblem[];
}

/**
 * Reads and validates a scenario. Throws only if its problems prevent any further validation.
 * @param timing the settings that give relative durations their lengths
 */
export async function parseScenario(given: GivenScenario, timing?: SubjectTiming): Promise<ParsedScenario> {
  const file = await readScenario(given);
  const faults = await resolveCustomFaults(file.value, file.folder);
  const { value: timed, relative } = inlineRelativeDurations(faults.value, timing);
  const { value, problems: delayProblems } = inlineTraceDelayDistributions(timed, file.folder);
  const fileProblems = [...faults.problems, ...delayProblems];
  if (fileProblems.length > 0) throw combineProblemsIntoError(file, fileProblems);

  const ownFaults = faults.own;
  const source = { written: (path: ValidationProblem['path']) => toWrittenPath(path, value), ...file };
  const isWritten = (path: ValidationProblem['path']): boolean =>
    toWrittenPath(path, value).reduce<unknown>((parent, key) => Object(parent)[key], value) !== undefined;
  const schema = scenarioSchemaWithCustomFaults(ownFaults);
  const parsed = schema.safeParse(value);
  if (parsed.success) {
    const unknown = await findUnknownPrerequisites(file.folder, parsed.data.buildsOn);
    if (unknown.length > 0) throw combineProblemsIntoError(file, unknown);
    return { body: parsed.data, source, isWritten, ownFaults, relative, problems: [] };
  }

  // Continue with what the author probably meant, so that later steps can report their problems too.
  const problems = explainSchemaIssues(parsed.error.issues, schema, value);
  const guess = patchSchemaErrors(value, parsed.error.issues, (path) => listValidKeys(schema, path, value));
  const retry = schema.safeParse(guess);
  const body = retry.success
    ? retry.data
    : schema.safeParse(replaceInvalidFaults(guess, retry.error.issues)).data;
  if (body === undefined) throw combineProblemsIntoError(file, problems);
  return { body, source, isWritten, ownFaults, relative, problems };
}

/**
 * Maps a path into `phases` back to the short form of a scenario, whose top-level `duration`, `faults` and
 * `expect` the schema turns into a single phase.
 */
function toWrittenPath(path: ValidationProblem['path'], scenario: unknown): ValidationProblem['path'] {
  const [first, , key, ...rest] = path;
  if (first !== 'phases' || 'phases' in Object(scenario)) return path;
  return key === 'faults' || key === 'expect' ? [key, ...rest] : ['duration'];
}

/**
 * Throws one error with the schema violations and the problems of later steps, if there are any. A later
 * problem inside an entry that violates the schema is a consequence of that violation, and is left out.
 */
export function rejectScenarioProblems(
  parsed: ParsedScenario,
  laterProblems: readonly ValidationProblem[],
): void {
  const { source } = parsed;
  const invalidEntries = new Set(
    parsed.problems.map(({ path, key }) => formatKeyPath(key === undefined ? path.slice(0, -1) : path)),
  );
  const isInInvalidEntry = (path: ValidationProblem['path']): boolean =>
    path.some((_, i) => invalidEntries.has(formatKeyPath(path.slice(0, i + 1))));
  const independent = laterProblems.filter(({ path }) => !isInInvalidEntry(source.written(path)));
  const problems = [...parsed.problems, ...independent];
  if (problems.length === 0) return;
  const error = combineProblemsIntoError(source, problems);
  if (!problems.every(({ inapplicable }) => inapplicable)) throw withCopyAdvice(error, source);
  const Inapplicable = parsed.body.simulatedOnly ? ScenarioTooLongError : InapplicableScenarioError;
  throw new Inapplicable(error, [...new Set(problems.map(({ message }) => message))].join('; '));
}

/** An error points at a key, which the user cannot change in a built-in scenario. */
function withCopyAdvice(error: FlatlineError, { name, file }: ParsedScenario['source']): FlatlineError {
  if (error.fix !== undefined || !isBuiltInScenarioFile(file)) return error;
  return FlatlineError.from({
    ...error.details,
    fix: `to change this built-in scenario, copy it: ${formatCopyCommand(name)}`,
  });
}
