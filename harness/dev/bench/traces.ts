/**
 * Measures how fast flatline loads and replays traces and computes curves (`npm run bench`). Compare ratios
 * within one run.
 */
import { spawnSync } from 'node:child_process';
import { rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { detectors } from '../../../detectors/index.ts';
import type { Detector, DetectorDefinition } from '../../base/detector.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { Rng } from '../../base/stats/random.ts';
import { formatDurationSpaced } from '../../base/util/format-time.ts';
import { formatThreeDigits } from '../../base/util/units.ts';
import { dropStaleHeartbeats, splitByIncarnation } from '../../candidates/replay/fresh.ts';
import { createReplayTotals, type IncarnationHeartbeats, Replay } from '../../candidates/replay/replay.ts';
import { BENCHMARK_HEARTBEAT_INTERVAL_MS, BENCHMARK_SEED } from '../../judge/bench/measure.ts';
import { TradeoffCurveAccumulator } from '../../judge/tuning/curve.ts';
import { readTrace } from '../../trace/read.ts';
import { listObservations, type Observation } from '../../trace/trace.ts';
import { TraceWriter } from '../../trace/write.ts';
import { printBenchmarkHeader, printLine } from './print.ts';

const LARGE_TRACE_HEARTBEATS = 10_000_000;
/** The number of heartbeats in one day at 10 Hz. */
const HEARTBEATS_PER_DAY = 864_000;
const PHI_WINDOW_SIZE = 1000;
const REPLAY_BLOCK_COUNT = 96;
const THRESHOLD_COUNT = 100;
const DEFAULT_ATTEMPTS = 5;
/**
 * The network delay in ms: the constant `least` plus a lognormal delay, whose logarithm has this `mean` and
 * standard `deviation`.
 */
const DELAY = { least: 20, mean: 0.5, deviation: 0.6 };
/** The scale (σ) of the half-normal distribution from which the sender's timer delays are drawn. */
const TIMER_JITTER_MS: Ms = 0.2;

const printRow = (...cells: readonly string[]): void => printLine(cells.join('   '));

/**
 * Writes a synthetic trace of `count` heartbeats with timer and network delays, but no loss or reordering.
 */
function writeSyntheticTrace(path: string, count: number): void {
  const random = new Rng(BENCHMARK_SEED, 'bench', 'trace');
  const about = {
    name: 'bench',
    interval: BENCHMARK_HEARTBEAT_INTERVAL_MS,
    sendTimes: 'stamped',
    clock: 'one',
    origin: 'npm run bench',
    seed: BENCHMARK_SEED,
  } as const;
  const writer = new TraceWriter(path, about);
  const observation = writer.startObservation({ from: 'sender', to: 'observer' });
  let last = 0;
  for (let seq = 0; seq < count; seq++) {
    const sent = seq * BENCHMARK_HEARTBEAT_INTERVAL_MS + Math.abs(random.normal()) * TIMER_JITTER_MS;
    last = Math.max(last, sent + DELAY.least + Math.exp(DELAY.mean + DELAY.deviation * random.normal()));
    writer.heard(observation, seq, sent, last);
  }
  writer.finish();
}

/**
 * Returns the fastest of several timed attempts, because interference from other programs only adds time. An
 * untimed first call lets V8 compile the code.
 */
function timeFastestAttempt(work: () => void, times = DEFAULT_ATTEMPTS): Ms {
  work();
  let best = Number.POSITIVE_INFINITY;
  for (let i = 0; i < times; i++) {
    const startedAt = performance.now();
    work();
    best = Math.min(best, performance.now() - startedAt);
  }
  return best;
}

// The benchmarks add their results to this variable, so that V8 cannot remove the measured loops as dead
// code.
let sink = 0;

function prepareReplay(observation: IncarnationHeartbeats, create: () => Detector): () => void {
  return () => {
    const tally = createReplayTotals();
    const replay = new Replay(create(), observation);
    // The replay runs block by block, as it does when flatline computes curves.
    for (const { from, to } of splitIntoBlocks(observation)) replay.replay(from, to, tally);
    sink += tally.falsePositives;
  };
}

function* splitIntoBlocks({ at }: IncarnationHeartbeats): Generator<{ from: number; to: number }> {
  const length = Math.ceil(at.length / REPLAY_BLOCK_COUNT);
  for (let from = 0; from < at.length; from += length) yield { from, to: Math.min(at.length, from + length) };
}

/**
 * Warms up `work` with many calls on a short input, because V8 then compiles it to faster code. Returns a
 * function that runs `work` on the full input.
 */
function warmUp(
  work: (observation: IncarnationHeartbeats) => void,
  observation: IncarnationHeartbeats,
): () => void {
  const shortInput = takeFirstHeartbeats(observation, 20_000);
  for (let i = 0; i < 200; i++) work(shortInput);
  return () => work(observation);
}

/**
 * Returns a baseline for the speed of the `phi` detector: the same computation, inlined by hand into a single
 * loop with local variables.
 */
function createInlinedPhi(z: number): (observation: IncarnationHeartbeats) => void {
  return ({ at, until }) => {
    const gaps = new Float64Array(PHI_WINDOW_SIZE);
    let base = 0;
    let count = 0;
    let next = 0;
    let sum = 0;
    let squares = 0;
    let falsePositives = 0;
    let suspected = 0;
    for (let k = 1; k < at.length; k++) {
      const gap = at[k]! - at[k - 1]!;
      if (count === 0) base = gap;
      const offset = gap - base;
      if (count === PHI_WINDOW_SIZE) {
        const old = gaps[next]!;
        sum -= old;
        squares -= old * old;
      } else count++;
      gaps[next] = offset;
      sum += offset;
      squares += offset * offset;
      if (++next === PHI_WINDOW_SIZE) {
        next = 0;
        const moved = sum / count;
        base += moved;
        sum = 0;
        squares = 0;
        for (let i = 0; i < PHI_WINDOW_SIZE; i++) {
          const recentred = gaps[i]! - moved;
          gaps[i] = recentred;
          sum += recentred;
          squares += recentred * recentred;
        }
      }
      const mean = sum / count;
      const deadline = at[k]! + base + mean + z * Math.sqrt(Math.max(0, squares / count - mean * mean));
      const arrival = k + 1 < at.length ? at[k + 1]! : until;
      if (deadline < arrival) {
        falsePositives++;
        suspected += arrival - deadline;
      }
    }
    sink += falsePositives + suspected;
  };
}

/** Returns a baseline that polls the detector every millisecond to see whether the peer is suspected. */
function preparePolling({ at, seq, sentAt, until }: IncarnationHeartbeats, detector: Detector): () => void {
  return () => {
    let deadline = Number.POSITIVE_INFINITY;
    let k = 0;
    for (let now = at[0]!; now < until; now++) {
      for (; k < at.length && at[k]! <= now; k++) deadline = detector.heartbeat(at[k]!, seq[k]!, sentAt[k]!);
      if (now >= deadline) sink++;
    }
  };
}

const path = join(tmpdir(), `flatline-bench-${process.pid}.fltrace`);
printBenchmarkHeader(`traces of ${LARGE_TRACE_HEARTBEATS} heartbeats, seed ${BENCHMARK_SEED}`);
try {
  writeSyntheticTrace(path, LARGE_TRACE_HEARTBEATS);
  const load = timeFastestAttempt(() => {
    sink += listObservations(readTrace(path)).length;
  }, 3);
  printRow(
    'on disk',
    `${formatThreeDigits(statSync(path).size / 1e6)} MB`,
    `${formatThreeDigits((8 * statSync(path).size) / LARGE_TRACE_HEARTBEATS)} bits a heartbeat`,
  );
  printRow('loaded in', formatDurationSpaced(load));
  const [recorded] = listObservations(readTrace(path)) as [Observation];
  const [observation] = splitByIncarnation(recorded.link, dropStaleHeartbeats(recorded), recorded.until) as [
    IncarnationHeartbeats,
  ];
  const printRate = (name: string, time: Ms, beside = ''): void =>
    printRow(
      name.padEnd(34),
      `${formatThreeDigits(observation.at.length / time / 1000)} M heartbeats/s`.padEnd(22),
      beside,
    );

  const fixed = createDetectorFactory(detectors['fixed']!, { timeout: '500ms' });
  const bare = ({ at }: IncarnationHeartbeats): void => {
    let suspected = 0;
    let deadline = Number.POSITIVE_INFINITY;
    for (let k = 0; k < at.length; k++) {
      if (at[k]! > deadline) suspected += at[k]! - deadline;
      deadline = at[k]! + 500;
    }
    sink += suspected;
  };
  const bareLoopTime = timeFastestAttempt(warmUp(bare, observation));
  printRate('a timeout in a bare loop', bareLoopTime);
  const fixedTime = timeFastestAttempt(prepareReplay(observation, fixed));
  printRate('replay fixed', fixedTime, `${formatThreeDigits(fixedTime / bareLoopTime)} × the loop`);

  const phi = createDetectorFactory(detectors['phi']!, { threshold: 8, window: PHI_WINDOW_SIZE });
  const margin = detectors['phi']!.family!.margin(parseParams(detectors['phi']!, { threshold: 8 }), {
    interval: BENCHMARK_HEARTBEAT_INTERVAL_MS,
  });
  const byHand = timeFastestAttempt(warmUp(createInlinedPhi(margin), observation));
  printRate('phi by hand, in one loop', byHand);
  const single = timeFastestAttempt(prepareReplay(observation, phi));
  printRate('replay phi', single, `${formatThreeDigits(single / byHand)} × by hand`);

  const margins = Float64Array.from({ length: THRESHOLD_COUNT }, (_, i) =>
    detectors['phi']!.family!.margin(
      parseParams(detectors['phi']!, {
        threshold: 0.5 * 32 ** (i / (THRESHOLD_COUNT - 1)),
        window: PHI_WINDOW_SIZE,
      }),
      { interval: BENCHMARK_HEARTBEAT_INTERVAL_MS },
    ),
  );
  const curve = timeFastestAttempt(() => {
    const phiCurve = new TradeoffCurveAccumulator(margins, 1);
    phiCurve.begin();
    const state = detectors['phi']!.family!.create(
      parseParams(detectors['phi']!, { window: PHI_WINDOW_SIZE }),
      {
        interval: BENCHMARK_HEARTBEAT_INTERVAL_MS,
      },
    );
    for (const { from, to } of splitIntoBlocks(observation)) phiCurve.replay(state, observation, from, to, 0);
    sink += phiCurve.falsePositives[0]!;
  }, 3);
  printRate(
    `curve of phi, ${THRESHOLD_COUNT} thresholds`,
    curve,
    `${formatThreeDigits(curve / single)} × one replay`,
  );
  printRow(
    '',
    `100 replays would take ${formatThreeDigits((THRESHOLD_COUNT * single) / curve)} × as long as the curve`,
  );
  const short = takeFirstHeartbeats(observation, 100_000);
  const poll =
    timeFastestAttempt(preparePolling(short, phi()), 1) * (observation.at.length / short.at.length);
  printRow(
    '',
    `polling them every millisecond ${formatThreeDigits((THRESHOLD_COUNT * poll) / curve)} × (by one of them over ${short.at.length} heartbeats)`,
  );
  printRow('\ncurves, from the file on disk to the result, each in a separate process');
  measureCurves('phi:minStd=10ms,window=100|1000');
  writeSyntheticTrace(path, HEARTBEATS_PER_DAY);
  measureCurves('families');
} finally {
  rmSync(path, { force: true });
}
if (sink === -1) printRow('never');

function parseParams(
  { params }: DetectorDefinition,
  rawParams: Record<string, unknown>,
): Record<string, unknown> {
  return params.parse(rawParams) as Record<string, unknown>;
}

function createDetectorFactory(
  definition: DetectorDefinition,
  rawParams: Record<string, unknown>,
): () => Detector {
  const params = parseParams(definition, rawParams);
  return () => definition.create(params, { interval: BENCHMARK_HEARTBEAT_INTERVAL_MS });
}

function takeFirstHeartbeats(observation: IncarnationHeartbeats, count: number): IncarnationHeartbeats {
  const { at, seq, sentAt } = observation;
  return {
    ...observation,
    at: at.subarray(0, count),
    seq: seq.subarray(0, count),
    sentAt: sentAt.subarray(0, count),
    until: at[count - 1]!,
  };
}

function measureCurves(...detectorArgs: readonly string[]): void {
  const script = fileURLToPath(new URL('./curves.ts', import.meta.url));
  const args = ['--conditions=flatline-source', script, path, ...detectorArgs];
  const { status } = spawnSync(process.execPath, args, { stdio: ['ignore', 'inherit', 'inherit'] });
  if (status !== 0) throw new Error(`the curves of ${detectorArgs.join(' ')} failed`);
}
