import { describe, expect, test } from 'vitest';
import type { CrashInContext, FailedCheckContext, FalsePositiveInContext } from './context.ts';
import {
  falsePositiveConcentrationCauses,
  falsePositiveTriggerCauses,
  WeightedFalsePositiveSet,
} from './false-positives.ts';
import { slowDetectionCauses } from './slow-detection.ts';

const context: FailedCheckContext = {
  interval: 100,
  memory: 200,
  falsePositives: [],
  crashes: [],
  observedTime: new Map([
    ['calm', 80_000],
    ['storm', 20_000],
  ]),
  warmingUp: 0.1,
  senders: 5,
  observers: 5,
};

/** Builds a false positive that no known cause explains, unless `given` adds a cause. */
function falsePositive(given: Partial<FalsePositiveInContext>, i = 0): FalsePositiveInContext {
  const place = { trial: i, sender: `n${i % 5}`, observer: `o${i % 5}`, phase: 'calm', heard: 1000 };
  const at = 1000 * i;
  const nothing = { cause: 'clean', byObserver: false, excused: false, lost: 0, lag: 0 } as const;
  return {
    ...place,
    ...nothing,
    at,
    until: at + 50,
    timeout: 250,
    next: undefined,
    cut: undefined,
    ...given,
  };
}

const falsePositives = (
  count: number,
  given: (i: number) => Partial<FalsePositiveInContext>,
): WeightedFalsePositiveSet =>
  new WeightedFalsePositiveSet(
    Array.from({ length: count }, (_, i) => falsePositive(given(i), i)),
    context,
    false,
  );

describe('causes of false positives', () => {
  const all = [...falsePositiveTriggerCauses, ...falsePositiveConcentrationCauses];
  const cases: [id: string, given: (i: number) => Partial<FalsePositiveInContext>, says: RegExp][] = [
    [
      'observer-stalled',
      () => ({ cause: 'stall', byObserver: true }),
      /followed a pause of the observer itself/,
    ],
    [
      'peer-stalled',
      () => ({ cause: 'stall' }),
      /the peer was paused and silent beyond the timeout \(median 250 ms\)/,
    ],
    [
      'after-partition',
      (i) => ({ cause: 'partition', cut: { from: 0, until: 1000 * i - 40 } }),
      /occurred within 40 ms after a partition healed$/,
    ],
    [
      'partition',
      () => ({ cause: 'partition', cut: { from: 0, until: 1e9 } }),
      /during a partition that outlasted the timeout \(median 250 ms\)/,
    ],
    ['late-timers', () => ({ lag: 80 }), /the observer’s event-loop lag \(up to 80 ms\)$/],
    [
      'warming-up',
      () => ({ heard: 30 }),
      /within 30 heartbeats of a node starting, before .* its 200-heartbeat window/,
    ],
    [
      'timeout-too-short',
      () => ({ timeout: 90 }),
      /the timeout \(median 90 ms\) was shorter than the 100 ms heartbeat interval/,
    ],
    [
      'lost-in-a-row',
      () => ({ lost: 3 }),
      /3 or more consecutive lost heartbeats\. With a heartbeat every 100 ms, .* the timeout \(median 250 ms\)/,
    ],
    ['delayed', () => ({ next: { delay: 300, sentBefore: true } }), /delayed in transit \(median 300 ms\)/],
    ['not-sent', () => ({ next: { delay: 1, sentBefore: false } }), /sent no heartbeat for 250 ms/],
    ['burst', (i) => ({ trial: 3, at: 5000 + 10 * i }), /occurred in a single 80 ms burst in trial 3$/],
    [
      'phase',
      () => ({ phase: 'storm' }),
      /occurred in phase "storm", which covers 20% of the observed time$/,
    ],
    ['one-peer', () => ({ sender: 'n4' }), /were suspicions of n4, one of 5 monitored peers$/],
    ['one-observer', () => ({ observer: 'o4' }), /came from o4, one of 5 observers$/],
  ];

  test.each(cases)('%s must explain most of them, not half', (id, given, says) => {
    const cause = all.find((entry) => entry.id === id)!;
    expect(cause.sentence(falsePositives(9, given))).toContain('9 of 9 false positives');
    expect(cause.sentence(falsePositives(9, given))).toMatch(says);
    const half = (i: number): Partial<FalsePositiveInContext> => (i % 2 === 0 ? given(i) : {});
    expect(cause.sentence(falsePositives(10, half))).toBeUndefined();
  });

  test('every cause has a test', () => {
    expect(cases.map(([id]) => id)).toEqual(all.map(({ id }) => id));
  });

  test('a place or a warm-up that takes most of the time explains nothing', () => {
    const phase = falsePositiveConcentrationCauses.find(({ id }) => id === 'phase')!;
    expect(phase.sentence(falsePositives(9, () => ({ phase: 'calm' })))).toBeUndefined();
    const warmup = falsePositiveTriggerCauses.find(({ id }) => id === 'warming-up')!;
    const early = Array.from({ length: 9 }, () => falsePositive({ heard: 3 }));
    expect(
      warmup.sentence(new WeightedFalsePositiveSet(early, { ...context, warmingUp: 0.9 }, false)),
    ).toBeUndefined();
  });

  test('weighted by duration, one long false positive outweighs many short ones', () => {
    const long = falsePositive({ cause: 'stall', at: 0, until: 8000 });
    const short = Array.from({ length: 9 }, (_, i) => falsePositive({ at: 9000 + i, until: 9000 + i + 10 }));
    const both = new WeightedFalsePositiveSet([long, ...short], context, true);
    expect(falsePositiveTriggerCauses[1]!.sentence(both)).toMatch(
      /^1 of 10 false positives \(8 s of 8.09 s in total\) occurred while the peer was paused/,
    );
  });
});

describe('causes of slow detection', () => {
  const crash = (given: Partial<CrashInContext>): CrashInContext => ({
    crash: 'n1.0',
    kind: 'detected',
    time: 900,
    already: false,
    wavered: false,
    late: 0,
    trial: 0,
    sender: 'n1',
    observer: 'o1',
    at: 5000,
    phase: 'calm',
    heard: 1000,
    timeout: 150,
    gap: { length: 120, among: 200, timeoutBefore: 150 },
    ...given,
  });
  const quick = Array.from({ length: 9 }, () => crash({ time: 100, phase: 'storm' }));
  const sentenceOf = (id: string, slow: readonly CrashInContext[], limit: number | undefined = 500) =>
    slowDetectionCauses
      .find((entry) => entry.id === id)!
      .sentence({ slow, all: [...slow, ...quick], limit, context });
  const cases: [id: string, given: Partial<CrashInContext>, says: RegExp, limit?: null][] = [
    [
      'outage-remembered',
      { timeout: 4500, gap: { length: 8000, among: 200, timeoutBefore: 240 } },
      /Of the last 200 gaps between heartbeats, one lasted 8 s and raised the timeout from 240 ms to 4.5 s$/,
    ],
    [
      'restarted-too-soon',
      { kind: 'missed', time: 100 },
      /nodes restarted after 100 ms, but the timeout was 150 ms/,
      null,
    ],
    [
      'warming-up',
      { heard: 20, timeout: 700 },
      /before the detector had filled its 200-heartbeat window\. The median timeout was 700 ms/,
    ],
    ['late-timers', { time: 600, late: 200 }, /^a busy host caused .* timers fired late \(median 200 ms\)/],
    ['trusted-again', { wavered: true }, /a late heartbeat restored trust$/],
    [
      'phase',
      { timeout: 900 },
      /in phase "calm", where the median timeout was 900 ms \(150 ms in other phases\)/,
    ],
    ['timeout-too-long', { timeout: 700 }, /^in .*, the timeout itself exceeded the limit \(median 700 ms;/],
  ];

  test.each(cases)('%s must explain most of them, not half', (id, given, says, none) => {
    const limit = none === null ? undefined : 500;
    const slow = Array.from({ length: 6 }, () => crash(given));
    expect(sentenceOf(id, slow, limit)).toMatch(says);
    expect(sentenceOf(id, slow, limit)).toContain('6 of 6 ');
    // Add crashes in another phase, so that each phase has half of the crashes.
    const others = Array.from({ length: 6 }, () => crash({ phase: 'storm' }));
    expect(sentenceOf(id, [...slow, ...others], limit)).toBeUndefined();
  });

  test('every cause has a test', () => {
    expect(cases.map(([id]) => id)).toEqual(slowDetectionCauses.map(({ id }) => id));
  });

  test('an outage is not blamed if the timeout was infinite before it too', () => {
    const gap = { length: 8000, among: 200, timeoutBefore: Infinity };
    const slow = Array.from({ length: 9 }, () => crash({ timeout: Infinity, gap }));
    expect(sentenceOf('outage-remembered', slow)).toBeUndefined();
  });
});
