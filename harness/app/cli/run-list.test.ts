import { expect, test } from 'vitest';
import { formatRunListJson, formatRunListText } from './run-list.ts';

test('a timed search is listed by its time, from the plan of its first trial alone', () => {
  const planned = new Set();
  const pattern = { kind: 'connection' };
  const search = {
    title: 'chaos',
    cluster: 'real',
    virtualTime: true,
    seed: 1,
    candidates: [{ pattern }],
    scenario: { trials: 1000, warmup: 0, phases: [{ for: 10_000 }] },
    trials: Array.from({ length: 1000 }, (_, i) => i),
    timed: { time: 5000, trialsPerRepetition: 1 },
    planOf: (index) => {
      planned.add(index);
      return { pattern };
    },
  };
  const selected = { scenarios: [search], traces: [] };
  expect(JSON.parse(formatRunListJson(selected))).toMatchObject([{ trials: 1000, searchFor: 5000 }]);
  expect(formatRunListText(selected)).toContain('trials of 10s of simulated time for 5s');
  expect([...planned]).toEqual([0]);
});
