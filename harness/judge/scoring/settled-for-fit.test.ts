import { expect, test } from 'vitest';
import { defineDetector } from '../../base/detector.ts';
import { hasSettledForFit } from './trial/settling.ts';

const fading = (gain) => (seq) => 1200 + 1000 * (1 - gain) ** seq;

test.each([
  ['a guess that has faded', './own.mjs', fading(0.05), true],
  ['a guess that is still fading', './own.mjs', fading(0.005), false],
  ['a frozen guess of a module', './own.mjs', fading(1e-6), false],
  ['a frozen guess of a program', './own.py', fading(5e-5), false],
  ['a guess behind a cap', './own.mjs', (seq) => Math.min(3000, 9000 * 0.5 ** (seq / 3000)), false],
  ['a timeout that is still growing', './own.mjs', (seq) => Math.min(3000, 1500 + seq), false],
  ['a running mean', './own.mjs', (seq) => 1200 + 1000 / (seq + 1), true],
  ['a timeout that is drawn anew each time', './own.mjs', (seq) => 2000 + 900 * Math.sin(seq * seq), true],
])('after 100 heartbeats, judges %s', (_, file, getTimeout, expected) => {
  const definition = defineDetector({ create: () => ({ heartbeat: (at, seq) => at + getTimeout(seq) }) });
  expect(hasSettledForFit(definition, { file, params: {} }, 1000, 100)).toBe(expected);
});
