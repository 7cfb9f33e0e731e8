/**
 * `npm run standings` measures every detector and system on six networks, and the detectors in the standard
 * suite. The site's standings page shows the results.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism, setPriority } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual, parseArgs } from 'node:util';
import { runInterruptibly } from '../../app/cli/terminal.ts';
import { flatlineVersion, packageRoot } from '../../base/util/host.ts';
import { logToStderr } from '../scripts.ts';
import { computeStandings } from './compute.ts';
import { STANDINGS_SCHEMA_VERSION, type Standings } from './data.ts';
import { measureStandardSuite } from './suite.ts';
import { formatStandingsJson } from './text.ts';
import { formatTitlesJson, TITLES_FILE } from './titles.ts';

const { values } = parseArgs({
  options: {
    /** The date to show on the standings page. */
    date: { type: 'string' },
    /** The length in days of the traces on which configurations are measured. */
    days: { type: 'string', default: '7' },
    /** Recomputes only this network, such as wifi. The stored results of other networks are kept. */
    network: { type: 'string' },
    jobs: { type: 'string', default: String(availableParallelism()) },
    /** The URL of the queue that `npm run worker` listens on. */
    workers: { type: 'string' },
    out: { type: 'string', default: join(packageRoot(), 'docs/learn/standings.json') },
  },
});
const { date, out, network, workers } = values;
const days = Number(values.days);
const jobs = Number(values.jobs);
if (!/^\d{4}-\d\d-\d\d$/.test(date ?? ''))
  throw new Error('--date is required, for example: npm run standings -- --date 2026-12-24');
if (!(days >= 1 && Number.isInteger(days)))
  throw new Error(`--days ${values.days}: expected a whole number above 0`);
if (!(jobs >= 1 && Number.isInteger(jobs)))
  throw new Error(`--jobs ${values.jobs}: expected a whole number above 0`);

// This is a long background job, so let other processes take priority.
setPriority(10);
writeFileSync(TITLES_FILE, formatTitlesJson());
const previous = existsSync(out) ? (JSON.parse(readFileSync(out, 'utf8')) as Standings) : undefined;
const started = performance.now();
const logWithTime = (line: string): void =>
  logToStderr(`${((performance.now() - started) / 1000).toFixed(0).padStart(4)} s  ${line}`);
const save = (standings: Standings): void => writeFileSync(out, formatStandingsJson(standings));
await runInterruptibly(
  { env: process.env, log: logToStderr },
  'stopping; what is complete is saved',
  async (stop) => {
    const previousSuite = previous?.schema === STANDINGS_SCHEMA_VERSION ? previous.suite : undefined;
    const suite =
      network !== undefined && previousSuite
        ? previousSuite
        : await measureStandardSuite({ jobs, workers, known: previousSuite, stop, log: logWithTime });
    const standings = await computeStandings({
      date: date!,
      days,
      jobs,
      workers,
      stop,
      suite,
      save,
      log: logWithTime,
      flatline: flatlineVersion(),
      ...(network !== undefined && { only: (name) => name === network }),
      known: previous?.schema === STANDINGS_SCHEMA_VERSION && previous.days === days ? previous.results : [],
    });
    if (!isDeepStrictEqual(suite, previousSuite)) save(standings);
  },
);
const { userCPUTime, systemCPUTime } = process.resourceUsage();
const seconds = (time: number): string => time.toFixed(0);
logToStderr(
  `done after ${seconds((performance.now() - started) / 1000)} s, with ${seconds((userCPUTime + systemCPUTime) / 1e6)} s of CPU time`,
);
