import { expect, test } from 'vitest';
import type { ChaosFault } from '../../base/model/trial-plan.ts';
import { minimizeFaults } from './minimize.ts';

type Faults = readonly ChaosFault[];

const INTERVAL = 1000;
const FAULTS: Faults = [
  { fault: 'pause', at: 437, for: 81 },
  { fault: 'latency', at: 5312, for: 2871, delay: '347ms' },
  { fault: 'stall', at: 5900, for: 12 },
  { fault: 'reset', at: 7263, for: 1 },
  { fault: 'crash', at: 9118, for: 4444 },
];

function minimize(faults: Faults, fails: (faults: Faults) => boolean): Promise<Faults> {
  return minimizeFaults(faults, INTERVAL, async (proposed) => (fails(proposed) ? proposed : undefined));
}

function find(faults: Faults, kind: string): ChaosFault | undefined {
  return faults.find(({ fault }) => fault === kind);
}

test('keeps the one fault that matters, as early and as round as it still fails', async () => {
  const isLongCrash = (faults: Faults): boolean => (find(faults, 'crash')?.for ?? 0) > 4100;
  expect(await minimize(FAULTS, isLongCrash)).toEqual([{ fault: 'crash', at: 100, for: 5000 }]);
});

test('keeps two faults that must overlap, and rounds durations that are written as text', async () => {
  const resetsSlowLink = (faults: Faults): boolean => {
    const latency = find(faults, 'latency');
    const reset = find(faults, 'reset');
    return !!latency && !!reset && latency.at < reset.at && reset.at < latency.at + latency.for!;
  };
  expect(await minimize(FAULTS, resetsSlowLink)).toEqual([
    { fault: 'latency', at: 300, for: 3000, delay: '300ms' },
    { fault: 'reset', at: 2000, for: 1 },
  ]);
});

test('keeps the digits that a narrow window needs', async () => {
  const hitsWindow = (faults: Faults): boolean => faults.some(({ at }) => at >= 7255 && at <= 7265);
  expect(await minimize(FAULTS, hitsWindow)).toEqual([{ fault: 'reset', at: 7260, for: 1 }]);
});

test('removes two faults that can only go together', async () => {
  const fails = (faults: Faults): boolean =>
    !!find(faults, 'reset') && !!find(faults, 'crash') && !find(faults, 'pause') === !find(faults, 'stall');
  expect((await minimize(FAULTS, fails)).map(({ fault }) => fault)).toEqual(['reset', 'crash']);
});

test('returns no faults if none is needed, and the input if nothing simpler fails', async () => {
  expect(await minimize(FAULTS, () => true)).toEqual([]);
  expect(await minimize(FAULTS, () => false)).toEqual(FAULTS);
});

test('tests no list twice', async () => {
  const tested: string[] = [];
  await minimize(FAULTS, (faults) => tested.push(JSON.stringify(faults)) > 0 && faults.length >= 3);
  expect(tested.length).toBeGreaterThan(10);
  expect(new Set(tested).size).toBe(tested.length);
});
