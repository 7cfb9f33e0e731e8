/**
 * `npm run libraries` runs the suite `connection` on current library releases, one after another, and writes
 * docs/libraries.md. `npm run libraries -- mqtt` tests only that library, and only prints its verdicts.
 * The page is left unchanged if a result is invalid, or if a failure has no cause in `current-releases.ts`.
 */
import { parseArgs } from 'node:util';
import { EXIT_CODES } from '../../base/util/errors.ts';
import { logToStderr, printAndSavePage, runMeasurementScript } from '../scripts.ts';
import { CURRENT_RELEASES } from './current-releases.ts';
import { runReleases } from './run-releases.ts';
import { listPublishingProblems, renderLibrariesPage, type TestedRelease } from './table.ts';
import { describeTrialValidity, getProjectVerdicts } from './verdicts.ts';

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
    const run = await runReleases([release]);
    stop.throwIfAborted();
    for (const line of describeTrialValidity(run)) logToStderr(line);
    const verdicts = getProjectVerdicts(run.result, release.name);
    for (const [scenario, verdict] of Object.entries(verdicts)) console.log(`  ${verdict}  ${scenario}`);
    tested.push({ release, verdicts });
  }
});

const problems = tested.flatMap(listPublishingProblems);
if (problems.length > 0) {
  for (const line of problems) logToStderr(line);
  logToStderr('docs/libraries.md is unchanged');
  process.exit(EXIT_CODES.failed);
}
const today = new Date().toISOString().slice(0, 10);
if (isWholeTable) printAndSavePage(renderLibrariesPage(tested, today), 'libraries.md');
