/** Measures how fast flatline loads and replays traces and computes curves (`npm run bench`). Compare ratios within one run. */
import { spawnSync } from 'node:child_process';
import { rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { detectors } from '../../../detectors/index.ts';
import type { Detector, DetectorDefinition } from '../../base/detector.ts';
import type { Ms } from '../../base/model.ts';
import { Rng } from '../../base/stats/random.ts';
import { formatRoundedSeconds } from '../../base/util/format-time.ts';
import { round } from '../../base/util/units.ts';
import { INTERVAL, SEED } from '../../judge/candidates/bench/measure.ts';
import { dropStale, livesIn } from '../../judge/candidates/fresh.ts';
import { newTally, Replay, type SenderLife } from '../../judge/candidates/replay.ts';
import { Curve } from '../../judge/tuning/curve.ts';
import { readTrace } from '../../trace/read.ts';
import { type Observation, observationsIn } from '../../trace/trace.ts';
import { TraceWriter } from '../../trace/write.ts';
import { print, printHead } from './print.ts';

const MANY = 10_000_000;
/** A day at 10 Hz. */
const DAY = 864_000;
const WINDOW = 1000;
const BLOCKS = 96;
const THRESHOLDS = 100;
const TIMES = 5;
/** A constant delay in ms, plus a lognormal one with this mean and deviation of its logarithm. */
const DELAY = { least: 20, mean: 0.5, deviation: 0.6 };
/** Deviation of half-normal timer delays. */
const SLOP: Ms = 0.2;

const say = (...cells: readonly string[]): void => print(cells.join('   '));

/** Heartbeats with timer and network delays, without loss or reordering. */
function writeMany(path: string, count: number): void {
  const random = new Rng(SEED, 'bench', 'trace');
  const about = {
    name: 'bench',
    interval: INTERVAL,
    sendTimes: 'stamped',
    clock: 'one',
    origin: 'npm run bench',
    seed: SEED,
  } as const;
  const writer = new TraceWriter(path, about);
  const observation = writer.startObservation({ from: 'sender', to: 'observer' });
  let last = 0;
  for (let seq = 0; seq < count; seq++) {
    const sent = seq * INTERVAL + Math.abs(random.normal()) * SLOP;
    last = Math.max(last, sent + DELAY.least + Math.exp(DELAY.mean + DELAY.deviation * random.normal()));
    writer.heard(observation, seq, sent, last);
  }
  writer.finish();
}

/** The fastest of several attempts, because interference only slows down. The first call compiles the code. */
function fastest(work: () => void, times = TIMES): Ms {
  work();
  let best = Number.POSITIVE_INFINITY;
  for (let i = 0; i < times; i++) {
    const since = performance.now();
    work();
    best = Math.min(best, performance.now() - since);
  }
  return best;
}

let sink = 0;

function replayed(observation: SenderLife, create: () => Detector): () => void {
  return () => {
    const tally = newTally();
    const replay = new Replay(create(), observation);
    // in blocks, as for curves
    for (const { from, to } of blocksOf(observation)) replay.replay(from, to, tally);
    sink += tally.falsePositives;
  };
}

function* blocksOf({ at }: SenderLife): Generator<{ from: number; to: number }> {
  const length = Math.ceil(at.length / BLOCKS);
  for (let from = 0; from < at.length; from += length) yield { from, to: Math.min(at.length, from + length) };
}

/** Calls a loop often on little data first, because V8 then compiles it to faster code. */
function compiled(work: (observation: SenderLife) => void, observation: SenderLife): () => void {
  const little = cut(observation, 20_000);
  for (let i = 0; i < 200; i++) work(little);
  return () => work(observation);
}

/** Computes the same results as `phi` with a full window, in a single loop with local variables. */
function phiByHand(z: number): (observation: SenderLife) => void {
  return ({ at, until }) => {
    const gaps = new Float64Array(WINDOW);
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
      if (count === WINDOW) {
        const old = gaps[next]!;
        sum -= old;
        squares -= old * old;
      } else count++;
      gaps[next] = offset;
      sum += offset;
      squares += offset * offset;
      if (++next === WINDOW) {
        next = 0;
        const moved = sum / count;
        base += moved;
        sum = 0;
        squares = 0;
        for (let i = 0; i < WINDOW; i++) {
          const one = gaps[i]! - moved;
          gaps[i] = one;
          sum += one;
          squares += one * one;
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

/** Checks every millisecond whether the peer is suspected. */
function polled({ at, seq, sentAt, until }: SenderLife, detector: Detector): () => void {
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
printHead(`traces of ${MANY} heartbeats, seed ${SEED}`);
try {
  writeMany(path, MANY);
  const load = fastest(() => {
    sink += observationsIn(readTrace(path)).length;
  }, 3);
  say(
    'on disk',
    `${round(statSync(path).size / 1e6)} MB`,
    `${round((8 * statSync(path).size) / MANY)} bits a heartbeat`,
  );
  say('loaded in', formatRoundedSeconds(load));
  const [recorded] = observationsIn(readTrace(path)) as [Observation];
  const [observation] = livesIn(recorded.link, dropStale(recorded), recorded.until) as [SenderLife];
  const rate = (name: string, time: Ms, beside = ''): void =>
    say(name.padEnd(34), `${round(observation.at.length / time / 1000)} M heartbeats/s`.padEnd(22), beside);

  const fixed = created(detectors['fixed']!, { timeout: '500ms' });
  const bare = ({ at }: SenderLife): void => {
    let suspected = 0;
    let deadline = Number.POSITIVE_INFINITY;
    for (let k = 0; k < at.length; k++) {
      if (at[k]! > deadline) suspected += at[k]! - deadline;
      deadline = at[k]! + 500;
    }
    sink += suspected;
  };
  const aLoop = fastest(compiled(bare, observation));
  rate('a timeout in a bare loop', aLoop);
  const fixedTime = fastest(replayed(observation, fixed));
  rate('replay fixed', fixedTime, `${round(fixedTime / aLoop)} × the loop`);

  const phi = created(detectors['phi']!, { threshold: 8, window: WINDOW });
  const margin = detectors['phi']!.family!.margin(parsed(detectors['phi']!, { threshold: 8 }), {
    interval: INTERVAL,
  });
  const byHand = fastest(compiled(phiByHand(margin), observation));
  rate('phi by hand, in one loop', byHand);
  const single = fastest(replayed(observation, phi));
  rate('replay phi', single, `${round(single / byHand)} × by hand`);

  const margins = Float64Array.from({ length: THRESHOLDS }, (_, i) =>
    detectors['phi']!.family!.margin(
      parsed(detectors['phi']!, { threshold: 0.5 * 32 ** (i / (THRESHOLDS - 1)), window: WINDOW }),
      { interval: INTERVAL },
    ),
  );
  const curve = fastest(() => {
    const own = new Curve(margins, 1);
    own.begin();
    const state = detectors['phi']!.family!.create(parsed(detectors['phi']!, { window: WINDOW }), {
      interval: INTERVAL,
    });
    for (const { from, to } of blocksOf(observation)) own.replay(state, observation, from, to, 0);
    sink += own.falsePositives[0]!;
  }, 3);
  rate(`curve of phi, ${THRESHOLDS} thresholds`, curve, `${round(curve / single)} × one replay`);
  say('', `100 replays would take ${round((THRESHOLDS * single) / curve)} × as long as the curve`);
  const short = cut(observation, 100_000);
  const poll = fastest(polled(short, phi()), 1) * (observation.at.length / short.at.length);
  say(
    '',
    `polling them every millisecond ${round((THRESHOLDS * poll) / curve)} × (by one of them over ${short.at.length} heartbeats)`,
  );
  say('\ncurves, from the file on disk to the result, each in a separate process');
  measureCurves('phi:minStd=10ms,window=100|1000');
  writeMany(path, DAY);
  measureCurves('families');
} finally {
  rmSync(path, { force: true });
}
if (sink === -1) say('never');

function parsed({ params }: DetectorDefinition, written: Record<string, unknown>): Record<string, unknown> {
  return params.parse(written) as Record<string, unknown>;
}

function created(definition: DetectorDefinition, written: Record<string, unknown>): () => Detector {
  const params = parsed(definition, written);
  return () => definition.create(params, { interval: INTERVAL });
}

function cut(observation: SenderLife, count: number): SenderLife {
  const { at, seq, sentAt } = observation;
  return {
    ...observation,
    at: at.subarray(0, count),
    seq: seq.subarray(0, count),
    sentAt: sentAt.subarray(0, count),
    until: at[count - 1]!,
  };
}

function measureCurves(...what: readonly string[]): void {
  const script = fileURLToPath(new URL('./curves.ts', import.meta.url));
  const args = ['--conditions=flatline-source', script, path, ...what];
  const { status } = spawnSync(process.execPath, args, { stdio: ['ignore', 'inherit', 'inherit'] });
  if (status !== 0) throw new Error(`the curves of ${what.join(' ')} failed`);
}
