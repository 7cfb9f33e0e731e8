/**
 * The contract's clauses that make results repeatable: a detector must not use real time, timers or randomness.
 */

import { formatCallLocation } from '../../base/util/user-frame.ts';
import {
  BrokenClause,
  type ContractClause,
  type DetectorUnderTest,
  FatalContractViolation,
  formatHeartbeat,
  type HeartbeatArrival,
  PREREQUISITE_RULES,
} from './clause.ts';
import { generateHeartbeatsByNetworkCondition } from './heartbeats.ts';

export const purityClauses: readonly ContractClause[] = [
  {
    sentence: PREREQUISITE_RULES.noTimers,
    check(subject) {
      const call = findCall(listClocks(), () => runAll(subject));
      if (call === undefined) return;
      throw new BrokenClause(
        `the detector calls ${call}`,
        'Compute the silence from `at` in heartbeat() and `now` in suspicion(). Simulations run faster than real time, and timers fire only if you define the detector as a `monitor`.',
      );
    },
  },
  {
    sentence: PREREQUISITE_RULES.noRandomness,
    check(subject) {
      const call = findCall(RANDOMNESS, () => runAll(subject));
      if (call === undefined) return;
      // A monitor is often a library's class, which may draw an ID that decides nothing.
      const sequences = Object.values(generateHeartbeatsByNetworkCondition(subject.context.interval));
      if (subject.definition.monitor && sequences.every((each) => settlesWhenRepeated(subject, each))) return;
      throw new BrokenClause(
        `the detector calls ${call}`,
        'Remove the call: the same heartbeats must always give the same deadlines.',
      );
    },
  },
  {
    sentence: 'returns the same deadlines for the same heartbeats',
    presumes: [
      PREREQUISITE_RULES.noTimers,
      PREREQUISITE_RULES.noRandomness,
      PREREQUISITE_RULES.noSharedState,
    ],
    check(subject) {
      const sequences = Object.entries(generateHeartbeatsByNetworkCondition(subject.context.interval));
      const firsts = sequences.map(([, heartbeats]) => collectResults(subject, heartbeats));
      letTimePass();
      for (const [n, [network, heartbeats]] of sequences.entries()) {
        const first = firsts[n]!;
        collectResults(subject, heartbeats).forEach((result, i) => {
          if (Object.is(result, first[i])) return;
          const what = i % 2 === 0 ? 'deadline' : 'level';
          throw new FatalContractViolation(
            `with ${network}, the ${what} after ${formatHeartbeat(heartbeats[i >> 1]!)} is ${first[i]} the first time and ${result} the second time`,
            'Look for state that peers share, for random numbers, or for a clock that flatline does not supply. Keep all state in the object that create() returns, or in a program by `peer`.',
            settlesWhenRepeated(subject, heartbeats) ? PREREQUISITE_RULES.noSharedState : undefined,
          );
        });
      }
    },
  },
];

interface GlobalFunction {
  readonly name: string;
  readonly on: object;
  readonly key: string;
}

/**
 * Lists the real clocks and timers to watch. Only the calls that bypass flatline's stand-ins reach them. The
 * list is built on use, because this module can load during a detector's import, when the globals are
 * stand-ins.
 */
const listClocks = (): GlobalFunction[] => [
  { name: 'Date.now()', on: Date, key: 'now' },
  { name: 'performance.now()', on: performance, key: 'now' },
  { name: 'process.hrtime()', on: process, key: 'hrtime' },
  { name: 'process.hrtime.bigint()', on: process.hrtime, key: 'bigint' },
  { name: 'process.uptime()', on: process, key: 'uptime' },
  { name: 'new Date()', on: globalThis, key: 'Date' },
  { name: 'setTimeout()', on: globalThis, key: 'setTimeout' },
  { name: 'setInterval()', on: globalThis, key: 'setInterval' },
  { name: 'setImmediate()', on: globalThis, key: 'setImmediate' },
];
const RANDOMNESS: readonly GlobalFunction[] = [
  { name: 'Math.random()', on: Math, key: 'random' },
  { name: 'crypto.getRandomValues()', on: crypto, key: 'getRandomValues' },
  { name: 'crypto.randomUUID()', on: crypto, key: 'randomUUID' },
];

/**
 * Returns the first call to one of the global functions during `run`, with its source location. The functions
 * are replaced by stubs that throw, and are restored afterwards.
 */
function findCall(functions: readonly GlobalFunction[], run: () => void): string | undefined {
  let firstCall: string | undefined;
  const originals = functions.map(({ on, key }) => Object.getOwnPropertyDescriptor(on, key));
  for (const { name, on, key } of functions) {
    const fail = (): never => {
      const error = new Error(`${name} was called`);
      firstCall ??= `${name}${formatCallLocation(error.stack ?? '')}`;
      throw error;
    };
    const value = new Proxy(Reflect.get(on, key) as new () => object, {
      apply: fail,
      // With arguments, as in `new Date(2024, 1)`, the constructor does not read the clock.
      construct: (target, args) => (args.length > 0 ? Reflect.construct(target, args) : fail()),
    });
    Object.defineProperty(on, key, { value, configurable: true, writable: true });
  }
  try {
    run();
  } catch (error) {
    if (firstCall === undefined) throw error;
  } finally {
    functions.forEach(({ on, key }, i) => {
      const original = originals[i];
      if (original) Object.defineProperty(on, key, original);
      else Reflect.deleteProperty(on, key);
    });
  }
  return firstCall;
}

function runAll(subject: DetectorUnderTest): void {
  for (const heartbeats of Object.values(generateHeartbeatsByNetworkCondition(subject.context.interval)))
    collectResults(subject, heartbeats);
}

/**
 * Whether two further replays of the same heartbeats give equal results. That points to state that instances
 * share, which is the same after the same heartbeats, unlike clocks and random numbers.
 */
function settlesWhenRepeated(subject: DetectorUnderTest, heartbeats: readonly HeartbeatArrival[]): boolean {
  const first = collectResults(subject, heartbeats);
  letTimePass();
  return collectResults(subject, heartbeats).every((result, i) => Object.is(result, first[i]));
}

/** Returns two numbers per heartbeat: the deadline, and the suspicion level one interval later. */
function collectResults(subject: DetectorUnderTest, heartbeats: readonly HeartbeatArrival[]): number[] {
  const detector = subject.create();
  return heartbeats.flatMap(({ at, seq, sentAt }) => [
    detector.heartbeat(at, seq, sentAt),
    detector.suspicion?.(at + subject.context.interval) ?? 0,
  ]);
}

/**
 * Blocks for 5 ms between two replays of the same heartbeats. A detector that reads a clock then gives
 * different results, even if that clock is not among the intercepted functions.
 */
function letTimePass(): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5);
}
