/**
 * `npm run backtest-prometheus` prints the table of docs/evidence/prometheus.md, computed from the first week
 * of each backtest network.
 */
import { EXIT_CODES } from '../../base/util/errors.ts';
import { log, publish } from '../scripts.ts';
import { generateNetwork, PAGE } from './networks.ts';
import { askBoth, type BothAnswers, tableOfBoth } from './prometheus.ts';

const comparisons: BothAnswers[] = [];
for (let i = 0; i < PAGE.networks; i++) {
  const { kind, halves } = generateNetwork(PAGE.first + i, PAGE.days);
  const networkComparisons = await askBoth(halves[0]);
  const wrong = networkComparisons.filter(
    ({ contradicts, isWithinBounds }) => contradicts || !isWithinBounds,
  );
  log(`${i + 1} of ${PAGE.networks}: ${kind}${wrong.length > 0 ? `, wrong: ${JSON.stringify(wrong)}` : ''}`);
  if (wrong.length > 0) process.exitCode = EXIT_CODES.failed;
  comparisons.push(...networkComparisons);
}
publish(tableOfBoth(comparisons), undefined);
