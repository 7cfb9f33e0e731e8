/**
 * Simulates the protocols that have expected values. `npm run validate-patterns` prints the results and
 * writes docs/evidence/patterns.md. With another seed, as in `npm run validate-patterns -- 7`, the script
 * only prints. It exits with 1 if a measured value disagrees with its expected value.
 */
import { EXIT_CODES } from '../../../base/util/errors.ts';
import { logToStderr, PUBLISHED_RESULTS_SEED, printAndSavePage } from '../../scripts.ts';
import { protocolExperiments } from './experiments.ts';
import { runLifeguardExperiment } from './lifeguard.ts';
import { agreesWithExpectedValue, type ExpectedValueComparison } from './measure.ts';
import { renderProtocolValidationPage } from './page.ts';

const seed = Number(process.argv[2] ?? PUBLISHED_RESULTS_SEED);
const options = { seed, share: 1 };
const results: ExpectedValueComparison[][] = [];
for (const { title, run } of protocolExperiments) {
  logToStderr(title);
  results.push(await run(options));
}
logToStderr('Lifeguard');
const page = renderProtocolValidationPage(results, await runLifeguardExperiment(options), seed);
printAndSavePage(page, seed === PUBLISHED_RESULTS_SEED ? 'evidence/patterns.md' : undefined);
process.exitCode = results.flat().every(agreesWithExpectedValue) ? EXIT_CODES.ok : EXIT_CODES.failed;
