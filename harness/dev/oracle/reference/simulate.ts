/**
 * A naive simulator of one heartbeat link, which flatline's figures are held to. It imports nothing of the
 * product. Change it only for a reason from outside flatline, such as a measurement of Linux.
 *
 * It samples one endless, stationary run through many independent windows. In each window, the heartbeat and
 * every periodic fault have a new random phase, because real clocks are not in step. A crash ends the window.
 */
import { type ReferenceArrival, simulateExchange } from './arrivals.ts';
import { drawFaults, type LinkMoment } from './faults.ts';
import {
  createUniformRandom,
  type LinkQuestion,
  parseDetector,
  parseSpec,
  type WrittenSpec,
} from './question.ts';

const HOUR = 3_600_000;
/** A heartbeat this close to its deadline could go either way, and only widens the interval. */
const TIE_MS = 3;
const HEARTBEATS_PER_WINDOW = 150;
const STANDARD_ERRORS = 3;

/** A value with a wide confidence interval. */
export interface ReferenceEstimate {
  readonly value: number;
  readonly low: number;
  readonly high: number;
}

/** What the reference finds for one detector, under the names of flatline's metrics. */
export interface ReferenceFigures {
  /** The number of false positives. */
  readonly count: number;
  readonly false_positive_rate: ReferenceEstimate;
  readonly detection_time_mean: ReferenceEstimate;
  readonly tolerated_pause: ReferenceEstimate;
}

/** One entry for each window, apart from `margins`. */
interface DetectorTally {
  /** The false positives if every close call is one, as they are, and if none is. */
  readonly most: number[];
  readonly counts: number[];
  readonly least: number[];
  readonly detections: number[];
  readonly margins: number[];
}

/** The part of a window in which a new suspicion is a false positive. */
interface ScoredWindow {
  readonly start: number;
  readonly crash: number;
  readonly observer: Observer;
}

/** Returns the figures of each detector of the question. */
export function simulateReference(question: LinkQuestion, seed: number, windows = 2000): ReferenceFigures[] {
  const { interval } = question;
  const random = createUniformRandom(seed);
  const faults = question.faults.map(parseSpec);
  const detectors = question.detectors.map(parseDetector);
  // The window begins once the faults, the stream and the detectors have forgotten the start.
  const lengths = faults.map(
    ({ numbers: n }) => n['for'] ?? n['down'] ?? 3 * (n['for.mean'] ?? n['bad'] ?? 0),
  );
  const memories = detectors.map(
    ({ numbers: n }) => n['value'] ?? (n['alpha'] ?? n['grace'])! + (n['window'] ?? n['misses'])! * interval,
  );
  const start = 10 * interval + 3 * Math.max(0, ...lengths) + Math.max(...memories);
  const crash = start + HEARTBEATS_PER_WINDOW * interval;
  const tallies = detectors.map(
    (): DetectorTally => ({ most: [], counts: [], least: [], detections: [], margins: [] }),
  );
  const hasObserverFault = faults.some(({ words }) => words['node'] === 'observer');
  for (let i = 0; i < windows; i++) {
    const lookAt = drawFaults(faults, interval, random);
    const { arrivals, pings } = simulateExchange(question, lookAt, crash, random);
    const observer = hasObserverFault ? createPausingObserver(lookAt) : RUNNING_OBSERVER;
    const read = arrivals.map((arrival) => ({ ...arrival, at: observer.readsAt(arrival.at) }));
    for (const [d, spec] of detectors.entries())
      scoreWindow(read, createDetector(spec, interval, pings), { start, crash, observer }, tallies[d]!);
  }
  return tallies.map((tally) => summarize(tally, (crash - start) / HOUR));
}

/** When an observer notices an arrival or a deadline. */
interface Observer {
  readsAt(arrival: number): number;
  firesAt(deadline: number): number;
}

const RUNNING_OBSERVER: Observer = { readsAt: (arrival) => arrival, firesAt: (deadline) => deadline };

/**
 * A paused or stalled observer does nothing until it resumes. It then fires its overdue timers before it reads
 * its sockets, as a Node.js process does after SIGSTOP and SIGCONT.
 */
function createPausingObserver(lookAt: (time: number) => LinkMoment): Observer {
  const postpone = (time: number, lag: number): number => {
    const { observerPausedUntil } = lookAt(time);
    return observerPausedUntil > time ? observerPausedUntil + lag : time;
  };
  return { readsAt: (arrival) => postpone(arrival, 0.001), firesAt: (deadline) => postpone(deadline, 0) };
}

/** Returns a function that takes a heartbeat, and returns the deadline for the next one. */
function createDetector(
  { name, numbers, words }: WrittenSpec,
  interval: number,
  pings: readonly number[],
): (arrival: ReferenceArrival) => number {
  const { value: timeout = 0, alpha = 0, window = 0, misses = 0, grace = 0 } = numbers;
  if (name === 'fixed') return ({ at }) => at + timeout;
  if (name === 'missed' && words['mode'] === 'ping') {
    let sent = 0;
    // A reply clears the count, so only later pings can stay unanswered.
    return ({ at }) => {
      while (pings[sent]! <= at) sent++;
      return pings[sent + misses - 1]! + grace;
    };
  }
  if (name !== 'chen') throw new Error(`the reference does not model ${name}`);
  const offsets: number[] = [];
  let sum = 0;
  return ({ at, seq }) => {
    offsets.push(at - seq * interval);
    sum += at - seq * interval - (offsets[offsets.length - 1 - window] ?? 0);
    return sum / Math.min(offsets.length, window) + (seq + 1) * interval + alpha;
  };
}

function scoreWindow(
  arrivals: readonly ReferenceArrival[],
  detector: (arrival: ReferenceArrival) => number,
  { start, crash, observer }: ScoredWindow,
  tally: DetectorTally,
): void {
  const states = [-TIE_MS, 0, TIE_MS].map((slack) => ({ slack, count: 0, trusts: false }));
  let suspectedAt = -Infinity;
  for (const [i, arrival] of arrivals.entries()) {
    const { at, nextAt } = arrival;
    const next = arrivals[i + 1]?.at ?? Infinity;
    const deadline = detector(arrival);
    // A deadline in the past leaves the peer suspected.
    if (deadline > at) suspectedAt = observer.firesAt(deadline);
    for (const state of states) {
      state.trusts ||= deadline + state.slack > at;
      const due = observer.firesAt(deadline + state.slack);
      if (!state.trusts || due >= next) continue;
      state.trusts = false;
      if (due >= start && due < crash) state.count++;
    }
    if (at >= start && at < crash && i % 8 === 0) tally.margins.push(Math.max(0, deadline - nextAt));
  }
  tally.most.push(states[0]!.count);
  tally.counts.push(states[1]!.count);
  tally.least.push(states[2]!.count);
  tally.detections.push(Math.max(0, suspectedAt - crash));
}

function estimateMean(values: readonly number[]): ReferenceEstimate {
  const value = values.reduce((sum, x) => sum + x, 0) / values.length;
  const variance = values.reduce((sum, x) => sum + (x - value) ** 2, 0) / (values.length - 1);
  const error = STANDARD_ERRORS * Math.sqrt(variance / values.length);
  return { value, low: Math.max(0, value - error), high: value + error };
}

function summarize(
  { most, counts, least, detections, margins }: DetectorTally,
  windowHours: number,
): ReferenceFigures {
  const sorted = Float64Array.from(margins).sort();
  const quantile = (q: number): number => sorted[Math.floor(q * sorted.length)]!;
  // A run without any event still allows about six, each of which may bring several false positives.
  const unseen = (6 * most.reduce((max, x) => Math.max(max, x), 1)) / most.length;
  return {
    count: counts.reduce((sum, x) => sum + x, 0),
    false_positive_rate: {
      value: estimateMean(counts).value / windowHours,
      low: estimateMean(least).low / windowHours,
      high: (estimateMean(most).high + unseen) / windowHours,
    },
    detection_time_mean: estimateMean(detections),
    // The p1 of how long the sender may pause just before its next heartbeat. A quantile can jump, so its
    // interval is wide.
    tolerated_pause: { value: quantile(0.01), low: quantile(0.002), high: quantile(0.03) },
  };
}
