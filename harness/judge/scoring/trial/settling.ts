/** Whether a warm-up is long enough for a detector to forget its initial guess. */

import { WITHOUT_CHANCE } from '../../../../detectors/wrappers/index.ts';
import type { DetectorDefinition } from '../../../base/detector.ts';
import { getCrashedNode } from '../../../base/effects.ts';
import type { Candidate } from '../../../base/model/candidate.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import type { Scenario } from '../../../base/model/scenario.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import { findMax, findMin, sumBy } from '../../../base/stats/arrays.ts';
import { collectProbeTimeouts } from '../../../base/timeout-probe.ts';
import { UNREAD } from '../../../base/upcoming-heartbeats.ts';
import { isExternalProgram } from '../../../candidates/loading/kinds.ts';
import { cacheDetectorProbe, type DetectorProbe } from '../../../candidates/traits/probe-cache.ts';

/**
 * The run warns that the warm-up is too short if a detector's timeout then still differs from its final value
 * by more than this fraction. The fraction is a judgement call: a smaller one gives more warnings.
 */
const MAX_SETTLED_TIMEOUT_DEVIATION = 0.1;

/** How far a detector's timeout is from its final value at the end of the warm-up. */
export interface TimeoutDeviationAfterWarmup {
  readonly label: string;
  /** The difference from the final timeout, as a fraction of the final timeout. */
  readonly distance: number;
  /** A warm-up after which the timeout has settled. Absent if flatline finds none. */
  readonly sufficient?: { readonly heartbeats: number; readonly time: Ms };
}

/**
 * A detector's timeout is assumed to have reached its final value after this many heartbeats. That is a
 * little more than the default window of 1000 heartbeats.
 */
export const HEARTBEATS_UNTIL_SETTLED = 1100;
/** flatline waits no longer for a detector to settle. It is a little more than a window of 10,000. */
export const MAX_SETTLING_HEARTBEATS = 12_800;

/**
 * Measures how far a detector's timeout is from its final value at the end of the warm-up. Uses regular
 * synthetic heartbeats, because faults would also move the timeout of a settled detector.
 */
function measureSettlingDistance(
  definition: DetectorDefinition,
  params: Candidate['params'],
  interval: Ms,
  heard: number,
): number {
  const timeouts = probeTimeouts(definition, params, interval, heard);
  const timeout = timeouts[Math.max(0, heard - 1)]!;
  const final = definition.monitor ? findNearestLateTimeout(timeouts, timeout) : timeouts.at(-1)!;
  const distance = Math.abs(timeout / final - 1);
  return Number.isFinite(distance) ? distance : 0;
}

/** A sweep varies the timeout for ever, so any value within the range of the later ones has settled. */
function findNearestLateTimeout(timeouts: readonly Ms[], timeout: Ms): Ms {
  const late = timeouts.slice(timeouts.length / 2);
  return Math.min(Math.max(timeout, findMin(late)), findMax(late));
}

/** The probe for a start-up phase reads only one timeout in this many, because each may need a search. */
const START_UP_PROBE_STRIDE = 101;

/**
 * Counts the heartbeats of a long start-up phase, whose flat timeout looks settled to a shorter probe. Returns 0
 * if there is none, or if no warm-up outlasts it.
 */
export function countStartUpHeartbeats(
  definition: DetectorDefinition,
  params: Candidate['params'],
  interval: Ms,
): number {
  const timeouts = probeSparseTimeouts(definition, params, interval, 2 * MAX_SETTLING_HEARTBEATS);
  // A phase that begins later is no start-up, and a warm-up must not hide it.
  const firstSettled = timeouts.findIndex(
    (timeout, i) =>
      i > 0 &&
      !(Math.abs(timeout / findNearestLateTimeout(timeouts, timeout) - 1) > MAX_SETTLED_TIMEOUT_DEVIATION),
  );
  const heartbeats = firstSettled * START_UP_PROBE_STRIDE;
  return heartbeats > HEARTBEATS_UNTIL_SETTLED ? heartbeats : 0;
}

/** Doubles a number of heartbeats until the timeout has settled after them, up to `MAX_SETTLING_HEARTBEATS`. */
export function countHeartbeatsUntilSettled(
  definition: DetectorDefinition,
  params: Candidate['params'],
  interval: Ms,
  atLeast: number,
): number {
  let heard = atLeast;
  while (
    heard < MAX_SETTLING_HEARTBEATS &&
    measureSettlingDistance(definition, params, interval, heard) > MAX_SETTLED_TIMEOUT_DEVIATION
  )
    heard = Math.min(Math.max(1, 2 * heard), MAX_SETTLING_HEARTBEATS);
  return heard;
}

/** The jitter of the synthetic heartbeats repeats after this many. */
const JITTER_PERIOD = 13;
/** A change of a shorter pause is measured against this one, so that a few milliseconds do not count. */
const MIN_REFERENCE_PAUSE_MS: Ms = 100;

/** Like `measureSettlingDistance`, but as a fraction of the tolerated pause, which a slow heartbeat can dwarf. */
export function measurePauseSettlingDistance(
  definition: DetectorDefinition,
  params: Candidate['params'],
  interval: Ms,
  heard: number,
): number {
  const timeouts = probeTimeouts(definition, params, interval, heard);
  const index = Math.max(0, heard - 1);
  const final = definition.monitor
    ? findNearestLateTimeout(timeouts, timeouts[index]!)
    : timeouts.findLast((_, later) => (later - index) % JITTER_PERIOD === 0)!;
  const distance = Math.abs(timeouts[index]! - final) / Math.max(MIN_REFERENCE_PAUSE_MS, final - interval);
  return Number.isFinite(distance) ? distance : 0;
}

/** A cap can hide an initial guess for hours. A module is cheap enough to be probed for this many heartbeats. */
const MODULE_PROBE_HEARTBEATS = 8 * HEARTBEATS_UNTIL_SETTLED;
/** The heartbeats at the end of a probe whose timeouts count as final. They differ if a detector draws them. */
const FINAL_HEARTBEATS = 3 * JITTER_PERIOD;

/**
 * Whether a fit may choose a setting, because its timeout has settled after `heard` heartbeats. A search finds
 * any initial guess that lasts as long as its trials, so this looks further ahead than a run's warning does.
 */
export function hasSettledForFit(
  definition: DetectorDefinition,
  { file, params }: Pick<Candidate, 'file' | 'params'>,
  interval: Ms,
  heard: number,
): boolean {
  const isModule = file !== undefined && !isExternalProgram(file);
  let length = isModule ? MODULE_PROBE_HEARTBEATS : HEARTBEATS_UNTIL_SETTLED;
  while (length < 2 * heard) length *= 2;
  const timeouts = collectTimeouts(definition, params, interval, length);
  if (timeouts.length === 0) return true;
  const timeout = timeouts[Math.max(0, heard - 1)]!;
  const final = timeouts.slice(-FINAL_HEARTBEATS);
  const drift = file === undefined ? 0 : extrapolateShrinking(timeouts, interval);
  const isTooLong = timeout > (1 + MAX_SETTLED_TIMEOUT_DEVIATION) * (findMax(final) - drift);
  const isTooShort = timeout < (1 - MAX_SETTLED_TIMEOUT_DEVIATION) * findMin(final);
  return !Number.isFinite(timeout) || !(isTooLong || isTooShort);
}

/** A smaller change of a timeout can be the rounding of a level search. */
const MIN_DRIFT_MS: Ms = 0.002;

/**
 * Returns by how much a timeout will still shrink after the end of a probe, as that of a moving average with a
 * tiny gain does. Aitken's extrapolation is exact for such an average.
 */
function extrapolateShrinking(timeouts: ArrayLike<Ms>, interval: Ms): Ms {
  const last = timeouts.length - 1;
  const getDrop = (index: number): Ms => timeouts[index - FINAL_HEARTBEATS]! - timeouts[index]!;
  for (let index = last - FINAL_HEARTBEATS; index <= last; index++)
    if (!(getDrop(index) > MIN_DRIFT_MS)) return 0;
  const earlier = getDrop(last - FINAL_HEARTBEATS);
  const latest = getDrop(last);
  const remaining = earlier > latest ? latest ** 2 / (earlier - latest) : Number.POSITIVE_INFINITY;
  return Math.min(remaining, Math.max(0, timeouts[last]! - interval));
}

function probeTimeouts(
  definition: DetectorDefinition,
  params: Candidate['params'],
  interval: Ms,
  heard: number,
): readonly Ms[] {
  return collectTimeouts(definition, params, interval, Math.max(HEARTBEATS_UNTIL_SETTLED, 2 * heard));
}

const collectTimeouts = cacheDetectorProbe(readEveryNthTimeout(1));
const probeSparseTimeouts = cacheDetectorProbe(readEveryNthTimeout(START_UP_PROBE_STRIDE));

function readEveryNthTimeout(stride: number): DetectorProbe<Ms[]> {
  const isRead = (seq: number): boolean => seq % stride === 0;
  const horizonOf = (seq: number): Ms => (isRead(seq) ? Number.POSITIVE_INFINITY : UNREAD);
  return (definition, params, interval, count) => {
    // Add a little deterministic jitter, so that no detector estimates a standard deviation of 0.
    const arrivalOf = (seq: number): Ms =>
      seq * interval + (((seq * 7919) % JITTER_PERIOD) / (100 * JITTER_PERIOD)) * interval;
    try {
      // These wrappers learn nothing, but make a timeout depend on chance, or on the jitter below.
      const withoutNoise = { ...params, ...WITHOUT_CHANCE, answerTimeout: undefined };
      const detector = definition.create(withoutNoise, { interval });
      return Array.from(collectProbeTimeouts(detector, { count, interval, arrivalOf, horizonOf })).filter(
        (_, seq) => isRead(seq),
      );
    } catch {
      // The candidate's row already reports the error that its detector throws.
      return [];
    }
  };
}

/** Counts the heartbeats of a link before its first scored phase. */
export function countWarmupHeartbeats({ warmup, phases, heartbeat }: Scenario): number {
  const firstScored = phases.findIndex(({ score }) => score);
  return Math.floor(
    (warmup + sumBy(phases.slice(0, firstScored), (phase) => phase.for)) / heartbeat.interval,
  );
}

/**
 * A detector's initial guess hardly affects a trial if it fades within this share of the time before the
 * first crash. A judgement call.
 */
const SETTLING_SHARE = 0.1;

/**
 * Counts the heartbeats of the warm-up, or of the first tenth of the time before a crash if those are more.
 */
function countHeartbeatsToSettleIn(scenario: Scenario, { faultEvents, end }: TrialPlan): number {
  const firstCrash = faultEvents.find(({ effect }) => getCrashedNode(effect) !== undefined)?.from ?? end;
  const early = Math.floor((SETTLING_SHARE * firstCrash) / scenario.heartbeat.interval);
  return Math.max(countWarmupHeartbeats(scenario), early);
}

const SILENCING_FAULTS = ['pause', 'stall', 'partition'];

/**
 * Counts the heartbeats after which a fitted setting must have settled. A long initial timeout could be tuned
 * to cover a single early outage, so that leaves only the warm-up.
 */
export function countHeartbeatsForFitToSettle(scenario: Scenario, plan: TrialPlan): number {
  const heartbeats = countHeartbeatsToSettleIn(scenario, plan);
  const hasEarlyOutage = scenario.phases.some(({ faults }, i) =>
    faults.some(
      ({ fault, at, every }) =>
        SILENCING_FAULTS.includes(fault) &&
        every === undefined &&
        plan.phases[i]!.from + at < heartbeats * scenario.heartbeat.interval,
    ),
  );
  return hasEarlyOutage ? countWarmupHeartbeats(scenario) : heartbeats;
}

/** Returns undefined if the timeout settles during the warm-up, or early in a long trial. */
export function measureTimeoutDeviationAfterWarmup(
  definition: DetectorDefinition,
  { label, params }: Candidate,
  scenario: Scenario,
  getPlan: () => TrialPlan,
): TimeoutDeviationAfterWarmup | undefined {
  const measureAfter = (heartbeats: number): number =>
    measureSettlingDistance(definition, params, scenario.heartbeat.interval, heartbeats);
  const heard = countWarmupHeartbeats(scenario);
  const distance = measureAfter(heard);
  if (distance <= MAX_SETTLED_TIMEOUT_DEVIATION) return undefined;
  const settlesEarly =
    measureAfter(countHeartbeatsToSettleIn(scenario, getPlan())) <= MAX_SETTLED_TIMEOUT_DEVIATION;
  if (settlesEarly) return undefined;
  const { interval } = scenario.heartbeat;
  const heartbeats = countHeartbeatsUntilSettled(definition, params, interval, heard);
  if (heartbeats >= MAX_SETTLING_HEARTBEATS) return { label, distance };
  return { label, distance, sufficient: { heartbeats, time: heartbeats * interval } };
}

/** Each heartbeat of a program crosses a pipe, so it learns from fewer before a replayed crash. A judgement call. */
export const PROGRAM_LEAD_IN_HEARTBEATS = 100;

/** Returns how many heartbeats bring a new detector into the state of one that has seen the whole trace. */
export function findLeadIn(definition: DetectorDefinition, params: Candidate['params']): number {
  const memory = definition.memory?.(params) ?? Number.POSITIVE_INFINITY;
  return Number.isFinite(memory) ? memory + 1 : HEARTBEATS_UNTIL_SETTLED;
}
