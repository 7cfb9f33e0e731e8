/**
 * Measures how fast detectors process heartbeats (`npm run bench`). Compare ratios within one run, because
 * absolute times vary between runs.
 */
import { Bench } from 'tinybench';
import { detectors } from '../../../detectors/index.ts';
import type { Detector } from '../../base/detector.ts';
import { Rng } from '../../base/stats/random.ts';
import { formatThreeDigits } from '../../base/util/units.ts';
import { buildStandardDetectorPreset } from '../../candidates/loading/lineups.ts';
import { dropStaleHeartbeats, replaySuspicionSpans } from '../../candidates/replay/fresh.ts';
import {
  BENCHMARK_HEARTBEAT_INTERVAL_MS,
  BENCHMARK_SEED,
  generateSyntheticHeartbeats,
} from '../../judge/bench/measure.ts';
import { printBenchmarkHeader, printLine } from './print.ts';

const HEARTBEAT_COUNT = 100_000;

/** Returns the first configuration of each detector in the standard preset of detectors. */
function listBenchCandidates(): { name: string; create: () => Detector }[] {
  return buildStandardDetectorPreset(BENCHMARK_HEARTBEAT_INTERVAL_MS).map(({ use, with: fixed, grid }) => {
    const definition = detectors[use]!;
    const [first] = Object.entries(grid).map(([param, values]) => ({ [param]: values[0] }));
    const params = definition.params.parse({ ...fixed, ...first }) as Record<string, unknown>;
    return {
      name: use,
      create: () => definition.create(params, { interval: BENCHMARK_HEARTBEAT_INTERVAL_MS }),
    };
  });
}

const { slots, ...columns } = generateSyntheticHeartbeats(new Rng(BENCHMARK_SEED, 'bench'), HEARTBEAT_COUNT);
const heard = dropStaleHeartbeats({ heard: columns, stalls: [] });
const link = { from: 'sender', to: 'observer' };
const end = slots * BENCHMARK_HEARTBEAT_INTERVAL_MS;
const bench = new Bench({ time: 1000, warmupTime: 200 });
// The benchmarks add their results to this variable, so that V8 cannot remove the measured loops as dead
// code.
let sink = 0;
bench.add('a bare loop', () => {
  let suspicions = 0;
  let deadline = Number.POSITIVE_INFINITY;
  for (const at of heard.at) {
    if (at >= deadline) suspicions++;
    deadline = at + 150;
  }
  sink += suspicions;
});
for (const { name, create } of listBenchCandidates()) {
  bench.add(`replay ${name}`, () => {
    sink += replaySuspicionSpans(link, heard, create, end).length;
  });
}
await bench.run();

printBenchmarkHeader(`${heard.at.length} heartbeats a pass, seed ${BENCHMARK_SEED}`);
const baseline = medianMs(bench.tasks[0]!);
for (const task of bench.tasks) {
  const ms = medianMs(task);
  const rate = heard.at.length / ms / 1000;
  const cost = (ms * 1e6) / heard.at.length;
  const line = [
    task.name.padEnd(18),
    `${formatThreeDigits(rate)} M heartbeats/s`,
    `${formatThreeDigits(cost)} ns each`,
    `${formatThreeDigits(ms / baseline)} × the loop`,
  ];
  printLine(line.join('   '));
}
if (sink < 0) printLine('never');

function medianMs({ result }: (typeof bench.tasks)[number]): number {
  if (result.state !== 'completed') throw new Error(`a benchmark did not complete: ${result.state}`);
  return result.latency.p50;
}
