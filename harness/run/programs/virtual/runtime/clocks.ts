/** The wall clock and the monotonic clock, as programs read them. The harness reads the real ones. */
import os from 'node:os';
import type { Ms } from '../../../../base/model/cluster.ts';
import { replaceWallClock } from '../../wall-clock.ts';
import { addContextSwitch, getCurrentProcess } from './current.ts';
import { countTurns } from './event-loop.ts';
import type { VirtualProcess } from './process.ts';
import { refuse } from './refuse.ts';
import { REAL_CLOCK, warnOfUse } from './unsimulated.ts';

/**
 * The clock does not advance within a turn, so a loop that waits for the clock never ends. A judgement call.
 */
const MAX_CLOCK_READS_PER_TURN = 1_000_000;
const NANOSECONDS_PER_SECOND = 1e9;

let countedTurn = 0;
let readsInTurn = 0;

/** Returns the current process, and counts that it reads a clock. */
function findReader(): VirtualProcess | undefined {
  const owner = getCurrentProcess();
  if (!owner) return undefined;
  if (countedTurn !== countTurns()) {
    countedTurn = countTurns();
    readsInTurn = 0;
  }
  if (++readsInTurn > MAX_CLOCK_READS_PER_TURN) refuse('a busy wait for the clock');
  return owner;
}

/** Rounds to nanoseconds, which removes the rounding error of subtracting virtual times. */
function toNanoseconds(time: Ms): number {
  return Math.round(time * 1e6);
}

function installWallClock(): void {
  replaceWallClock((readRealClock) => {
    const owner = findReader();
    if (owner?.isWallClockStepped) owner.observer?.probe?.recordWallClockRead();
    return owner ? Math.floor(owner.wallTime) : readRealClock();
  });
}

/**
 * An event keeps the real time of its creation. That tells its virtual time only during the same turn, which
 * is when listeners read it.
 */
function installEventClock(): void {
  const readRealStamp = Object.getOwnPropertyDescriptor(Event.prototype, 'timeStamp')!.get!;
  const readRealClock = performance.now.bind(performance);
  const stamps = new WeakMap<Event, Ms>();
  let turnStart: Ms = 0;
  addContextSwitch({
    enter() {
      turnStart = readRealClock();
    },
    leave: () => undefined,
  });
  Object.defineProperty(Event.prototype, 'timeStamp', {
    get(this: Event): Ms {
      const realStamp: Ms = readRealStamp.call(this);
      const owner = getCurrentProcess();
      if (!owner) return realStamp;
      if (realStamp >= turnStart) stamps.set(this, toNanoseconds(owner.monotonicTime) / 1e6);
      if (!stamps.has(this)) warnOfUse(owner, 'the timeStamp of an earlier Event', REAL_CLOCK);
      return stamps.get(this) ?? realStamp;
    },
  });
}

/** As on Linux, the uptime of the machine includes its sleep, and ignores steps of the wall clock. */
function installMachineUptime(): void {
  const { uptime } = os;
  os.uptime = () => {
    const owner = findReader();
    return owner ? toNanoseconds(owner.machineUptime) / NANOSECONDS_PER_SECOND : uptime();
  };
}

function installMonotonicClock(): void {
  const { hrtime, uptime } = process;
  const { timeOrigin } = performance;
  const readRealClock = performance.now.bind(performance);
  Object.defineProperties(performance, {
    now: {
      configurable: true,
      writable: true,
      value(): Ms {
        const owner = findReader();
        return owner ? toNanoseconds(owner.monotonicTime) / 1e6 : readRealClock();
      },
    },
    timeOrigin: { configurable: true, get: () => getCurrentProcess()?.timeOrigin ?? timeOrigin },
  });

  const readPair = (since?: [number, number]): [number, number] => {
    const owner = findReader();
    if (!owner) return hrtime(since);
    const start = since ? since[0] * NANOSECONDS_PER_SECOND + since[1] : 0;
    const elapsed = toNanoseconds(owner.monotonicTime) - start;
    return [Math.floor(elapsed / NANOSECONDS_PER_SECOND), elapsed % NANOSECONDS_PER_SECOND];
  };
  readPair.bigint = (): bigint => {
    const owner = findReader();
    return owner ? BigInt(toNanoseconds(owner.monotonicTime)) : hrtime.bigint();
  };
  process.hrtime = readPair;
  process.uptime = () => {
    const owner = findReader();
    return owner ? toNanoseconds(owner.monotonicTime) / NANOSECONDS_PER_SECOND : uptime();
  };
}

export function installClocks(): void {
  installWallClock();
  installEventClock();
  installMachineUptime();
  installMonotonicClock();
}
