/**
 * Gives the trial's time to a user's detector that reads a clock. The instances of other detectors are not
 * wrapped, so they lose no speed.
 */

import type { Detector, DetectorContext, DetectorDefinition, FamilyState } from '../../base/detector.ts';
import { detectorClock } from '../../base/detector-clock.ts';
import type { Ms } from '../../base/model/cluster.ts';
import type { UpcomingHeartbeats } from '../../base/upcoming-heartbeats.ts';
import { DAY } from '../../base/util/units.ts';
import { supplyVirtualTimers } from '../monitors/supply.ts';
import { withDerivedMonitor } from '../observers/derived-monitor.ts';
import { identifyCodeVariant } from '../traits/probe-cache.ts';
import {
  callAtTrialTime,
  HRTIME_OFFSET_MS,
  type TimedContext,
  TRIAL_EPOCH_MS,
  withClockListener,
} from './stand-ins.ts';

type Params = Record<string, unknown>;

interface ClockUse {
  readsClock: boolean;
  /** The first timer that the detector set. */
  timer?: { readonly name: string; readonly stack: string };
}

export interface ClockedDefinition extends DetectorDefinition {
  /** Finds out whether the detector reads a clock or sets a timer. Only a user's detector has this method. */
  findClockUse?(params: Params, context: DetectorContext): Readonly<ClockUse>;
}

/**
 * Wraps a definition so that its detectors read the trial's time from their clocks, and always get a `phase`.
 * @param namesClock whether the detector's source code names a clock, which it may read too rarely for a
 * probe to notice
 */
export function supplyTrialClock(definition: DetectorDefinition, namesClock = false): ClockedDefinition {
  if (definition.observer) return supplyVirtualTimers(withDerivedMonitor(definition));
  if (definition.monitor) return supplyVirtualTimers(definition);
  const uses = new Map<string, ClockUse>();
  const findClockUse = (params: Params, context: DetectorContext): ClockUse => {
    const key = identifyCodeVariant(params);
    if (!uses.has(key)) uses.set(key, probeClockUse(definition, params, withDefaultPhase(context)));
    return uses.get(key)!;
  };
  const needsClock = (params: Params, context: DetectorContext): boolean => {
    if (namesClock) return true;
    const { readsClock, timer } = findClockUse(params, context);
    return readsClock || timer !== undefined;
  };
  const { family } = definition;
  return {
    ...definition,
    findClockUse,
    create(params, context) {
      const create = (): Detector => definition.create(params, withDefaultPhase(context));
      return needsClock(params, context) ? createClockedDetector(create, context) : create();
    },
    ...(family && {
      family: {
        ...family,
        create(params, context) {
          const create = (): FamilyState => family.create(params, withDefaultPhase(context));
          return needsClock(params, context) ? createClockedState(create, context) : create();
        },
      },
    }),
  };
}

/**
 * Gives a context without a `phase` the default of 0. An existing `phase` is not read here, because `tune`
 * repeats its replays if a detector reads it.
 */
function withDefaultPhase(context: DetectorContext): DetectorContext {
  return 'phase' in context ? context : { ...context, phase: 0 };
}

/** The sequence numbers with which a detector is probed: regular heartbeats, a lost one, and an outage. */
const PROBE_SEQUENCE = [0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 13, 100, 101];

function probeClockUse(definition: DetectorDefinition, params: Params, context: DetectorContext): ClockUse {
  const use: ClockUse = { readsClock: false };
  const onClockRead = (): void => {
    use.readsClock = true;
  };
  const onTimer = (name: string): void => {
    use.timer ??= { name, stack: new Error().stack ?? '' };
  };
  try {
    withClockListener({ onClockRead, onTimer }, () => {
      const detector = callAtTrialTime(0, 0, () => definition.create(params, context));
      for (const seq of PROBE_SEQUENCE) {
        const at = seq * context.interval;
        callAtTrialTime(at, 0, () => detector.heartbeat(at, seq, at));
        callAtTrialTime(at, 0, () => detector.suspicion?.(at));
      }
    });
  } catch {
    // The probe ignores errors. They are reported when the detector throws on real input.
  }
  return use;
}

/**
 * A deadline within this distance of the detector's `Date.now()` is taken as a date, and not as a trial time.
 * A judgement call: no timeout is this long.
 */
const MAX_DATE_DISTANCE_MS: Ms = 365 * DAY;
/** The same for `hrtime`, whose offset a detector that means "never" could hit if this were larger. */
const MAX_HRTIME_DISTANCE_MS: Ms = DAY;

/** Wraps a detector or a family's state, so that the clocks show the trial's time during each call. */
class ClockedInstance<T> {
  inner: T;
  /**
   * Set until the first heartbeat if `create` read the clock. Monitoring starts with that heartbeat, whose time
   * is not known in advance, so the instance is created again then.
   */
  #recreate: (() => T) | undefined;
  readonly #timeOfDay: Ms;

  constructor(create: () => T, { timeOfDay = 0 }: TimedContext) {
    this.#timeOfDay = timeOfDay;
    const onClockRead = (): void => {
      this.#recreate = create;
    };
    this.inner = withClockListener({ onClockRead, onTimer: () => undefined }, () =>
      callAtTrialTime(0, timeOfDay, create),
    );
  }

  callAt<R>(now: Ms, call: (inner: T) => R): R {
    return callAtTrialTime(now, this.#timeOfDay, () => call(this.inner));
  }

  callForHeartbeat<R>(at: Ms, call: (inner: T) => R): R {
    if (this.#recreate) this.inner = callAtTrialTime(at, this.#timeOfDay, this.#recreate);
    this.#recreate = undefined;
    return this.callAt(at, call);
  }

  /** Converts a deadline such as `Date.now() + timeout` to trial time. Any other value is returned as it is. */
  toTrialTime(deadline: Ms, now: Ms): Ms {
    if (typeof deadline !== 'number') return deadline;
    if (Math.abs(deadline - HRTIME_OFFSET_MS - now) < MAX_HRTIME_DISTANCE_MS)
      return deadline - HRTIME_OFFSET_MS;
    const { wall } = detectorClock;
    const reading = deadline - TRIAL_EPOCH_MS - this.#timeOfDay;
    const isDate = Math.abs(reading - (wall?.read(now) ?? now)) < MAX_DATE_DISTANCE_MS;
    return isDate ? (wall?.reached(reading, now) ?? reading) : deadline;
  }
}

type SharedMethods = Pick<Detector, 'overtaken' | 'suspicion'>;

function wrapSharedMethods<T extends SharedMethods>(instance: ClockedInstance<T>): SharedMethods {
  return {
    ...(instance.inner.overtaken && {
      overtaken: (at, seq, sentAt) => instance.callAt(at, (inner) => inner.overtaken!(at, seq, sentAt)),
    }),
    ...(instance.inner.suspicion && {
      suspicion: (now) => instance.callAt(now, (inner) => inner.suspicion!(now)),
    }),
  };
}

function createClockedDetector(create: () => Detector, context: TimedContext): Detector {
  const instance = new ClockedInstance(create, context);
  // A detector without `heartbeat` is returned unwrapped, so that the smoke test can report the mistake.
  if (typeof instance.inner?.heartbeat !== 'function') return instance.inner;
  // An announcement waits for its first heartbeat, at which the instance may be created again.
  let announced: UpcomingHeartbeats | undefined;
  return {
    heartbeat: (at, seq, sentAt) =>
      instance.callForHeartbeat(at, (inner) => {
        if (announced) inner.announceHeartbeats!(announced);
        announced = undefined;
        return instance.toTrialTime(inner.heartbeat(at, seq, sentAt), at);
      }),
    ...(instance.inner.announceHeartbeats && {
      announceHeartbeats(upcoming) {
        announced = upcoming;
      },
    }),
    ...wrapSharedMethods(instance),
    ...(instance.inner.stalled && {
      stalled: (from, until) =>
        instance.callAt(until, (inner) => instance.toTrialTime(inner.stalled!(from, until), until)),
    }),
  };
}

function createClockedState(create: () => FamilyState, context: TimedContext): FamilyState {
  const instance = new ClockedInstance(create, context);
  const state = {
    centre: 0,
    spread: 0,
    heartbeat(at: Ms, seq: number, sentAt: Ms): void {
      instance.callForHeartbeat(at, (inner) => {
        inner.heartbeat(at, seq, sentAt);
        state.centre = instance.toTrialTime(inner.centre, at);
        state.spread = inner.spread;
      });
    },
    ...wrapSharedMethods(instance),
    ...(instance.inner.stalled && {
      stalled(from: Ms, until: Ms): void {
        instance.callAt(until, (inner) => {
          inner.stalled!(from, until);
          state.centre = instance.toTrialTime(inner.centre, until);
        });
      },
    }),
  };
  return state;
}
