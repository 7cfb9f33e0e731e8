/** Warns of a result whose trials may have run different versions of the user's code. */
import { relative } from 'node:path';
import type { Result, ResultWarning } from '../base/result.ts';
import { findLoadingScope } from '../base/util/loading/loading-scope.ts';
import { listEditedFiles } from '../base/util/loading/uncompiled-files.ts';
import type { RunRequest } from './request.ts';

export function warnOfEditedFiles(scenarios: Result['scenarios'], request: RunRequest): Result['scenarios'] {
  const candidates = request.scenarios.flatMap((planned) => planned.candidates);
  const entries = new Set(candidates.flatMap(({ pattern }) => pattern?.file ?? []));
  const edited = new Set([...entries].flatMap((entry) => listEditedFiles(findLoadingScope()?.folder, entry)));
  if (edited.size === 0) return scenarios;
  const names = [...edited].map((file) => relative('.', file)).join(', ');
  const warning: ResultWarning = {
    id: 'edited-files',
    message: `${names} changed during the run, so its trials may have tested different code`,
    advice: 'Run it again.',
  };
  return scenarios.map((scenario) => ({ ...scenario, warnings: [...scenario.warnings, warning] }));
}
