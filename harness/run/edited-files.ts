/** Invalidates the scenarios whose trials may have run different versions of the user's code. */
import { existsSync } from 'node:fs';
import { relative } from 'node:path';
import type { Candidate } from '../base/model/candidate.ts';
import type { Result, ScenarioResult } from '../base/result.ts';
import { findLoadingScope } from '../base/util/loading/loading-scope.ts';
import {
  type HashesByPath,
  hashFiles,
  listEditedFiles,
  readUncompiledFiles,
} from '../base/util/loading/uncompiled-files.ts';
import { markChecksInvalid } from '../judge/scoring/checks/checks.ts';
import { listSourcesOfCommands } from './prepare.ts';
import type { RunRequest } from './request.ts';

/** The files that trials read from the disk again, by scenario ID. */
export type WatchedSources = ReadonlyMap<string, HashesByPath>;

/** Call this after the build steps, which may write the files. */
export async function hashSources({ scenarios, workers }: RunRequest): Promise<WatchedSources> {
  const bySubject = new Map<string, HashesByPath>();
  const byScenario = new Map<string, HashesByPath>();
  for (const { id, candidates } of scenarios) {
    const hashes = {};
    for (const candidate of candidates) {
      const { file, pattern } = candidate;
      if (file === undefined && pattern?.file === undefined) continue;
      const subject = JSON.stringify([file, pattern?.file, pattern?.params]);
      if (!bySubject.has(subject))
        bySubject.set(subject, await hashSourcesOf(candidate, workers !== undefined));
      Object.assign(hashes, bySubject.get(subject));
    }
    byScenario.set(id, hashes);
  }
  return byScenario;
}

/** A connection system that needs the compiler is compiled once for the whole run, unless that has workers. */
async function hashSourcesOf({ file, pattern }: Candidate, hasWorkers: boolean): Promise<HashesByPath> {
  const { inspectProjectSources } = await import('../base/util/loading/project-sources.ts');
  const isConnection = pattern?.kind === 'connection';
  const imported = isConnection && !hasWorkers ? [file] : [file, pattern?.file];
  const entries = [...imported, ...(await listSourcesOfCommands(pattern))];
  const files = entries.flatMap((entry) =>
    entry && existsSync(entry) ? inspectProjectSources(entry).files : [],
  );
  // flatline has measured a connection system since it first read these files.
  const firstRead = isConnection ? readUncompiledFiles(findLoadingScope()?.folder, pattern.file!) : undefined;
  return { ...firstRead, ...hashFiles(files) };
}

type Scores = Pick<Result, 'scenarios' | 'pooled'>;

export function invalidateIfEdited(scores: Scores, sources: WatchedSources): Scores {
  const scenarios = scores.scenarios.map((scenario) => {
    const edited = listEditedFiles(sources.get(scenario.id) ?? {});
    return edited.length === 0 ? scenario : invalidate(scenario, edited);
  });
  const isEdited = scenarios.some((scenario, i) => scenario !== scores.scenarios[i]);
  return { scenarios, pooled: isEdited ? [] : scores.pooled };
}

function invalidate(scenario: ScenarioResult, edited: readonly string[]): ScenarioResult {
  const names = edited.map((file) => relative('.', file)).join(', ');
  const invalid = [
    `${names} changed during the run, so its trials may have tested different code`,
    ...scenario.invalid,
  ];
  const { heldRules: _held, uncheckedRules: _unchecked, ...rest } = scenario;
  return { ...rest, invalid, checks: markChecksInvalid(scenario.checks, invalid) };
}
