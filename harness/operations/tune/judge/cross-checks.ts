/** Tells the scenarios that decide a run from those that only compare its simulation with live processes. */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { MANIFEST_FILE, readManifest } from '../../../trace/run-folder.ts';
import { scenarioTracePath } from '../../../trace/run-traces.ts';

/** Drops the cross-checks from the traces of one run, unless it has no others. */
export function dropCrossCheckTraces(paths: readonly string[]): readonly string[] {
  if (paths.length < 2) return paths;
  const run = dirname(dirname(paths[0]!));
  if (!existsSync(join(run, MANIFEST_FILE))) return paths;
  const crossChecks = readManifest(run)
    .scenarios.filter(({ repeats }) => repeats !== undefined)
    .map(({ id }) => scenarioTracePath(run, id));
  const primary = paths.filter((path) => !crossChecks.includes(path));
  return primary.length > 0 ? primary : paths;
}
