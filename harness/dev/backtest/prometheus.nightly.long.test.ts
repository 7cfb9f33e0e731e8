import { expect, test } from 'vitest';
import { generateBacktestNetwork } from './networks.ts';
import { compareTraceWithPrometheus } from './prometheus.ts';

// This is a small version of `npm run backtest-prometheus`, which uses more networks and a week of heartbeats
// for each.
test('metrics decide some questions, and never otherwise than the recording of the same probes', async () => {
  const all = [];
  for (let seed = 0; seed < 6; seed++)
    all.push(...(await compareTraceWithPrometheus(generateBacktestNetwork(seed, 4).halves[0])));
  expect(all.filter(({ contradicts, isWithinBounds }) => contradicts || !isWithinBounds)).toEqual([]);
  expect(new Set(all.map(({ prometheus }) => prometheus))).toEqual(
    new Set(['keep', 'change', 'too little data']),
  );
});
