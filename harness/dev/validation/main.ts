/**
 * Runs all detector experiments and compares them with published formulas. `npm run validation` prints the
 * results and writes docs/evidence/validation.md. With other seeds, as in `npm run validation -- 7 8`, the
 * script only prints. It exits with 1 if a value disagrees with its formula for most seeds.
 */
import { parseArgs } from 'node:util';
import { EXIT_CODES } from '../../base/util/errors.ts';
import { flatlineVersion } from '../../base/util/host.ts';
import { logToStderr, printAndSavePage, runMeasurementScript } from '../scripts.ts';
import { measureIntervalCoverage, renderCoverageSection } from './coverage.ts';
import { detectorExperiments } from './experiments.ts';
import { runDetectorExperiment } from './measure.ts';
import {
  type CompletedExperiment,
  type CompletedValidationRun,
  findConsistentDisagreements,
  renderDetectorValidationPage,
} from './page.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { workers: { type: 'string' } },
});
/**
 * The seeds of docs/evidence/validation.md. None of these seeds was used to design the experiments, and the
 * page reports the outcome for each.
 */
const PUBLISHED_SEEDS = [101, 102, 103];

const seeds = positionals.length === 0 ? PUBLISHED_SEEDS : positionals.map(Number);
const invalidIndex = seeds.findIndex((seed) => !Number.isSafeInteger(seed) || seed < 0);
if (invalidIndex >= 0) {
  logToStderr(`invalid seed "${positionals[invalidIndex]}": use a whole number, such as 7`);
  process.exit(EXIT_CODES.input);
}
const { runs, coverage } = await runMeasurementScript(values.workers, async (workers, stop) => {
  const completedRuns: CompletedValidationRun[] = [];
  for (const seed of seeds) {
    const completed: CompletedExperiment[] = [];
    for (const [i, experiment] of detectorExperiments.entries()) {
      logToStderr(`seed ${seed}  ${i + 1} of ${detectorExperiments.length}  ${experiment.title}`);
      const result = await runDetectorExperiment(experiment, { seed, jobs: undefined, workers, stop });
      completed.push({ experiment, result });
    }
    completedRuns.push({ seed, completed });
  }
  logToStderr('coverage of 95% confidence intervals');
  return {
    runs: completedRuns as [CompletedValidationRun, ...CompletedValidationRun[]],
    coverage: await measureIntervalCoverage(seeds[0]!, stop),
  };
});
const page = [renderDetectorValidationPage(runs, flatlineVersion()), renderCoverageSection(coverage)].join(
  '\n',
);
printAndSavePage(page, positionals.length === 0 ? 'evidence/validation.md' : undefined);
const disagreements = findConsistentDisagreements(runs);
for (const value of disagreements) logToStderr(`does not agree with most seeds: ${value}`);
process.exitCode = disagreements.length > 0 ? EXIT_CODES.failed : EXIT_CODES.ok;
