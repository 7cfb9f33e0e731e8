/**
 * Measures the built package beside real sockets and beside earlier releases (`npm run bench`). Each figure is the
 * median of three runs, or of `--runs`, and the packages take turns. Arguments select groups, such as `messages`.
 */
import { copyFileSync, cpSync, mkdtempSync, rmSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { formatThreeDigits } from '../../../base/util/units.ts';
import { installReleases, linkReleases } from '../../corpus/packages.ts';
import { extractGuideExampleFiles } from '../../testing/guides.ts';
import { writeTestFiles } from '../../testing/projects.ts';
import { printBenchmarkHeader, printGoal, printLine, printRow } from '../print.ts';
import { type Bench, measureGoal, runWorkload, takeTurns } from './comparison.ts';
import { GOALS, TRACE_COMMANDS } from './goals.ts';
import { measureTcpPingPong, measureWsPingPong } from './loopback.ts';
import { buildCurrentPackage } from './packages.ts';

const PACKAGES = { ws: '8.23.4', 'graceful-fs': '4.2.11' };
const TEMPLATE = new URL('../../../app/cli/templates/heartbeat.mjs', import.meta.url);
const PRODUCTION_SCENARIOS = new URL('../../testdata/production', import.meta.url);
const BUSY_PROGRAMS = new URL('../../testdata/busy', import.meta.url);
const CLASSES = new URL('../../testdata/classes', import.meta.url);

/** Each subject has the interval at which both ends together send four messages a second. */
const MESSAGES_PER_HOUR = 4 * 3600;
const SHORT_TRIAL_HOURS = 2;
const LONG_TRIAL_HOURS = 12;
const PARALLEL_TRIALS = 400;

const MAX_MESSAGE_COST_RATIO = 2;
const MIN_TWO_CORE_SPEED_RATIO = 1.7;

const GROUPS: Record<string, () => Promise<void>> = { messages: measureMessages, cores: measureCores };
for (const [name, goal] of Object.entries(GOALS)) GROUPS[name] = () => measureGoal(bench, goal);

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { runs: { type: 'string', default: '3' } },
});
const runs = Number(values.runs);
if (!Number.isInteger(runs) || runs < 1)
  throw new Error(`--runs needs a positive whole number, not "${values.runs}"`);
const unknown = positionals.find((name) => !(name in GROUPS));
if (unknown) throw new Error(`unknown group "${unknown}": choose from ${Object.keys(GROUPS).join(', ')}`);
printBenchmarkHeader('built packages, with all processes of flatline run');
const current = await buildCurrentPackage();
const folder = mkdtempSync(join(tmpdir(), 'flatline-bench-'));
const bench: Bench = { current, folder, runs };
try {
  if (process.platform === 'linux') await measureAll();
  else printLine('skipped: measuring child processes needs Linux');
} finally {
  rmSync(folder, { recursive: true });
}

async function measureAll(): Promise<void> {
  linkReleases(await installReleases([PACKAGES]), PACKAGES, folder);
  writeTestFiles(folder, extractGuideExampleFiles('docs/connections.md'));
  writeTestFiles(join(folder, 'readme'), extractGuideExampleFiles('README.md'));
  writeTestFiles(folder, extractGuideExampleFiles('docs/applications.md'));
  cpSync(PRODUCTION_SCENARIOS, folder, { recursive: true });
  cpSync(BUSY_PROGRAMS, folder, { recursive: true });
  cpSync(CLASSES, folder, { recursive: true });
  writeTestFiles(folder, {
    'package.json': { type: 'module' },
    'chatty-node.js': "export { client } from './chatty.js';",
    'graceful.ts': "import 'graceful-fs';\nexport { path, server } from './server.flatline.ts';",
  });
  copyFileSync(TEMPLATE, join(folder, 'heartbeat.mjs'));
  for (const command of TRACE_COMMANDS) await runWorkload(bench, { command });
  for (const name of positionals.length > 0 ? positionals : Object.keys(GROUPS)) await GROUPS[name]!();
}

/** The difference between a long and a short trial leaves out the start-up. */
async function measureMessages(): Promise<void> {
  const subjects = [
    { label: 'TCP', system: './heartbeat.mjs:interval=500ms', measureReal: measureTcpPingPong },
    {
      label: 'ws',
      system: './heartbeat.js:interval=1s,timeout=1s',
      measureReal: () => measureWsPingPong(folder),
    },
  ];
  for (const { label, system, measureReal } of subjects) {
    const runIdle = async (hours: number): Promise<number> => {
      writeTestFiles(folder, {
        'long.yaml': JSON.stringify({ description: 'a bench', duration: `${hours}h` }),
      });
      const command = `run ./long.yaml --simulate --jobs 1 --system ${system}`;
      return (await runWorkload(bench, { command })).cpuSeconds;
    };
    const [short, long, real] = await takeTurns(bench, [
      () => runIdle(SHORT_TRIAL_HOURS),
      () => runIdle(LONG_TRIAL_HOURS),
      measureReal,
    ]);
    const simulated = (1e6 * (long! - short!)) / ((LONG_TRIAL_HOURS - SHORT_TRIAL_HOURS) * MESSAGES_PER_HOUR);
    printRow(
      `one message, ${label}`,
      `${formatThreeDigits(simulated)} µs`,
      `× ${formatThreeDigits(simulated / real!)} of real sockets (${formatThreeDigits(real!)} µs)`,
    );
    printGoal(`at most × ${MAX_MESSAGE_COST_RATIO}`, simulated <= MAX_MESSAGE_COST_RATIO * real!);
  }
}

async function measureCores(): Promise<void> {
  if (availableParallelism() < 2) return printLine('skipped: this machine has one core');
  const search = `run chaos --simulate --system ./heartbeat.mjs --trials ${PARALLEL_TRIALS}`;
  const [one, two] = await takeTurns(
    bench,
    ['0', '0,1'].map(
      (cores) => async () =>
        (await runWorkload(bench, { command: search }, ['taskset', '--cpu-list', cores, ...current]))
          .elapsedSeconds,
    ),
  );
  printRow(
    `${PARALLEL_TRIALS} chaos trials on two cores`,
    `${formatThreeDigits(two!)} s`,
    `${formatThreeDigits(one! / two!)} times as fast as on one (${formatThreeDigits(one!)} s)`,
  );
  printGoal(`at least ${MIN_TWO_CORE_SPEED_RATIO} times`, one! / two! >= MIN_TWO_CORE_SPEED_RATIO);
}
