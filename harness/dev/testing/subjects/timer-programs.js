/**
 * Draws small programs of timers, promises and clocks. Each round sets its timers at once and awaits them all, so
 * that a late timer of a busy host cannot change the order of its events.
 */
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { Rng } from '../../../base/stats/random.ts';

const ROUNDS = 6;
const DELAYS_MS = [undefined, 0, -5, Number.NaN, 1, '12', 12, 12.7, 24];
/** The delays lie further apart than this, so a round whose timers were set within it has only one order. */
const MAX_SETUP_MS = 4;
const MAX_ATTEMPTS = 50;

const DEFERRALS = [
  (call) => process.nextTick(call),
  (call) => queueMicrotask(call),
  (call) => Promise.resolve().then(call),
  (call) => Promise.resolve().then().then(call),
  async (call) => call(await Promise.resolve()),
];

const TIMEOUTS = [
  (call, delay) => setTimeout(call, delay),
  (call, delay) => Number(setTimeout(call, delay)),
  (call, delay) => setTimeout(call, delay).refresh(),
  (call, delay) => void sleep(Number(delay) > 0 ? Number(delay) : 1).then(call),
  (call, delay) => void promisify(setTimeout)(Number(delay) > 0 ? Number(delay) : 1).then(call),
  (call, delay) => {
    const timer = setInterval(() => call(clearInterval(timer)), delay);
    return timer;
  },
];

const IMMEDIATES = [(call) => setImmediate(call), (call) => void nextTurn().then(call)];

/** Returns a callback that logs its name, and may defer further ones in the ways of `kinds`. */
function drawCallback(random, log, name, kinds, depth = 2) {
  const children = Array.from({ length: depth > 0 ? Math.floor(3 * random.float()) : 0 }, (_, i) => {
    const defer = pick(random, kinds);
    const child = drawCallback(random, log, `${name}.${i}`, kinds, depth - 1);
    return () => defer(child);
  });
  return () => {
    log.push(name);
    for (const start of children) start();
  };
}

function pick(random, values) {
  return values[Math.floor(random.float() * values.length)];
}

async function runTimeouts(random, log) {
  const startedAt = { monotonic: performance.now(), wall: Date.now() };
  const handles = [];
  for (let i = 0; i < 6; i++) {
    const delay = pick(random, DELAYS_MS);
    const callback = drawCallback(random, log, `timeout ${i}`, DEFERRALS);
    const victim = random.float() < 0.3 ? Math.floor(6 * random.float()) : undefined;
    const fire = () => {
      // Node.js can fire a timer a millisecond early.
      const earliest = Math.floor(Number(delay) || 0) - 1;
      log.push(
        performance.now() - startedAt.monotonic >= earliest && Date.now() - startedAt.wall >= earliest,
      );
      clearTimeout(handles[victim]);
      callback();
    };
    handles.push(pick(random, TIMEOUTS)(fire, delay));
  }
  const isPunctual = performance.now() - startedAt.monotonic < MAX_SETUP_MS;
  await sleep(36);
  return isPunctual;
}

async function runImmediates(random, log) {
  for (let i = 0; i < 3; i++)
    pick(random, IMMEDIATES)(drawCallback(random, log, `immediate ${i}`, [...DEFERRALS, ...IMMEDIATES]));
  for (let turn = 0; turn < 4; turn++) await nextTurn();
  return true;
}

/** Returns the events of each round, in their order. */
export async function runTimerProgram(seed) {
  const rounds = [];
  for (let round = 0, attempts = 0; round < ROUNDS && attempts < MAX_ATTEMPTS; attempts++) {
    const random = new Rng(seed, 'timer program', round);
    const log = [];
    if (await pick(random, [runTimeouts, runTimeouts, runImmediates])(random, log)) rounds[round++] = log;
  }
  return rounds;
}
