/**
 * `npm run libraries` runs the suite `connection` on current library releases, one after another, and writes
 * docs/libraries.md. `npm run libraries -- mqtt` tests only that library, and only prints its result.
 */
import { parseArgs } from 'node:util';
import { EXIT_CODES } from '../../base/util/errors.ts';
import { logToStderr, printAndSavePage, runMeasurementScript } from '../scripts.ts';
import { CURRENT_RELEASES } from './current-releases.ts';
import { runReleases } from './run-releases.ts';
import { renderLibrariesPage, type TestedRelease } from './table.ts';
import { getProjectVerdicts } from './verdicts.ts';

const { positionals: names } = parseArgs({ allowPositionals: true });
const knownNames = CURRENT_RELEASES.map(({ name }) => name);
const unknown = names.find((name) => !knownNames.includes(name));
if (unknown !== undefined) {
  logToStderr(`unknown library "${unknown}": choose from ${knownNames.join(', ')}`);
  process.exit(EXIT_CODES.input);
}

const isWholeTable = names.length === 0;
const tested: TestedRelease[] = [];
await runMeasurementScript(undefined, async (_workers, stop) => {
  for (const release of CURRENT_RELEASES.filter(({ name }) => isWholeTable || names.includes(name))) {
    logToStderr(`testing ${release.name}`);
    const { result, repeats } = await runReleases([release]);
    stop.throwIfAborted();
    for (const line of repeats) logToStderr(line);
    tested.push({ release, verdicts: getProjectVerdicts(result, release.name) });
  }
});
const today = new Date().toISOString().slice(0, 10);
printAndSavePage(renderLibrariesPage(tested, today), isWholeTable ? 'libraries.md' : undefined);
