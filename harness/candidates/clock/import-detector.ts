/** Imports the file of a user's detector in such a way that its clocks can show the trial's time. */

import { existsSync, readFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import nodeTimers from 'node:timers';
import { inspectProjectSources } from '../../base/util/loading/project-sources.ts';
import { importLatestModule } from '../../base/util/modules.ts';
import { isInFlatline } from '../../base/util/user-frame.ts';
import { importWithDeferredWorkStandIns } from './deferred-work.ts';
import { importWithStandIns, timerStandIns } from './stand-ins.ts';

const CLOCK_NAMES = /\b(?:Date\.now|new Date|performance\.now|hrtime|uptime(?=\()|Temporal\.Now)\b/g;

export async function importDetectorFile(
  file: string,
): Promise<{ readonly exported: unknown; readonly namesClock: boolean }> {
  const sources = existsSync(file) ? inspectProjectSources(file) : undefined;
  const clocks = listNamedClocks(sources?.files ?? []);
  const module = await importWithStandIns(() => {
    // Compiled code reads `node:timers` on each call, so its stand-ins stay.
    const patchesTimers = nodeTimers.setTimeout !== timerStandIns.setTimeout;
    Object.assign(nodeTimers, timerStandIns);
    // `import { hrtime } from 'node:process'` sees a replacement only after this call.
    if (patchesTimers || clocks.includes('hrtime') || clocks.includes('uptime')) syncBuiltinESMExports();
    return importWithDeferredWorkStandIns(() => importLatestModule(file, sources));
  });
  return { exported: module.default, namesClock: clocks.length > 0 };
}

function listNamedClocks(files: readonly string[]): string[] {
  return files
    .filter((path) => !isInFlatline(path))
    .flatMap((path) => readFileSync(path, 'utf8').match(CLOCK_NAMES) ?? []);
}
