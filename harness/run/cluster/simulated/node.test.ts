/** Tests slow nodes and clock faults, which only simulated clusters have. */
import { describe, expect, test } from 'vitest';
import type { Ms } from '../../../base/model/cluster.ts';
import { resolveCandidates } from '../../../candidates/loading/resolve.ts';
import { buildOpinionTimeline } from '../../../candidates/replay/opinions.ts';
import { planFirstTestTrial } from '../../../dev/testing/scenarios.ts';
import {
  getFirstLinkHeartbeats,
  listHeartbeatDelays,
  replayCandidateOpinions,
  simulateSingleSender,
  simulateTestTrial,
  type TestFaultInput,
} from '../../../dev/testing/simulated.ts';
import { collectDeliveryChecks } from '../../../dev/testing/trials.ts';
import { buildReplayInput } from '../../../judge/tuning/replay-input.ts';
import { computeTraceInfo } from '../../../trace/info/info.ts';
import { collectSentHeartbeats } from '../../../trace/sent.ts';
import type { OpinionChange, RecordedTrial } from '../../../trace/trace.ts';

describe('a slow node', () => {
  test('handles one message after another', async () => {
    const trial = await simulateTestTrial(
      planFirstTestTrial({
        topology: { shape: 'star', senders: 3 },
        heartbeat: { interval: '100ms' },
        simulated: { delay: '0ms' },
        phases: [
          { name: 'a', for: '10s', faults: [{ fault: 'slow', node: 'observer', work: '40ms', for: '5s' }] },
        ],
      }),
    );
    const rows = trial.observations
      .flatMap(({ heard }) => [...heard.at].map((at, i) => ({ at, sentAt: heard.sentAt[i]! })))
      .filter(({ sentAt }) => sentAt > 1000 && sentAt < 6000)
      .sort((a, b) => a.sentAt - b.sentAt);
    // Three senders cause more work than the observer can do, so a queue builds up. Lindley's recursion gives
    // the expected times.
    let free = 0;
    for (const { at, sentAt } of rows) {
      free = Math.max(sentAt, free) + 40;
      expect(at).toBeCloseTo(free, 2);
    }
    expect(free - rows.at(-1)!.sentAt).toBeGreaterThan(900);
  });

  test('sends its own heartbeats late', async () => {
    const usual = await simulateSingleSender([]);
    const slow = await simulateSingleSender([{ fault: 'slow', node: 'n1', work: '4ms' }]);
    const late = [...getFirstLinkHeartbeats(slow).sentAt].map(
      (sent, i) => sent - getFirstLinkHeartbeats(usual).sentAt[i]!,
    );
    expect(new Set(late.slice(110, -10).map((ms) => Math.round(1000 * ms)))).toEqual(new Set([4000]));
    expect(late[10]).toBe(0);
  });

  test('skips slots if its work takes longer than the interval', async () => {
    const { seq, sentAt } = getFirstLinkHeartbeats(
      await simulateSingleSender([{ fault: 'slow', node: 'n1', work: '25ms', for: '10s' }]),
    );
    const within = [...sentAt.keys()].filter((i) => sentAt[i]! > 1100 && sentAt[i]! < 10_900);
    expect(
      within.every((i) => Math.abs(sentAt[i]! - sentAt[i - 1]! - 25) < 10 && seq[i]! > seq[i - 1]!),
    ).toBe(true);
  });
});

/** The times at which the observer’s opinion changed. */
async function flipsOf(
  trial: RecordedTrial,
  use: string,
  params: Record<string, unknown>,
): Promise<readonly Ms[]> {
  const { candidates } = await resolveCandidates([{ use, with: params, grid: {} }], 10, '.');
  const [[changes]] = (await replayCandidateOpinions(trial, candidates)) as [[readonly OpinionChange[]]];
  return buildOpinionTimeline(changes, trial.end.end).flips;
}

describe('a wrong clock', () => {
  test('a fast sender sends earlier by the time its clock has gained', async () => {
    const [usual, fast] = await Promise.all([
      simulateSingleSender([]),
      simulateSingleSender([{ fault: 'clock-drift', node: 'n1', ppm: 1000 }]),
    ]);
    const due = new Map(
      [...getFirstLinkHeartbeats(usual).seq].map((seq, i) => [seq, getFirstLinkHeartbeats(usual).sentAt[i]!]),
    );
    const { seq, sentAt } = getFirstLinkHeartbeats(fast);
    for (const [i, slot] of seq.entries()) {
      const gained = Math.max(0, sentAt[i]! - 1000) / 1000;
      if (due.has(slot)) expect(due.get(slot)! - sentAt[i]!).toBeCloseTo(gained, 2);
    }
    expect(seq.at(-1)! - getFirstLinkHeartbeats(usual).seq.at(-1)!).toBe(2);
    expect(listHeartbeatDelays(fast).every((delay) => delay === 0)).toBe(true);
  });

  test('a sender skips slots when its clock jumps forward, and is silent when it jumps back', async () => {
    const { seq, sentAt } = getFirstLinkHeartbeats(
      await simulateSingleSender([{ fault: 'clock-jump', node: 'n1', by: '500ms', at: '4s', for: '5s' }]),
    );
    const at = (instant: Ms): number => [...sentAt].findIndex((sent) => sent >= instant);
    expect([sentAt[at(5000)], seq[at(5000)]! - seq[at(5000) - 1]!]).toEqual([5000, 50]);
    expect(sentAt[at(10_000)]! - sentAt[at(10_000) - 1]!).toBeCloseTo(510, 0);
    expect(seq[at(10_000)]! - seq[at(10_000) - 1]!).toBe(1);
  });

  test('a jump by years costs no extra memory', async () => {
    const jump = { fault: 'clock-jump', node: 'n1', by: '5000h' } as const;
    const faults: TestFaultInput[] = [
      { ...jump, at: '2s', for: '3s' },
      { ...jump, direction: 'back', at: '11s', for: '6s' },
      { fault: 'crash', node: 'n1', at: '12s', for: '2s' },
    ];
    const before = process.memoryUsage().arrayBuffers;
    const trial = await simulateSingleSender(faults);
    const [delivery] = collectDeliveryChecks(trial).listed;
    expect(delivery).toBeUndefined();
    const sent = collectSentHeartbeats(trial, { from: 'n1', to: 'observer' });
    expect(Math.max(...sent.seq)).toBeGreaterThan(1.7e9);
    expect(sent.at.length).toBeLessThan(1600);
    expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(50e6);
  });

  test('an observer suspects as soon as its clock jumps past a deadline', async () => {
    const trial = await simulateSingleSender([{ fault: 'clock-jump', node: 'observer', by: '1s', at: '4s' }]);
    const flips = await flipsOf(trial, 'fixed', { timeout: '300ms' });
    const next = getFirstLinkHeartbeats(trial).at.find((at) => at > 5000);
    expect(flips).toEqual([getFirstLinkHeartbeats(trial).at[0], 5000, next]);
    // A smaller jump does not reach the deadline.
    const less = await simulateSingleSender([
      { fault: 'clock-jump', node: 'observer', by: '250ms', at: '4s' },
    ]);
    expect((await flipsOf(less, 'fixed', { timeout: '300ms' })).length).toBe(1);
  });

  test('an observer whose clock is set back detects a crash later by the same time', async () => {
    const crash: TestFaultInput = { fault: 'crash', node: 'n1', at: '4s' };
    const set: TestFaultInput = {
      fault: 'clock-jump',
      node: 'observer',
      by: '2s',
      direction: 'back',
      at: '4100ms',
    };
    const [usual, late] = await Promise.all([
      simulateSingleSender([crash]),
      simulateSingleSender([crash, set]),
    ]);
    const at = getFirstLinkHeartbeats(usual).at.at(-1)!;
    expect((await flipsOf(usual, 'fixed', { timeout: '300ms' })).at(-1)).toBe(at + 300);
    expect((await flipsOf(late, 'fixed', { timeout: '300ms' })).at(-1)).toBe(at + 2300);
  });

  test('an observer with a fast clock suspects earlier', async () => {
    const faults: TestFaultInput[] = [
      { fault: 'clock-drift', node: 'observer', ppm: 100_000 },
      { fault: 'crash', node: 'n1', at: '4s' },
    ];
    const trial = await simulateSingleSender(faults);
    const last = getFirstLinkHeartbeats(trial).at.at(-1)!;
    expect((await flipsOf(trial, 'fixed', { timeout: '330ms' })).at(-1)).toBeCloseTo(last + 300, 6);
  });

  test('a detector that uses send times waits longer if the sender’s clock is ahead', async () => {
    const faults: TestFaultInput[] = [
      { fault: 'clock-jump', node: 'n1', by: '70ms', at: '1s' },
      { fault: 'crash', node: 'n1', at: '4s' },
    ];
    const trial = await simulateSingleSender(faults);
    const last = getFirstLinkHeartbeats(trial).sentAt.at(-1)!;
    expect((await flipsOf(trial, 'nfd-s', { delta: '30ms' })).at(-1)).toBeCloseTo(last + 10 + 30 + 70, 6);
  });

  test('fault delivery ignores clocks, and such traces cannot be tuned', async () => {
    const faults: TestFaultInput[] = [
      { fault: 'clock-jump', node: 'n1', by: '3s', at: '2s' },
      { fault: 'clock-drift', node: 'observer', ppm: 500 },
      { fault: 'latency', delay: '20ms' },
    ];
    const trial = await simulateSingleSender(faults);
    expect(collectDeliveryChecks(trial).listed[0]).toMatchObject({
      verdict: 'delivered',
      delay: { value: 20 },
    });
    const about = {
      name: 'a',
      interval: 10,
      sendTimes: 'stamped',
      clock: '',
      origin: '',
      clocksOff: true,
    } as const;
    const trace = { about, trials: [trial], unfinished: false };
    expect(() => buildReplayInput(trace, 'a.fltrace', {})).toThrow('clock faults');
    expect(computeTraceInfo(trace).notes).toEqual([expect.stringContaining('clock faults')]);
  });
});
