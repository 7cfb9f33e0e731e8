import { expect, test } from 'vitest';
import { measureProcessUsage, poolProcessUsage, summarizeProcessUsage } from './process-usage.ts';

test('CPU time counts within each incarnation, and memory is the peak of any node', () => {
  const node = {
    lives: [{ incarnation: 0 }, { incarnation: 1 }],
    usage: [
      { incarnation: 0, at: 0, cpuUs: 900_000, rssKb: 1024 },
      { incarnation: 0, at: 3000, cpuUs: 1_200_000, rssKb: 3072 },
      { incarnation: 1, at: 8000, cpuUs: 0, rssKb: 1024 },
      { incarnation: 1, at: 9000, cpuUs: 700_000, rssKb: 2048 },
    ],
  };
  expect(summarizeProcessUsage(measureProcessUsage([node, node] as never))).toEqual({
    cpuShare: 0.25,
    megabytes: 3,
    seconds: 8,
  });
});

test('a trial without samples has no usage', () => {
  const node = { lives: [{ incarnation: 0 }], usage: [] };
  expect(summarizeProcessUsage(measureProcessUsage([node] as never))).toBeUndefined();
});

test('scenarios are weighted by their length', () => {
  const short = { cpuShare: 0.5, megabytes: 80, seconds: 10 };
  const long = { cpuShare: 0.25, megabytes: 50, seconds: 40 };
  expect(poolProcessUsage([short, long])).toEqual({ cpuShare: 0.3, megabytes: 80, seconds: 50 });
  expect(poolProcessUsage([short, undefined])).toBeUndefined();
});
