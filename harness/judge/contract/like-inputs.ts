/**
 * The seeded heartbeats on which two detectors are compared. All times are whole milliseconds, so that an
 * implementation with a millisecond clock, such as Akka's, sees exactly the same gaps.
 */
import type { Ms } from '../../base/model/cluster.ts';
import { Rng } from '../../base/stats/random.ts';
import type { HeartbeatArrival } from './clause.ts';
import { FIRST_ARRIVAL_MS, type HeartbeatStep, ROUND_GAPS, stepsToHeartbeats } from './shrink.ts';

export interface ComparisonInput {
  readonly kind: 'just after the start' | 'steady' | 'jittery' | 'lossy' | 'after an outage';
  readonly heartbeats: readonly HeartbeatArrival[];
}

/** The window that the longest input always overflows. It is the default of Akka and Cassandra. */
const MIN_FILLED_WINDOW = 1000;
/** The largest window that the longest input overflows. A judgement call: seconds for an external detector. */
export const MAX_FILLED_WINDOW = 10_000;
/** The length of the longest input, in windows. */
const LONGEST_INPUT_WINDOWS = 1.2;

/** @param window the number of heartbeats that the detectors keep, as far as it is known */
export function generateComparisonInputs(interval: Ms, window: number): ComparisonInput[] {
  const filledWindow = Math.min(Math.max(window, MIN_FILLED_WINDOW), MAX_FILLED_WINDOW);
  const random = new Rng(1, 'like');
  const step = (intervals: number, advance = 1, delay = 0): HeartbeatStep => ({
    gap: Math.round(intervals * interval),
    advance,
    delay: Math.round(delay * interval),
  });
  const repeat = (count: number, next: () => HeartbeatStep): HeartbeatStep[] =>
    Array.from({ length: count }, next);
  const steady = (count: number): HeartbeatStep[] => repeat(count, () => step(1));
  const jittery = (count: number, jitter: number): HeartbeatStep[] =>
    repeat(count, () => step(1 + jitter * (2 * random.float() - 1), 1, jitter * random.float()));
  const lossy = (count: number, loss: number): HeartbeatStep[] =>
    repeat(count, () => {
      const advance = 1 + Math.floor(random.exponential(-1 / Math.log(loss)));
      return step(advance, advance);
    });
  const outage = (intervals: number): HeartbeatStep[] => [
    ...steady(20),
    step(intervals, intervals),
    ...steady(10),
  ];
  const heldUp = [step(10, 1, 9), ...Array.from({ length: 9 }, (_, i) => step(0, 1, 8 - i))];
  const input = (kind: ComparisonInput['kind'], steps: HeartbeatStep[]): ComparisonInput => ({
    kind,
    heartbeats: stepsToHeartbeats(FIRST_ARRIVAL_MS, steps),
  });
  return [
    ...ROUND_GAPS.map((gap) => input('just after the start', [step(gap), ...steady(2)])),
    input('steady', steady(150)),
    input('jittery', jittery(100, 0.05)),
    input('jittery', jittery(Math.ceil(LONGEST_INPUT_WINDOWS * filledWindow), 0.8)),
    input('lossy', lossy(100, 0.05)),
    input('lossy', lossy(100, 0.4)),
    ...[5, 30, 600].map((intervals) => input('after an outage', outage(intervals))),
    input('after an outage', [...outage(30), step(30, 30), step(30, 30), ...steady(10)]),
    input('after an outage', [...steady(20), ...heldUp, ...steady(10)]),
  ];
}
