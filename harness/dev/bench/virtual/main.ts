/**
 * Measures how fast `flatline run` simulates Node.js programs, and how much memory it needs (`npm run bench`).
 * The subject is the ws example of the guide, with a heartbeat every 30 s in each direction. Each group of
 * measurements ends with its goal, and says whether it was met.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { formatThreeDigits } from '../../../base/util/units.ts';
import { installReleases, linkReleases } from '../../corpus/packages.ts';
import { extractGuideExampleFiles } from '../../testing/guides.ts';
import { writeTestFiles } from '../../testing/projects.ts';
import { printBenchmarkHeader, printGoal, printLine, printRow } from '../print.ts';
import { measureProcessTree, type ProcessTreeUsage } from './process-tree.ts';

const PACKAGES = { ws: '8.23.4' };
const SETTINGS = 'interval=30s,timeout=30s';
/** Other programs can only add time, so the fastest attempt counts. */
const ATTEMPTS = 2;
/** A run of this length measures the cost of starting. */
const STARTUP_HOURS = 0.05;
/** A trial takes at most a day, so a longer run has several. */
const MAX_TRIAL_HOURS = 20;
const RUN_HOURS = [2, 20, 200];
/** Few clients run for longer, so that their work stands out from the cost of starting. */
const CLIENT_RUNS = [
  { clients: 1, hours: 20 },
  { clients: 10, hours: 10 },
  { clients: 100, hours: 1 },
];

const MIN_HOURS_PER_CPU_SECOND = 10;
const MAX_SUITE_SECONDS = 10;
/** Peak memory varies by a few percent with the timing of garbage collections. */
const MEMORY_NOISE_FACTOR = 1.05;
/** Linear growth gives 1, and the CPU time of identical work varies by a factor of up to two. */
const MAX_COST_PER_CLIENT_RATIO = 2;

const folder = mkdtempSync(join(tmpdir(), 'flatline-bench-'));
printBenchmarkHeader(`ws ${PACKAGES.ws} in virtual time, with all processes of flatline run`);
try {
  if (process.platform === 'linux') await measureAll();
  else printLine('skipped: measuring child processes needs Linux');
} finally {
  rmSync(folder, { recursive: true });
}

async function measureAll(): Promise<void> {
  linkReleases(await installReleases([PACKAGES]), PACKAGES, folder);
  writeTestFiles(folder, extractGuideExampleFiles('docs/connections.md'));
  writeTestFiles(folder, { 'package.json': { type: 'module' } });
  await measureIdlePair();
  await measureSuite();
  await measureClients();
}

async function measureIdlePair(): Promise<void> {
  const pair = { topology: { shape: 'all-to-all', nodes: 2 }, heartbeat: { interval: '30s' } };
  const runs: { hours: number; programs: ProcessTreeUsage; detectors: ProcessTreeUsage }[] = [];
  for (const hours of RUN_HOURS) {
    const programs = await measureIdleRun(hours, ['--system', `./heartbeat.js:${SETTINGS}`]);
    const detectors = await measureIdleRun(hours, ['--detector', 'fixed:timeout=60s'], pair);
    runs.push({ hours, programs, detectors });
    printRow(
      `idle pair, ${hours} h`,
      `${formatThreeDigits(hours / programs.cpuSeconds)} virtual hours per CPU second, including startup`,
      `${formatThreeDigits(programs.peakMegabytes)} MB`,
      `with two detectors instead: ${formatThreeDigits(detectors.peakMegabytes)} MB`,
    );
  }
  const shortest = runs[0]!;
  const longest = runs.at(-1)!;
  printGoal(
    `at least ${MIN_HOURS_PER_CPU_SECOND} virtual hours per CPU second in the longest run`,
    longest.hours / longest.programs.cpuSeconds >= MIN_HOURS_PER_CPU_SECOND,
  );
  const programGrowth = longest.programs.peakMegabytes / shortest.programs.peakMegabytes;
  const detectorGrowth = longest.detectors.peakMegabytes / shortest.detectors.peakMegabytes;
  printGoal(
    `from ${shortest.hours} to ${longest.hours} h, memory grows no faster than for detectors ` +
      `(× ${formatThreeDigits(programGrowth)} against × ${formatThreeDigits(detectorGrowth)})`,
    programGrowth <= detectorGrowth * MEMORY_NOISE_FACTOR,
  );
}

async function measureSuite(): Promise<void> {
  let slowestSeconds = 0;
  for (const heartbeat of ['2s', '30s']) {
    const system = `./heartbeat.js:interval=${heartbeat},timeout=${heartbeat}`;
    const { cpuSeconds, elapsedSeconds } = await measureRun(['--suite', 'connection', '--system', system]);
    slowestSeconds = Math.max(slowestSeconds, elapsedSeconds);
    printRow(
      `suite connection, interval=${heartbeat}`,
      `${formatThreeDigits(elapsedSeconds)} s, and ${formatThreeDigits(cpuSeconds)} s of CPU time`,
    );
  }
  printGoal(`the suite takes under ${MAX_SUITE_SECONDS} s`, slowestSeconds < MAX_SUITE_SECONDS);
}

async function measureClients(): Promise<void> {
  const costs: number[] = [];
  for (const { clients, hours } of CLIENT_RUNS) {
    const source = `export * from './heartbeat.js';\nexport const clients = ${clients};\n`;
    writeTestFiles(folder, { 'clients.js': source });
    const system = ['--system', `./clients.js:${SETTINGS}`];
    const startup = await measureIdleRun(STARTUP_HOURS, system);
    const whole = await measureIdleRun(hours, system);
    const msPerClientHour =
      (1000 * (whole.cpuSeconds - startup.cpuSeconds)) / (clients * (hours - STARTUP_HOURS));
    costs.push(msPerClientHour);
    printRow(
      `clients: ${clients}`,
      `${formatThreeDigits(startup.cpuSeconds)} s of CPU time to start, ` +
        `then ${formatThreeDigits(msPerClientHour)} ms per client and virtual hour`,
    );
  }
  const ratio = costs.at(-1)! / Math.min(...costs.slice(0, -1));
  printGoal(
    `time is linear in the clients (in the largest run, a client costs × ${formatThreeDigits(ratio)})`,
    ratio > 0 && ratio <= MAX_COST_PER_CLIENT_RATIO,
  );
}

/** Simulates `hours` without faults, one trial at a time, so that memory does not depend on the cores. */
function measureIdleRun(hours: number, flags: readonly string[], fields = {}): Promise<ProcessTreeUsage> {
  const trials = Math.ceil(hours / MAX_TRIAL_HOURS);
  const scenario = { description: 'a bench', warmup: '1s', duration: `${hours / trials}h`, ...fields };
  writeTestFiles(folder, { 'bench.yaml': JSON.stringify(scenario) });
  return measureRun(['./bench.yaml', '--trials', String(trials), '--jobs', '1', ...flags]);
}

async function measureRun(args: readonly string[]): Promise<ProcessTreeUsage> {
  const usages: ProcessTreeUsage[] = [];
  for (let attempt = 0; attempt < ATTEMPTS; attempt++)
    usages.push(await measureProcessTree(['run', ...args, '--simulate', '--quiet'], folder));
  return usages.toSorted((a, b) => a.cpuSeconds - b.cpuSeconds)[0]!;
}
