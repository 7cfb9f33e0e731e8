/** Turns a detector's exception or NaN into a failure that carries the input which caused it. */
import type { Detector, DetectorContext, DetectorDefinition } from '../../base/detector.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { messageWithSourceLocation } from '../../base/util/error-place.ts';
import { FlatlineError, getErrorMessage } from '../../base/util/errors.ts';
import { ProgramRequestError } from '../../candidates/external/program-errors.ts';
import type { HeartbeatArrival } from './clause.ts';

/** Only the check of a million heartbeats exceeds this limit. Its input is too long to show or to shrink. */
const MAX_RECORDED_HEARTBEATS = 30_000;

/** The calls that one instance of a detector has received. */
interface DetectorInputRecord {
  readonly params: Record<string, unknown>;
  readonly context: DetectorContext;
  /** The heartbeats in order. Empty if there were too many to record. */
  readonly heartbeats: readonly HeartbeatArrival[];
  readonly heartbeatCount: number;
  /** If the detector failed to compute a suspicion level: the time since the last heartbeat. */
  readonly silence?: Ms | undefined;
}

/** A detector threw an error, or returned something that is not a number. */
export class DetectorFailure extends Error {
  readonly kind: 'error' | 'not-a-number';
  readonly input: DetectorInputRecord;

  constructor(kind: DetectorFailure['kind'], message: string, input: DetectorInputRecord, cause?: unknown) {
    super(message, { cause });
    this.name = 'DetectorFailure';
    this.kind = kind;
    this.input = input;
  }

  get heartbeats(): readonly HeartbeatArrival[] {
    return this.input.heartbeats;
  }
}

/** Returns a definition whose detectors throw a `DetectorFailure` instead of their own error or a NaN. */
export function guardDetectorDefinition(definition: DetectorDefinition): DetectorDefinition {
  return { ...definition, create: (params, context) => createGuardedDetector(definition, params, context) };
}

function createGuardedDetector(
  definition: DetectorDefinition,
  params: Record<string, unknown>,
  context: DetectorContext,
): Detector {
  const recorded: HeartbeatArrival[] = [];
  let heartbeatCount = 0;
  let lastAt: Ms = 0;
  const describeInput = (now?: Ms): DetectorInputRecord => ({
    params,
    context,
    heartbeats: heartbeatCount > recorded.length ? [] : recorded,
    heartbeatCount,
    silence: now === undefined ? undefined : now - lastAt,
  });
  const toFailure = (error: unknown, now?: Ms): DetectorFailure =>
    new DetectorFailure('error', messageWithSourceLocation(error), describeInput(now), error);
  const requireNumber = (value: unknown, name: string, now?: Ms): number => {
    if (typeof value === 'number' && !Number.isNaN(value)) return value;
    const shown = typeof value === 'string' ? `the string "${value}"` : String(value);
    throw new DetectorFailure('not-a-number', `the ${name} is ${shown}`, describeInput(now));
  };

  let inner: Detector;
  try {
    inner = definition.create(params, context);
  } catch (error) {
    throw toFailure(error);
  }
  // The smoke test explains a missing method better, because it suggests the nearest name.
  if (typeof inner?.heartbeat !== 'function') return inner;

  const heartbeat = (at: Ms, seq: number, sentAt: Ms): Ms => {
    if (++heartbeatCount <= MAX_RECORDED_HEARTBEATS) recorded.push({ at, seq, sentAt });
    lastAt = at;
    let deadline: unknown;
    try {
      deadline = inner.heartbeat(at, seq, sentAt);
    } catch (error) {
      throw toFailure(error, findFailedLevelTime(inner, at, error));
    }
    return requireNumber(deadline, 'deadline');
  };
  const suspicion = (now: Ms): number => {
    let level: unknown;
    try {
      level = inner.suspicion!(now);
    } catch (error) {
      throw toFailure(error, now);
    }
    return requireNumber(level, 'suspicion level', now);
  };
  return {
    heartbeat,
    ...(inner.suspicion && { suspicion }),
    ...(inner.overtaken && { overtaken: inner.overtaken.bind(inner) }),
    ...(inner.stalled && { stalled: inner.stalled.bind(inner) }),
  };
}

/** The silences at which a failed level is looked for: 0, then powers of two up to 25 days. */
const PROBED_SILENCES_MS: readonly Ms[] = [0, ...Array.from({ length: 32 }, (_, power) => 2 ** power)];

/**
 * The `heartbeat()` of an accrual detector asks for levels while it searches for the deadline. Returns the
 * time of a level that causes `error`, or undefined if the error has another cause.
 */
function findFailedLevelTime(detector: Detector, at: Ms, error: unknown): Ms | undefined {
  if (error instanceof ProgramRequestError) {
    const { now } = JSON.parse(error.request) as { now?: unknown };
    return typeof now === 'number' ? now : undefined;
  }
  if (isExternalDetectorError(error)) return undefined;
  return PROBED_SILENCES_MS.map((silence) => at + silence).find((now) => {
    try {
      detector.suspicion?.(now);
      return false;
    } catch (levelError) {
      return getErrorMessage(levelError) === getErrorMessage(error);
    }
  });
}

/** Returns whether an external detector gave a bad response, or none. Such an error quotes the request. */
export function isExternalDetectorError(error: unknown): boolean {
  return error instanceof FlatlineError && error.code === 'detector-failed';
}
