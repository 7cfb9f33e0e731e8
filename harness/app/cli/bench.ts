import { Command, InvalidArgumentError, Option } from '@commander-js/extra-typings';
import { formatDuration } from '../../base/util/format-time.ts';
import { parseDuration } from '../../base/util/units.ts';
import { BENCHMARK_HEARTBEAT_INTERVAL_MS, BENCHMARK_SEED } from '../../judge/bench/measure.ts';
import { parseHeartbeatInterval, wholeNumberParser } from './options.ts';
import type { Terminal } from './terminal.ts';

const MIN_MEASUREMENT_MS = 1;
const MAX_MEASUREMENT_MS = 60_000;
const HELP = `
Each detector runs in its own thread, so detectors cannot affect each other's JIT compilation. Absolute times depend
on the machine. To compare detectors, divide each one’s time by the time in the "bare loop" row. That row measures a loop that only stores the last arrival time.`;

export function benchCommand(terminal: Terminal) {
  return new Command('bench')
    .option(
      '-d, --detector <spec...>',
      'detectors to measure, such as phi, phi:window=100 or ./my-detector.ts (default: all built-in detectors)',
    )
    .addOption(
      new Option(
        '--window <counts>',
        'comma-separated window sizes to measure; the window is the number of recent heartbeats that a detector remembers',
      )
        .argParser(parseWindowSizes)
        .default([100, 1000], '100,1000'),
    )
    .addOption(
      new Option('--interval <time>', 'time between the heartbeats of a peer')
        .argParser(parseHeartbeatInterval)
        .default(BENCHMARK_HEARTBEAT_INTERVAL_MS, formatDuration(BENCHMARK_HEARTBEAT_INTERVAL_MS)),
    )
    .addOption(
      new Option('--time <duration>', 'how long each measurement runs, from 1ms to 1m')
        .argParser(parseMeasurementTime)
        .default(250, '250ms'),
    )
    .option(
      '--peers <number>',
      'number of peers when measuring memory. An observer is measured at several sizes, up to this one',
      wholeNumberParser(1),
      10_000,
    )
    .option(
      '--seed <number>',
      'random seed for the simulated jitter and packet loss',
      wholeNumberParser(0),
      BENCHMARK_SEED,
    )
    .option('-o, --out <directory>', 'directory for bench.html, bench.csv and bench.json', '.flatline/bench')
    .option('--json', 'print the result as JSON')
    .option('--quiet', 'hide progress')
    .addHelpText('after', HELP)
    .action(async ({ detector, window, interval, time, peers, seed, out, json, quiet }) => {
      const { resolveBenchmarkCandidates, runBenchmark } = await import('../../judge/bench/bench.ts');
      const { parseDetectorFlag } = await import('../../candidates/loading/parse.ts');
      const { buildBenchReport } = await import('../../../reports/sections/bench.ts');
      const { warnIfReportUnwritten, writeReports } = await import('./output.ts');
      const log = quiet ? () => undefined : terminal.log;
      const candidates = await resolveBenchmarkCandidates(
        detector?.map(parseDetectorFlag),
        window,
        process.cwd(),
        interval,
      );
      const result = await runBenchmark(candidates, { seed, time, peers, interval }, (name) =>
        log(`▸ ${name}`),
      );
      const formats = ['json', 'csv', 'html', 'terminal'] as const;
      const saved = await writeReports(buildBenchReport(result), formats, out, terminal, json);
      if (json) terminal.print(JSON.stringify(result));
      saved.paths.forEach(log);
      warnIfReportUnwritten(saved, terminal);
    });
}

/** Parses comma-separated window sizes. The minimum is 2, which every built-in detector accepts. */
function parseWindowSizes(text: string): number[] {
  return [...new Set(text.split(',').map(wholeNumberParser(2)))];
}

function parseMeasurementTime(text: string): number {
  const ms = parseDuration(text);
  if (ms !== undefined && ms >= MIN_MEASUREMENT_MS && ms <= MAX_MEASUREMENT_MS) return ms;
  const min = formatDuration(MIN_MEASUREMENT_MS);
  const max = formatDuration(MAX_MEASUREMENT_MS);
  throw new InvalidArgumentError(`Expected a duration from ${min} to ${max}, such as 500ms.`);
}
