/**
 * `npm run failovers` kills, silences, partitions and stops the leader of each system, saves the results in
 * docs/failovers.json and docs/failovers.md, and prints the tables. It takes hours, resumes where it stopped,
 * and exits 1 while trials are missing. After `--`, name systems to measure only those, and add `--again` to
 * discard their earlier results.
 */
import { writeFileSync } from 'node:fs';
import { availableParallelism, loadavg } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import type { Ms } from '../../base/model/cluster.ts';
import { sum } from '../../base/stats/arrays.ts';
import { EXIT_CODES, FlatlineError, getErrorMessage } from '../../base/util/errors.ts';
import { formatDuration } from '../../base/util/format-time.ts';
import { pluralize } from '../../base/util/text.ts';
import { parseDuration } from '../../base/util/units.ts';
import { resolveStartableSystemSpec } from '../../catalogue/systems/run/shared/startable.ts';
import { logToStderr, runMeasurementScript } from '../scripts.ts';
import { readFailoverResults, type SystemFailoverResults, writeFailoverResults } from './data.ts';
import { prepareSystemWork } from './measure.ts';
import {
  FAILOVERS_JSON_PATH,
  FAILOVERS_PAGE_PATH,
  renderFailoversPage,
  renderFailoverTables,
} from './page.ts';
import { FAILOVER_SYSTEM_NAMES } from './products.ts';
import { hasEnoughFailoverSamples } from './scenario.ts';
import { type SystemWork, TrialScheduler } from './schedule.ts';
import type { FailoverTrialOutcome } from './trial-process.ts';

type Work = SystemWork<FailoverTrialOutcome>;

interface FailoversCommand {
  readonly selected: readonly string[];
  /** Whether to discard the earlier results of the selected systems. */
  readonly again: boolean;
  readonly onlyInstall: boolean;
  readonly timeLimit: Ms;
}

function parseFlags() {
  try {
    return parseArgs({
      allowPositionals: true,
      options: {
        again: { type: 'boolean', default: false },
        install: { type: 'boolean', default: false },
        for: { type: 'string' },
      },
    });
  } catch (error) {
    throw new FlatlineError('invalid-value', getErrorMessage(error), {
      fix: 'pass only names of systems, --for <time>, --install or --again',
    });
  }
}

function parseCommand(): FailoversCommand {
  const { values, positionals } = parseFlags();
  const named = new Set(positionals.map((name) => resolveStartableSystemSpec(name).system));
  const unknown = [...named].find((name) => !FAILOVER_SYSTEM_NAMES.includes(name));
  if (unknown !== undefined)
    throw new FlatlineError('invalid-value', `the failover table has no system "${unknown}"`, {
      fix: `choose from ${FAILOVER_SYSTEM_NAMES.join(', ')}`,
    });
  const timeLimit = values.for === undefined ? Number.POSITIVE_INFINITY : parseDuration(values.for);
  if (timeLimit === undefined)
    throw new FlatlineError('invalid-value', `"${values.for}" is not a duration`, {
      where: 'flag --for',
      fix: 'write a number with a unit, as in --for 50m',
    });
  const selected = named.size === 0 ? FAILOVER_SYSTEM_NAMES : [...named];
  return { selected, again: values.again, onlyInstall: values.install, timeLimit };
}

function logWithTime(line: string): void {
  logToStderr(`${new Date().toTimeString().slice(0, 8)} ${line}`);
}

function readStored(name: string): SystemFailoverResults | undefined {
  return readFailoverResults(FAILOVERS_JSON_PATH).find(({ system }) => system === name);
}

/** Stores the results of a system, or removes them, and updates the page. */
function replaceStored(name: string, results: SystemFailoverResults | undefined): void {
  const all = FAILOVER_SYSTEM_NAMES.flatMap((other) => (other === name ? results : readStored(other)) ?? []);
  writeFailoverResults(FAILOVERS_JSON_PATH, all);
  writeFileSync(FAILOVERS_PAGE_PATH, renderFailoversPage());
}

/** Installs all systems before the first trial, because an installation would load the host. */
async function prepareAll({ selected, again }: FailoversCommand, stop: AbortSignal): Promise<Work[]> {
  const works: Work[] = [];
  for (const name of selected) {
    try {
      const save = (results: SystemFailoverResults): void => replaceStored(name, results);
      const previous = again ? undefined : readStored(name);
      works.push(await prepareSystemWork(name, previous, { stop, log: logWithTime, save }));
    } catch (error) {
      stop.throwIfAborted();
      // Keep going, because the remaining systems can still be measured.
      logToStderr(`${name}: ${getErrorMessage(error)}`);
      process.exitCode = EXIT_CODES.failed;
    }
  }
  return works;
}

function logRemainingTrials(works: readonly Work[]): void {
  for (const work of works) {
    const trials = work.estimateTrials();
    if (trials.length === 0) continue;
    const time = formatDuration(sum(trials));
    logToStderr(`${work.name}: ${pluralize(trials.length, 'trial')} left, about ${time}`);
  }
}

await runMeasurementScript(undefined, async (_workers, stop) => {
  const command = parseCommand();
  const deadline = performance.now() + command.timeLimit;
  const works = await prepareAll(command, stop);
  if (command.onlyInstall) {
    logRemainingTrials(works);
    return;
  }
  // Otherwise the next session would take the old results of a system that this one did not reach.
  if (command.again) for (const { name } of works) replaceStored(name, undefined);
  await new TrialScheduler(works, {
    now: () => performance.now(),
    sleep,
    readLoad: () => loadavg()[0]! / availableParallelism(),
    deadline,
    stop,
    log: logWithTime,
  }).run();
  logRemainingTrials(works);
  if (stop.aborted)
    throw new FlatlineError('interrupted', 'interrupted; all finished trials are saved', {
      fix: 'run the command again, without --again, to resume',
    });
  process.stdout.write(`${renderFailoverTables(readFailoverResults(FAILOVERS_JSON_PATH))}\n`);
  const incomplete = works.filter(
    (work) =>
      work.estimateTrials().length > 0 || !hasEnoughFailoverSamples(readStored(work.name)?.trials ?? []),
  );
  if (incomplete.length === 0) return;
  logToStderr(`incomplete: ${incomplete.map(({ name }) => name).join(', ')}`);
  process.exitCode = EXIT_CODES.failed;
});
