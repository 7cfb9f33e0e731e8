/**
 * `npm run failovers` kills, silences, partitions and stops the leader of each system, saves the results in
 * docs/failovers.json and docs/failovers.md, and prints the tables. It takes hours, and resumes where it
 * stopped. `npm run failovers -- etcd` measures only etcd, and `--again` discards earlier results.
 */
import { writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { EXIT_CODES, getErrorMessage } from '../../base/util/errors.ts';
import { resolveStartableSystemSpec } from '../../catalogue/systems/run/shared/startable.ts';
import { logToStderr, runMeasurementScript } from '../scripts.ts';
import { readFailoverResults, type SystemFailoverResults, writeFailoverResults } from './data.ts';
import { measureSystemFailovers } from './measure.ts';
import {
  FAILOVERS_JSON_PATH,
  FAILOVERS_PAGE_PATH,
  renderFailoversPage,
  renderFailoverTables,
} from './page.ts';
import { FAILOVER_SYSTEM_NAMES } from './products.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { again: { type: 'boolean', default: false } },
});
const selected =
  positionals.length === 0
    ? FAILOVER_SYSTEM_NAMES
    : positionals.map((name) => resolveStartableSystemSpec(name).system);
const unknown = selected.find((name) => !FAILOVER_SYSTEM_NAMES.includes(name));
if (unknown !== undefined) {
  logToStderr(`unknown system "${unknown}": choose from ${FAILOVER_SYSTEM_NAMES.join(', ')}`);
  process.exit(EXIT_CODES.input);
}

const save = (results: SystemFailoverResults): void => {
  const others = readFailoverResults(FAILOVERS_JSON_PATH).filter(({ system }) => system !== results.system);
  const order = ({ system }: SystemFailoverResults): number => FAILOVER_SYSTEM_NAMES.indexOf(system);
  writeFailoverResults(
    FAILOVERS_JSON_PATH,
    [...others, results].sort((a, b) => order(a) - order(b)),
  );
  writeFileSync(FAILOVERS_PAGE_PATH, renderFailoversPage());
};
await runMeasurementScript(undefined, async (_workers, stop) => {
  for (const name of selected) {
    const previous = values.again
      ? undefined
      : readFailoverResults(FAILOVERS_JSON_PATH).find(({ system }) => system === name);
    try {
      await measureSystemFailovers(name, previous, { stop, log: logToStderr, save });
    } catch (error) {
      stop.throwIfAborted();
      // Keep going, because the remaining systems can still be measured.
      logToStderr(`${name}: ${getErrorMessage(error)}`);
      process.exitCode = EXIT_CODES.failed;
    }
  }
});
process.stdout.write(`${renderFailoverTables(readFailoverResults(FAILOVERS_JSON_PATH))}\n`);
