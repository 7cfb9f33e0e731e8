/** Finds when a fault is active: from the scenario's text, or from the trace if the seed decides. */
import type { Ms } from '../../base/model/cluster.ts';
import type { TracedFault } from './evidence.ts';
import type { FaultJudgement } from './judgement.ts';
import type { WrittenFault, WrittenSpan } from './written-scenario.ts';

/** One fault on one of its links or nodes. */
export interface FaultOnTarget {
  readonly fault: WrittenFault;
  /** Names the fault and its target in messages. */
  readonly label: string;
  /** The periods that the trace has for faults of this name on this target, in order. */
  readonly traced: readonly TracedFault[];
  readonly interval: Ms;
  readonly hasPrograms: boolean;
  readonly judgement: FaultJudgement;
}

/** Traces store whole microseconds. */
export const TRACE_RESOLUTION_MS: Ms = 0.002;
/** A random occurrence is put off until its predecessor has ended, and a crashed node has restarted. */
const MAX_RESTART_MS: Ms = 1000;

function isNodeCrash({ name }: WrittenFault): boolean {
  return name === 'crash' || name === 'shutdown';
}

export function listOccurrences(target: FaultOnTarget): WrittenSpan[] {
  const { fault } = target;
  if (readMean(fault, 'every') !== undefined || readMean(fault, 'for') !== undefined)
    return takeRandomOccurrences(target);
  const written = listWrittenOccurrences(fault);
  if (getMaxShift(target) > 0) return takeShiftedCrashes(target, written);
  if (fault.text.every === undefined) return written;
  return takeStaggered(target, written, fault.parseDuration(fault.text.every), fault.phase.until);
}

/**
 * Takes the start of each repetition from the trace, unless the text fixes it. A repetition may start up to
 * one interval late, but within its period, and the gap before it may change by a tenth.
 */
export function takeStaggered(
  target: FaultOnTarget,
  written: WrittenSpan[],
  period: Ms,
  end: Ms,
): WrittenSpan[] {
  const { fault, label, interval, hasPrograms, judgement } = target;
  const isFixed = ['at', 'times', 'staggered'].some((key) => fault.text[key] !== undefined);
  if (isFixed || hasPrograms || isNodeCrash(fault)) return written;
  const maxDelay = Math.min(interval, period);
  let previousDelay: Ms | undefined;
  return written.flatMap(({ from, until }) => {
    const earliest = previousDelay === undefined ? 0 : previousDelay - (period - (until - from)) / 10;
    const latest = previousDelay === undefined ? maxDelay : 2 * previousDelay - earliest;
    const window = { from: from + Math.max(0, earliest), until: from + Math.min(maxDelay, latest) };
    const [traced] = listTracedWithin(target, { from: window.from, until: end });
    if (!traced || traced.from > window.until + TRACE_RESOLUTION_MS) {
      if (window.until < end)
        judgement.addViolation(`${label}: does not start between ${window.from} and ${window.until} ms`);
      return [];
    }
    previousDelay = traced.from - from;
    const expectedEnd = Math.min(until + previousDelay, end);
    // A trace rounds the start and the end separately.
    const isRounded = Math.abs(traced.until - expectedEnd) < TRACE_RESOLUTION_MS;
    return { from: traced.from, until: isRounded ? traced.until : expectedEnd };
  });
}

/** Returns the traced periods that start within a span, and cuts them short at its end. */
export function listTracedWithin({ traced }: FaultOnTarget, span: WrittenSpan): WrittenSpan[] {
  return traced
    .filter(({ from }) => from > span.from - TRACE_RESOLUTION_MS && from < span.until - TRACE_RESOLUTION_MS)
    .map(({ from, until }) => ({ from, until: Math.min(until, span.until) }));
}

/** Records a draw from an exponential distribution, of which only bounds are known. */
export function addExponentialDraw(target: FaultOnTarget, what: string, mean: Ms, min: Ms, max: Ms): void {
  const rank = (length: Ms): number => 1 - Math.exp(-Math.max(0, length) / mean);
  const label = `${target.fault.name}: ${what} with a mean of ${mean} ms`;
  target.judgement.draws.addRank(label, { low: rank(min), high: rank(max) });
}

function readMean(fault: WrittenFault, key: 'for' | 'every'): Ms | undefined {
  const { mean } = Object(fault.text[key]) as { mean?: unknown };
  return mean === undefined ? undefined : fault.parseDuration(mean);
}

/** A crash starts up to one interval after its written time, unless it is `exact`. */
function getMaxShift({ fault, interval }: FaultOnTarget): Ms {
  return isNodeCrash(fault) && !fault.text['exact'] ? interval : 0;
}

function listWrittenOccurrences({ text, phase, parseDuration }: WrittenFault): WrittenSpan[] {
  const first = phase.from + parseDuration(text.at ?? 0);
  const length = text.for === undefined ? phase.until - first : parseDuration(text.for);
  if (text.every === undefined) return [{ from: first, until: first + length }];
  const period = parseDuration(text.every);
  const fitting = Math.floor((phase.until - first - length) / period) + 1;
  return Array.from({ length: Math.min(fitting, text.times ?? fitting) }, (_, i) => ({
    from: first + i * period,
    until: first + i * period + length,
  }));
}

function takeShiftedCrashes(target: FaultOnTarget, written: readonly WrittenSpan[]): WrittenSpan[] {
  const { fault, label, interval, judgement } = target;
  return written.flatMap(({ from, until }) => {
    const [traced] = listTracedWithin(target, { from, until: from + interval });
    if (!traced) {
      judgement.addViolation(`${label}: does not start within one interval after ${from} ms`);
      return [];
    }
    const shift = traced.from - from;
    judgement.draws.addRank('crash offset', { low: shift / interval, high: shift / interval });
    return { from: traced.from, until: Math.min(until + shift, fault.phase.until) };
  });
}

/** Takes the occurrences from the trace, and checks their number, lengths and distances against the text. */
function takeRandomOccurrences(target: FaultOnTarget): WrittenSpan[] {
  const { fault, label, judgement } = target;
  const { text, phase, parseDuration } = fault;
  const first = phase.from + parseDuration(text.at ?? 0);
  const traced = listTracedWithin(target, { from: first, until: phase.until });
  const maxCount = text.every === undefined ? 1 : (text.times ?? Infinity);
  if (traced.length > maxCount) judgement.addViolation(`${label}: occurs ${traced.length} times`);

  const meanPeriod = readMean(fault, 'every');
  if (meanPeriod === undefined) {
    if (text.every !== undefined)
      throw new Error('the judge has no rule for a random length at fixed periods');
    if (!traced[0] || traced[0].from > first + getMaxShift(target) + TRACE_RESOLUTION_MS)
      judgement.addViolation(`${label}: does not start at ${first} ms`);
  } else addWaitingTimes(target, meanPeriod, first, traced, maxCount);

  const meanLength = readMean(fault, 'for');
  if (meanLength === undefined)
    return traced.map(({ from }) => ({ from, until: Math.min(from + parseDuration(text.for), phase.until) }));
  for (const { from, until } of traced)
    addExponentialDraw(
      target,
      'length',
      meanLength,
      until - from,
      until < phase.until ? until - from : Infinity,
    );
  return traced;
}

function addWaitingTimes(
  target: FaultOnTarget,
  mean: Ms,
  first: Ms,
  occurrences: readonly WrittenSpan[],
  maxCount: number,
): void {
  const { fault, interval } = target;
  const shift = getMaxShift(target);
  const pause = 2 * interval + (isNodeCrash(fault) ? MAX_RESTART_MS : 0) + shift + TRACE_RESOLUTION_MS;
  let previous: WrittenSpan = { from: first, until: -Infinity };
  const addWait = (min: Ms, max: Ms): void => {
    const mayBePutOff = min <= previous.until + pause;
    const shortest = mayBePutOff ? 0 : min - previous.from - shift;
    addExponentialDraw(target, 'period', mean, shortest, max - previous.from + shift);
  };
  for (const occurrence of occurrences) {
    addWait(occurrence.from, occurrence.from);
    previous = occurrence;
  }
  if (occurrences.length >= maxCount) return;
  // The next occurrence was drawn too, but it did not fit into the phase.
  const length = readMean(fault, 'for') === undefined ? fault.parseDuration(fault.text.for) : 0;
  addWait(fault.phase.until - length - shift, Infinity);
}
