import { setImmediate as flushPromises } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { MINUTE } from '../../base/util/units.ts';
import { type SystemWork, TrialScheduler } from './schedule.ts';

interface TestSystem {
  readonly name: string;
  /** The length of each trial, in minutes. */
  readonly trials: readonly number[];
  readonly isHeavy?: boolean;
  readonly mustRunAlone?: boolean;
  readonly fails?: boolean;
}

interface TestHost {
  /** Returns the load per core, given the time in minutes and the running systems. */
  readonly load?: (minute: number, running: readonly string[]) => number;
  readonly deadline?: number;
  readonly stopAt?: number;
}

/** Runs the scheduler on a simulated clock. Each trial starts its cluster for 10 s before it measures. */
async function schedule(
  systems: readonly TestSystem[],
  { load = () => 0.2, deadline = Number.POSITIVE_INFINITY, stopAt = Number.POSITIVE_INFINITY }: TestHost = {},
) {
  let now = 0;
  const running = new Map<string, () => void>();
  const starts: { name: string; minute: number; beside: string[] }[] = [];
  const saved: { name: string; peakLoad: number; mustRunAlone: boolean }[] = [];
  const lines: string[] = [];
  const interrupt = new AbortController();
  const works = systems.map(({ name, trials, isHeavy = false, mustRunAlone = false, fails }) => {
    const left = trials.map((minutes) => minutes * MINUTE);
    const work: SystemWork<void> = {
      name,
      isHeavy,
      mustRunAlone,
      estimateTrials: () => left,
      runTrial(stop, onMeasuring) {
        const start = now;
        const { promise, resolve, reject } = Promise.withResolvers<void>();
        starts.push({ name, minute: now / MINUTE, beside: [...running.keys()] });
        running.set(name, () => {
          if (now - start === 10_000) onMeasuring(true);
          if (stop.aborted || fails) reject(new Error('no leader'));
          else if (now - start >= left[0]!) resolve();
        });
        return promise.finally(() => running.delete(name));
      },
      save(_, conditions) {
        left.shift();
        saved.push({ name, ...conditions });
      },
    };
    return work;
  });
  await new TrialScheduler(works, {
    now: () => now,
    async sleep(duration) {
      now += duration;
      if (now >= stopAt * MINUTE) interrupt.abort();
      for (const advance of running.values()) advance();
      await flushPromises();
    },
    readLoad: () => load(now / MINUTE, [...running.keys()]),
    deadline: deadline * MINUTE,
    stop: interrupt.signal,
    log: (line) => lines.push(line),
  }).run();
  return { starts, saved, lines, minutes: now / MINUTE };
}

const names = (entries: readonly { name: string }[]): string => entries.map(({ name }) => name).join('');

test('two systems run at a time, with the most remaining work first', async () => {
  const { starts, minutes } = await schedule([
    { name: 'a', trials: [2, 2] },
    { name: 'b', trials: [3, 3] },
    { name: 'c', trials: [2.5, 2] },
  ]);
  expect(names(starts)).toBe('bcabac');
  expect(starts.map(({ minute }) => minute)).toEqual([0, 0.5, 3, 3.5, 5, 6.5]);
  expect(minutes).toBe(8.5);
});

test('two heavy systems never run together', async () => {
  const { starts } = await schedule([
    { name: 'A', trials: [4], isHeavy: true },
    { name: 'B', trials: [3], isHeavy: true },
    { name: 'c', trials: [1] },
  ]);
  expect(starts).toEqual([
    { name: 'A', minute: 0, beside: [] },
    { name: 'c', minute: 0.5, beside: ['A'] },
    { name: 'B', minute: 4, beside: [] },
  ]);
});

test('it waits for a quiet host, and stores the peak load of the trial', async () => {
  const { starts, saved, lines } = await schedule([{ name: 'a', trials: [2] }], {
    load: (minute) => (minute < 5 ? 3 : minute === 6 ? 1.49 : 0.3),
  });
  expect(starts).toMatchObject([{ minute: 5 }]);
  expect(saved).toMatchObject([{ peakLoad: 1.49 }]);
  expect(lines.filter((line) => line.startsWith('waiting'))).toHaveLength(1);
});

test.each([1.5, 1.491])('a load of %s ends the trial at once, and the trial is repeated', async (peak) => {
  const { starts, saved } = await schedule([{ name: 'a', trials: [10] }], {
    load: (minute) => (minute >= 1 && minute < 2 ? peak : 0.3),
  });
  expect(starts).toMatchObject([{ minute: 0 }, { minute: 2 }]);
  expect(saved).toMatchObject([{ peakLoad: 0.3 }]);
});

test('a system that overloads the host in a pair runs alone, and its light partner is not blamed', async () => {
  const { starts, saved } = await schedule(
    [
      { name: 'A', trials: [2, 2], isHeavy: true },
      { name: 'b', trials: [3] },
      { name: 'c', trials: [1] },
    ],
    { load: (_, running) => (running.includes('A') && running.length === 2 ? 2 : 0.4) },
  );
  expect(starts.filter(({ beside }) => beside.includes('A'))).toHaveLength(2);
  expect(saved.map(({ name, mustRunAlone }) => [name, mustRunAlone]).sort()).toEqual([
    ['A', true],
    ['A', true],
    ['b', false],
    ['c', false],
  ]);
});

test('a system that had to run alone in an earlier session gets no partner', async () => {
  const { starts } = await schedule([
    { name: 'a', trials: [3], mustRunAlone: true },
    { name: 'b', trials: [2] },
  ]);
  expect(starts).toMatchObject([{ name: 'a' }, { name: 'b', minute: 3, beside: [] }]);
});

test('a system that overloads the host alone is given up, and the others are measured', async () => {
  const { starts, saved, lines } = await schedule(
    [
      { name: 'A', trials: [5], isHeavy: true },
      { name: 'b', trials: [1] },
    ],
    { load: (_, running) => (running.includes('A') ? 2 : 0.4) },
  );
  expect(names(starts)).toBe('AAAb');
  expect(names(saved)).toBe('b');
  expect(lines.filter((line) => line.includes('given up'))).toEqual([expect.stringMatching(/^A: .*alone/)]);
});

test('a system whose trials fail is given up with the cause', async () => {
  const { starts, saved, lines } = await schedule([{ name: 'a', trials: [1], fails: true }]);
  expect([starts.length, saved.length]).toEqual([3, 0]);
  expect(lines).toContain('a: trial failed: no leader');
});

test('no trial starts that would end after the deadline, but shorter ones fill the time', async () => {
  const { saved, minutes } = await schedule(
    [
      { name: 'a', trials: [6, 6] },
      { name: 'b', trials: [3, 3, 3, 3] },
    ],
    { deadline: 10 },
  );
  expect(names(saved)).toBe('babb');
  expect(minutes).toBe(9.5);
});

test('a busy host is awaited only as long as a trial would fit', async () => {
  const { starts, minutes } = await schedule([{ name: 'a', trials: [4] }], { load: () => 2, deadline: 10 });
  expect(starts).toEqual([]);
  expect(minutes).toBeCloseTo(6, 1);
});

test('an interrupt keeps the finished trials, and is not a failure', async () => {
  const { saved, lines, minutes } = await schedule([{ name: 'a', trials: [2, 2, 2] }], { stopAt: 3 });
  expect([names(saved), minutes]).toEqual(['a', 3]);
  expect(lines.filter((line) => line.includes('failed'))).toEqual([]);
});
