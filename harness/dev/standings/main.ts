/** `npm run standings`: measures every detector and every system on six networks, and detectors in the standard suite. The page of the site shows the result. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism, setPriority } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual, parseArgs } from 'node:util';
import { interruptible } from '../../app/cli/terminal.ts';
import { packageRoot, version } from '../../base/util/host.ts';
import { log } from '../scripts.ts';
import { computeStandings } from './compute.ts';
import { SCHEMA, type Standings } from './data.ts';
import { measureSuite } from './suite.ts';
import { jsonOf } from './text.ts';

const { values } = parseArgs({
  options: {
    /** Shown on the page. */
    date: { type: 'string' },
    /** Length of each of the two recordings. */
    days: { type: 'string', default: '7' },
    /** Only this network, such as wifi. What the file has of others stays. */
    network: { type: 'string' },
    jobs: { type: 'string', default: String(availableParallelism()) },
    /** Address of a queue, at which `npm run worker` waits. */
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

// nobody waits for it
setPriority(10);
const before = existsSync(out) ? (JSON.parse(readFileSync(out, 'utf8')) as Standings) : undefined;
const started = performance.now();
const timed = (line: string): void =>
  log(`${((performance.now() - started) / 1000).toFixed(0).padStart(4)} s  ${line}`);
const save = (standings: Standings): void => writeFileSync(out, jsonOf(standings));
await interruptible({ env: process.env, log }, 'stopping; what is complete is saved', async (stop) => {
  const known = before?.schema === SCHEMA ? before.suite : undefined;
  const suite =
    network !== undefined && known ? known : await measureSuite({ jobs, workers, known, stop, log: timed });
  const standings = await computeStandings({
    date: date!,
    days,
    jobs,
    workers,
    stop,
    suite,
    save,
    log: timed,
    flatline: version(),
    ...(network !== undefined && { only: (one) => one === network }),
    known: before?.schema === SCHEMA && before.days === days ? before.results : [],
  });
  if (!isDeepStrictEqual(suite, known)) save(standings);
});
const { userCPUTime, systemCPUTime } = process.resourceUsage();
const seconds = (time: number): string => time.toFixed(0);
log(
  `done after ${seconds((performance.now() - started) / 1000)} s, with ${seconds((userCPUTime + systemCPUTime) / 1e6)} s of CPU time`,
);
