/**
 * Runs all experiments and compares them with published formulas. `npm run validation` prints the results and writes
 * docs/evidence/validation.md. With other seeds, as in `npm run validation -- 7 8`, it only prints. Exits with 1 if a value does
 * not agree with most seeds.
 */
import { parseArgs } from 'node:util';
import { EXIT } from '../../base/util/errors.ts';
import { version } from '../../base/util/host.ts';
import { log, measured, publish } from '../scripts.ts';
import { coverageSection, measureCoverage } from './coverage.ts';
import { experiments } from './experiments.ts';
import { runExperiment } from './measure.ts';
import { type CompletedExperiment, type CompletedRun, pageOf, wrongIn } from './page.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { workers: { type: 'string' } },
});
/** Of docs/evidence/validation.md: none of them served to design the experiments, and the page says what came out for each. */
const SEEDS = [101, 102, 103];

const seeds = positionals.length === 0 ? SEEDS : positionals.map(Number);
const invalid = seeds.findIndex((seed) => !Number.isSafeInteger(seed) || seed < 0);
if (invalid >= 0) {
  log(`invalid seed "${positionals[invalid]}": use a whole number, such as 7`);
  process.exit(EXIT.input);
}
const { runs, coverage } = await measured(values.workers, async (workers, stop) => {
  const all: CompletedRun[] = [];
  for (const seed of seeds) {
    const completed: CompletedExperiment[] = [];
    for (const [i, experiment] of experiments.entries()) {
      log(`seed ${seed}  ${i + 1} of ${experiments.length}  ${experiment.title}`);
      const result = await runExperiment(experiment, { seed, jobs: undefined, workers, stop });
      completed.push({ experiment, result });
    }
    all.push({ seed, completed });
  }
  log('coverage of 95% confidence intervals');
  return { runs: all as [CompletedRun, ...CompletedRun[]], coverage: await measureCoverage(seeds[0]!, stop) };
});
const page = [pageOf(runs, version()), coverageSection(coverage)].join('\n');
publish(page, positionals.length === 0 ? 'evidence/validation.md' : undefined);
const wrong = wrongIn(runs);
for (const value of wrong) log(`does not agree with most seeds: ${value}`);
process.exitCode = wrong.length > 0 ? EXIT.failed : EXIT.ok;
