/**
 * Simulates the protocols that have expected values. `npm run validate-patterns` prints the results and
 * writes docs/evidence/patterns.md. With another seed, as in `npm run validate-patterns -- 7`, the script
 * only prints. It exits with 1 if a measured value disagrees with its expected value.
 */
import { EXIT_CODES } from '../../../base/util/errors.ts';
import { DEFAULT_SEED, log, publish } from '../../scripts.ts';
import { experiments } from './experiments.ts';
import { lifeguard } from './lifeguard.ts';
import { agrees, type PublishedFigure } from './measure.ts';
import { pageOf } from './page.ts';

const seed = Number(process.argv[2] ?? DEFAULT_SEED);
const options = { seed, share: 1 };
const results: PublishedFigure[][] = [];
for (const { title, run } of experiments) {
  log(title);
  results.push(await run(options));
}
log('Lifeguard');
const page = pageOf(results, await lifeguard(options), seed);
publish(page, seed === DEFAULT_SEED ? 'evidence/patterns.md' : undefined);
process.exitCode = results.flat().every(agrees) ? EXIT_CODES.ok : EXIT_CODES.failed;
