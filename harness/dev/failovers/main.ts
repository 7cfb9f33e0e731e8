/**
 * `npm run failovers` kills, silences, isolates and stops whoever leads each product, writes what followed into docs/failovers.json and
 * docs/failovers.md, and prints the tables. It takes hours, and goes on where it stopped. `npm run failovers -- etcd` measures only etcd, and `--again` forgets what is known.
 */
import { writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { EXIT, messageOf } from '../../base/util/errors.ts';
import { startable } from '../../catalogue/systems/run/shared/startable.ts';
import { log, measured } from '../scripts.ts';
import { type MeasuredProduct, readProducts, writeProducts } from './data.ts';
import { measureProduct } from './measure.ts';
import { DATA, PAGE, pageWithTables, tablesOf } from './page.ts';
import { PRODUCTS } from './products.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { again: { type: 'boolean', default: false } },
});
const wanted = positionals.length === 0 ? PRODUCTS : positionals.map((name) => startable(name).system);
const unknown = wanted.find((name) => !PRODUCTS.includes(name));
if (unknown !== undefined) {
  log(`unknown system "${unknown}": choose from ${PRODUCTS.join(', ')}`);
  process.exit(EXIT.input);
}

const save = (product: MeasuredProduct): void => {
  const others = readProducts(DATA).filter(({ system }) => system !== product.system);
  const order = ({ system }: MeasuredProduct): number => PRODUCTS.indexOf(system);
  writeProducts(
    DATA,
    [...others, product].sort((a, b) => order(a) - order(b)),
  );
  writeFileSync(PAGE, pageWithTables());
};
await measured(undefined, async (_workers, stop) => {
  for (const name of wanted) {
    const known = values.again ? undefined : readProducts(DATA).find(({ system }) => system === name);
    try {
      await measureProduct(name, known, { stop, log, save });
    } catch (error) {
      stop.throwIfAborted();
      // the others can still be measured
      log(`${name}: ${messageOf(error)}`);
      process.exitCode = EXIT.failed;
    }
  }
});
process.stdout.write(`${tablesOf(readProducts(DATA))}\n`);
