/**
 * `npm run failovers` kills, silences, partitions and stops the leader of each system, saves the results in
 * docs/failovers.json and docs/failovers.md, and prints the tables. It takes hours, and resumes where it
 * stopped. `npm run failovers -- etcd` measures only etcd, and `--again` discards earlier results.
 */
import { writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { EXIT_CODES, getErrorMessage } from '../../base/util/errors.ts';
import { resolveStartableSystemSpec } from '../../catalogue/systems/run/shared/startable.ts';
import { log, measured } from '../scripts.ts';
import { type MeasuredProduct, readProducts, writeProducts } from './data.ts';
import { measureProduct } from './measure.ts';
import { DATA, PAGE, pageWithTables, tablesOf } from './page.ts';
import { PRODUCTS } from './products.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { again: { type: 'boolean', default: false } },
});
const selected =
  positionals.length === 0 ? PRODUCTS : positionals.map((name) => resolveStartableSystemSpec(name).system);
const unknown = selected.find((name) => !PRODUCTS.includes(name));
if (unknown !== undefined) {
  log(`unknown system "${unknown}": choose from ${PRODUCTS.join(', ')}`);
  process.exit(EXIT_CODES.input);
}

const save = (results: MeasuredProduct): void => {
  const others = readProducts(DATA).filter(({ system }) => system !== results.system);
  const order = ({ system }: MeasuredProduct): number => PRODUCTS.indexOf(system);
  writeProducts(
    DATA,
    [...others, results].sort((a, b) => order(a) - order(b)),
  );
  writeFileSync(PAGE, pageWithTables());
};
await measured(undefined, async (_workers, stop) => {
  for (const name of selected) {
    const previous = values.again ? undefined : readProducts(DATA).find(({ system }) => system === name);
    try {
      await measureProduct(name, previous, { stop, log, save });
    } catch (error) {
      stop.throwIfAborted();
      // Keep going, because the remaining systems can still be measured.
      log(`${name}: ${getErrorMessage(error)}`);
      process.exitCode = EXIT_CODES.failed;
    }
  }
});
process.stdout.write(`${tablesOf(readProducts(DATA))}\n`);
