/** Compares the deadlines of a port with those of its original, for `flatline detectors check --like`. */
import type { Detector } from '../../base/detector.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { DAY } from '../../base/util/units.ts';
import type { CheckedDetector, RuleVerdict } from './checked-detector.ts';
import type { HeartbeatArrival } from './clause.ts';
import { DetectorFailure } from './guard.ts';
import { findSmokeTestFailure } from './judge-rules.ts';
import { type ComparisonInput, generateComparisonInputs, MAX_FILLED_WINDOW } from './like-inputs.ts';
import { heartbeatsToSteps, shrinkFinding } from './shrink.ts';

/** Longer timeouts count as "never", because the search for an accrual detector's deadline ends soon after. */
const MAX_FINITE_TIMEOUT_MS: Ms = 24 * DAY;
/**
 * The phase of periodic checks. It puts them between whole milliseconds, where the error of a searched
 * deadline does not push a round timeout past a check.
 */
const PERIODIC_CHECK_PHASE = 0.37051;

/** A value for the detector under test, and one for the detector that it should be like. */
export interface PortAndOriginal<T> {
  readonly port: T;
  readonly original: T;
}

export interface DeadlineDifference {
  /** What the simplest input needs in order to show the difference. */
  readonly kind: 'first-heartbeat' | 'steady' | 'uneven-gaps' | 'lost-heartbeats' | 'outage';
  readonly heartbeats: readonly HeartbeatArrival[];
  /** The time from the last heartbeat to each deadline. */
  readonly timeouts: PortAndOriginal<Ms>;
}

export type LikenessResult =
  | {
      readonly verdict: 'alike';
      readonly inputs: number;
      readonly inputKinds: readonly string[];
      readonly heartbeats: number;
      readonly largestDifference: Ms;
      /** The events that a side reacts to, but that no input contains. */
      readonly notCompared: readonly string[];
    }
  | { readonly verdict: 'different'; readonly differences: readonly DeadlineDifference[] }
  /** One side threw an error or returned NaN, or kept state when its peer restarted. */
  | { readonly verdict: 'failed'; readonly detector: string; readonly rule: RuleVerdict }
  /** Neither side ever returned a finite deadline in the future. */
  | { readonly verdict: 'nothing-compared' };

export interface LikenessOptions {
  readonly interval: Ms;
  readonly tolerance: Ms;
  onProgress(done: number, total: number): void;
}

export function compareWithOriginal(
  sides: PortAndOriginal<CheckedDetector>,
  options: LikenessOptions,
): LikenessResult {
  try {
    return new DeadlineComparison(sides, options).run();
  } catch (error) {
    if (!(error instanceof SideFailure)) throw error;
    return { verdict: 'failed', detector: error.side.candidate.label, rule: error.rule };
  }
}

/** Ends a comparison, because one side has no deadlines that could be compared. */
class SideFailure extends Error {
  readonly side: CheckedDetector;
  readonly rule: RuleVerdict;

  constructor(side: CheckedDetector, rule: RuleVerdict) {
    super(rule.sentence);
    this.side = side;
    this.rule = rule;
  }
}

class DeadlineComparison {
  readonly #sides: PortAndOriginal<CheckedDetector>;
  readonly #options: LikenessOptions;
  #largestDifference: Ms = 0;
  #hasComparedDeadline = false;

  constructor(sides: PortAndOriginal<CheckedDetector>, options: LikenessOptions) {
    this.#sides = sides;
    this.#options = options;
  }

  run(): LikenessResult {
    const { interval, onProgress } = this.#options;
    const inputs = generateComparisonInputs(interval, this.#largestWindow);
    for (const side of [this.#sides.port, this.#sides.original]) {
      const failure = findSmokeTestFailure(side, interval);
      if (failure) throw new SideFailure(side, side.explainFailure(failure));
      this.#requireFreshStart(side, inputs);
    }
    const found = inputs.flatMap(({ heartbeats }, done) => {
      onProgress(done, inputs.length);
      return this.#findDifference(heartbeats) ?? [];
    });
    if (found.length > 0) {
      const shrunk = keepShortestOfEachKind(found).map((difference) => this.#shrink(difference));
      return { verdict: 'different', differences: keepShortestOfEachKind(shrunk) };
    }
    if (!this.#hasComparedDeadline) return { verdict: 'nothing-compared' };
    return {
      verdict: 'alike',
      inputs: inputs.length,
      inputKinds: [...new Set(inputs.map(({ kind }) => kind))],
      heartbeats: inputs.flatMap(({ heartbeats }) => heartbeats).length,
      largestDifference: this.#largestDifference,
      notCompared: this.#listUncomparedEvents(),
    };
  }

  /**
   * Each input goes to a new instance, as after a restart of the peer. If state survived that, a reported
   * input would not reproduce its difference.
   */
  #requireFreshStart(side: CheckedDetector, inputs: readonly ComparisonInput[]): void {
    const { heartbeats } = inputs[0]!;
    const before = heartbeats.map(this.#startPeer(side));
    inputs.at(-1)!.heartbeats.forEach(this.#startPeer(side));
    const after = heartbeats.map(this.#startPeer(side));
    const changed = before.findIndex((timeout, i) => measureDistance(timeout, after[i]!) > 0);
    if (changed < 0) return;
    throw new SideFailure(side, {
      sentence: 'starts without history when a peer restarts',
      broken: {
        what: `the timeout after heartbeat ${changed} is ${before[changed]} ms, but ${after[changed]} ms when the same heartbeats follow a restart`,
        fix: 'Keep separate state for each peer, and use no clocks or random numbers. Without --like, the rules show the cause.',
      },
    });
  }

  /** Returns the first difference beyond the tolerance. */
  #findDifference(heartbeats: readonly HeartbeatArrival[]): DeadlineDifference | undefined {
    const feedPort = this.#startPeer(this.#sides.port);
    const feedOriginal = this.#startPeer(this.#sides.original);
    let suspectedAt: Ms = Number.POSITIVE_INFINITY;
    for (const [i, heartbeat] of heartbeats.entries()) {
      const timeouts = { port: feedPort(heartbeat), original: feedOriginal(heartbeat) };
      const distance = measureDistance(timeouts.port, timeouts.original);
      if (distance > this.#options.tolerance) {
        const prefix = heartbeats.slice(0, i + 1);
        const kind = heartbeat.at >= suspectedAt ? 'outage' : classifyGaps(prefix, this.#options.interval);
        return { kind, heartbeats: prefix, timeouts };
      }
      this.#largestDifference = Math.max(this.#largestDifference, distance);
      this.#hasComparedDeadline ||= timeouts.original > 0 && Number.isFinite(timeouts.original);
      suspectedAt = heartbeat.at + timeouts.original;
    }
    return undefined;
  }

  #shrink(difference: DeadlineDifference): DeadlineDifference {
    const { port, original } = this.#sides;
    return shrinkFinding(difference, {
      interval: this.#options.interval,
      maxHeartbeats: Math.min(port.maxShrinkHeartbeats, original.maxShrinkHeartbeats),
      reproduce: (heartbeats) => {
        const simpler = this.#findDifference(heartbeats);
        // The handling of outages is separate code in most detectors, so another difference must not hide it.
        return difference.kind === 'outage' && simpler?.kind !== 'outage' ? undefined : simpler;
      },
    });
  }

  get #largestWindow(): number {
    return Math.max(readWindowParam(this.#sides.port), readWindowParam(this.#sides.original));
  }

  #listUncomparedEvents(): string[] {
    const instances = [this.#create(this.#sides.port), this.#create(this.#sides.original)];
    return [
      ...(instances.some((detector) => 'stalled' in detector) ? ['pauses of the observer'] : []),
      ...(instances.some((detector) => 'overtaken' in detector) ? ['reordered heartbeats'] : []),
      ...(this.#largestWindow > MAX_FILLED_WINDOW ? ['a full window'] : []),
    ];
  }

  #create(side: CheckedDetector): Detector {
    const context = { interval: this.#options.interval, phase: PERIODIC_CHECK_PHASE };
    return blameSide(side, () => side.definition.create(side.candidate.params, context));
  }

  /** Creates an instance, and returns a function that feeds it a heartbeat and returns its timeout. */
  #startPeer(side: CheckedDetector): (heartbeat: HeartbeatArrival) => Ms {
    const detector = this.#create(side);
    return ({ at, seq, sentAt }) => {
      const timeout = blameSide(side, () => detector.heartbeat(at, seq, sentAt)) - at;
      // All deadlines in the past mean the same: the peer stays suspected.
      return timeout > MAX_FINITE_TIMEOUT_MS ? Number.POSITIVE_INFINITY : Math.max(0, timeout);
    };
  }
}

/** Returns the parameter `window`, or 0 if the detector has no such number. */
function readWindowParam({ candidate }: CheckedDetector): number {
  const { window } = candidate.params;
  return typeof window === 'number' ? window : 0;
}

function blameSide<T>(side: CheckedDetector, call: () => T): T {
  try {
    return call();
  } catch (error) {
    throw error instanceof DetectorFailure ? new SideFailure(side, side.explainFailure(error)) : error;
  }
}

/** Returns the absolute difference, which is 0 for two infinite timeouts. */
function measureDistance(a: Ms, b: Ms): Ms {
  return a === b ? 0 : Math.abs(a - b);
}

function classifyGaps(heartbeats: readonly HeartbeatArrival[], interval: Ms): DeadlineDifference['kind'] {
  const steps = heartbeatsToSteps(heartbeats);
  if (steps.length === 0) return 'first-heartbeat';
  if (steps.some(({ advance }) => advance > 1)) return 'lost-heartbeats';
  return steps.every(({ gap, delay }) => gap === interval && delay === 0) ? 'steady' : 'uneven-gaps';
}

function keepShortestOfEachKind(differences: readonly DeadlineDifference[]): DeadlineDifference[] {
  return differences
    .toSorted((a, b) => a.heartbeats.length - b.heartbeats.length)
    .filter(({ kind }, i, sorted) => sorted.findIndex((other) => other.kind === kind) === i);
}
