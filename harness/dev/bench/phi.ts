/**
 * Compares how fast flatline replays the φ detector with implementations in Rust and on the JVM (`npm run
 * bench`). Every implementation gets the same heartbeats.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import phi from '../../../detectors/phi.ts';
import { Rng } from '../../base/stats/random.ts';
import { createReplayTotals, type IncarnationHeartbeats, Replay } from '../../candidates/replay/replay.ts';
import { BENCHMARK_HEARTBEAT_INTERVAL_MS, BENCHMARK_SEED } from '../../judge/bench/measure.ts';
import { PEKKO_BENCHMARK_PROGRAM } from './peers/java.ts';
import { buildBenchmarkProgram } from './peers/program.ts';
import { RUST_BENCHMARK_PROGRAM } from './peers/rust.ts';
import { compareThroughputInTurns, measureBestThroughput } from './peers/turns.ts';
import { printBenchmarkHeader } from './print.ts';

const HEARTBEAT_COUNT = 1_000_000;

const random = new Rng(BENCHMARK_SEED, 'bench', 'phi');
const gaps = Float64Array.from(
  { length: HEARTBEAT_COUNT },
  () => BENCHMARK_HEARTBEAT_INTERVAL_MS + 3 * random.normal(),
);
const params = phi.params.parse({ threshold: 8, window: 1000 });

let now = 0;
const at = gaps.map((gap) => {
  now += gap;
  return now;
});
const link = { from: 'sender', to: 'observer' };
const life: IncarnationHeartbeats = {
  link,
  at,
  seq: Uint32Array.from(at.keys()),
  sentAt: at,
  until: now,
  stalls: [],
};

/** Replays all heartbeats once, and returns the throughput in heartbeats per second. */
function measureReplayRate(): number {
  const startedAt = performance.now();
  new Replay(phi.create(params, { interval: BENCHMARK_HEARTBEAT_INTERVAL_MS }), life).replay(
    0,
    HEARTBEAT_COUNT,
    createReplayTotals(),
  );
  return (1000 * HEARTBEAT_COUNT) / (performance.now() - startedAt);
}

printBenchmarkHeader(`φ over ${HEARTBEAT_COUNT} heartbeats on one core, seed ${BENCHMARK_SEED}`);
const folder = mkdtempSync(join(tmpdir(), 'flatline-bench-'));
try {
  const file = join(folder, 'gaps');
  writeFileSync(file, gaps);
  const rust = await buildBenchmarkProgram(RUST_BENCHMARK_PROGRAM);
  const java = await buildBenchmarkProgram(PEKKO_BENCHMARK_PROGRAM);
  await compareThroughputInTurns('heartbeats', [
    { name: 'flatline, replay phi', rate: async () => measureBestThroughput(measureReplayRate) },
    { name: 'phi-detector 0.4.0 (Rust)', rate: rust, args: ['phi', file] },
    { name: 'Pekko 1.1.3 (JVM)', rate: java, args: [file] },
  ]);
} finally {
  rmSync(folder, { recursive: true });
}
