/** Measures how the cost of an observer grows with its peers, for `flatline bench`. */
import type { Ms } from '../../base/model/cluster.ts';
import { findMin } from '../../base/stats/arrays.ts';
import type { ObserverSubject } from '../../candidates/observers/host.ts';
import { listRehearsedPeers } from '../../candidates/observers/rehearsal.ts';
import { hostTurns } from '../../candidates/observers/virtual-observer.ts';
import { getThreadCpuTime } from './cpu-time.ts';
import { readSettledMemory } from './heap.ts';
import { ObserverLoad } from './observer-load.ts';
import { releaseLatestTimers } from './observer-memory.ts';
import type { ObserverScaling, ScalingPoint } from './result.ts';

/** The CPU time for one pass at one number of peers. A size that needs more is left out, with all larger ones. */
const MAX_PASS_TIME_MS: Ms = 3000;
/** A pass sees this many rounds of the slowest timer, but has a limited number of intervals. */
const ROUNDS = 2;
const BLOCK_PASSES = 2;
/** The clock of CPU time advances in steps of about this length. */
const CPU_CLOCK_STEP_MS: Ms = 1;
const PASS_INTERVALS = { min: 10, max: 600 };
/** Caches alone make each peer of a large cluster a few times dearer. A judgement call. */
const MAX_PROPORTIONAL_GROWTH = 5;

/** @param sizes the numbers of peers, in ascending order */
export async function measureScaling(
  subject: ObserverSubject,
  sizes: readonly number[],
  time: Ms,
): Promise<ObserverScaling> {
  const points: ScalingPoint[] = [];
  for (const peers of sizes) {
    const point = isAffordable(points, peers, subject.interval) && (await measurePoint(subject, peers, time));
    if (!point) break;
    points.push(point);
  }
  const costs = points.map(({ nanosecondsPerMessage }) => nanosecondsPerMessage);
  const growth = costs.length > 1 ? costs.at(-1)! / findMin(costs.slice(0, -1)) : 1;
  return {
    points,
    leftOut: sizes.slice(points.length),
    growsFasterThanPeers: growth > MAX_PROPORTIONAL_GROWTH,
  };
}

/** Assumes that the cost of a message goes on growing as it has. */
function isAffordable(points: readonly ScalingPoint[], peers: number, interval: Ms): boolean {
  const last = points.at(-1);
  if (!last) return true;
  const ratio = peers / last.peers;
  const growth = Math.min(ratio, Math.max(1, last.nanosecondsPerMessage / points[0]!.nanosecondsPerMessage));
  return PASS_INTERVALS.min * last.coreShare * interval * ratio * growth <= MAX_PASS_TIME_MS;
}

async function measurePoint(
  subject: ObserverSubject,
  peers: number,
  time: Ms,
): Promise<ScalingPoint | undefined> {
  const names = listRehearsedPeers(peers);
  const loads: ObserverLoad[] = [];
  const timed = await hostTurns(() => {
    loads.push(new ObserverLoad(subject, names));
    const figures = timeLoad(loads[0]!, subject.interval, time);
    // This one stays, and with it the compiled code.
    loads.unshift(new ObserverLoad(subject, names.slice(0, 1)));
    loads[0]!.advance(1);
    releaseLatestTimers();
    return figures;
  });
  if (!timed) return undefined;
  const held = await readSettledMemory();
  loads.pop();
  const bytes = Math.max(0, held - (await readSettledMemory()));
  loads.pop();
  return { peers, ...timed, bytes };
}

function timeLoad(
  load: ObserverLoad,
  interval: Ms,
  time: Ms,
): Omit<ScalingPoint, 'peers' | 'bytes'> | undefined {
  load.advance(1);
  const wanted = Math.ceil((ROUNDS * load.findLongestDelay()) / interval);
  const intervals = Math.min(PASS_INTERVALS.max, Math.max(PASS_INTERVALS.min, wanted));
  const runPass = (advance: () => void): boolean => {
    const limit = getThreadCpuTime() + MAX_PASS_TIME_MS;
    for (let done = 0; done < intervals; done++) {
      advance();
      if (getThreadCpuTime() > limit) return false;
    }
    return true;
  };
  // The first pass warms up.
  if (!runPass(() => load.advance(1))) return undefined;
  const before = { time: getThreadCpuTime(), messages: load.messages };
  let passes = 0;
  for (; getThreadCpuTime() - before.time < time; passes++) load.advance(intervals);
  const used = getThreadCpuTime() - before.time;
  const nanosecondsPerMessage = (1e6 * used) / Math.max(1, load.messages - before.messages);
  // The wall clock is precise, but also counts the time in which another process had the CPU.
  const blocks = Array.from({ length: BLOCK_PASSES }, () => {
    let longest: Ms = 0;
    const timeTurn = (turn: () => void): void => {
      const start = { cpu: getThreadCpuTime(), wall: performance.now() };
      turn();
      const wall = performance.now() - start.wall;
      longest = Math.max(longest, Math.min(wall, getThreadCpuTime() - start.cpu + CPU_CLOCK_STEP_MS));
    };
    runPass(() => load.advance(1, timeTurn));
    return longest;
  });
  const longestBlock = findMin(blocks);
  return { nanosecondsPerMessage, coreShare: used / (passes * intervals * interval), longestBlock };
}
