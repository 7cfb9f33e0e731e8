/** `npm run backtest-prometheus`: prints the table of docs/evidence/prometheus.md, for the first week of each network of the backtest. */
import { EXIT } from '../../base/util/errors.ts';
import { log, publish } from '../scripts.ts';
import { generateNetwork, PAGE } from './networks.ts';
import { askBoth, type BothAnswers, tableOfBoth } from './prometheus.ts';

const all: BothAnswers[] = [];
for (let i = 0; i < PAGE.networks; i++) {
  const { kind, halves } = generateNetwork(PAGE.first + i, PAGE.days);
  const own = await askBoth(halves[0]);
  const wrong = own.filter(({ contradicts, isWithinBounds }) => contradicts || !isWithinBounds);
  log(`${i + 1} of ${PAGE.networks}: ${kind}${wrong.length > 0 ? `, wrong: ${JSON.stringify(wrong)}` : ''}`);
  if (wrong.length > 0) process.exitCode = EXIT.failed;
  all.push(...own);
}
publish(tableOfBoth(all), undefined);
