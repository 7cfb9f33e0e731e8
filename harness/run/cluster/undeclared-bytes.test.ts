import { expect, test } from 'vitest';
import { UndeclaredBytesEstimator } from './undeclared-bytes.ts';

const cyclic: unknown[] = ['x'.repeat(100)];
cyclic.push(cyclic);

test.each([
  ['no payload', undefined, 0, 0],
  ['a payload that fits in the heartbeat', { term: 3, isLeader: true }, 0, 0],
  ['a payload with a declared size', 'x'.repeat(1000), 10, 0],
  ['a string', 'x'.repeat(1000), 0, 936],
  ['a typed array', new Uint32Array(100), 0, 336],
  ['nested data', { ages: new Array(100).fill(1) }, 0, 740],
  ['a map', new Map([['ab', 'x'.repeat(100)]]), 0, 38],
  ['a cycle', cyclic, 0, 36],
])('estimates the undeclared bytes of %s', (_, payload, bytes, expected) => {
  expect(new UndeclaredBytesEstimator(64).of('heartbeat', payload, bytes)).toBe(expected);
});

test('a batch does not hide the undeclared payloads of its parts', () => {
  const parts = [0, 1000].map((bytes) => ({ kind: 'state', payload: 'x'.repeat(1000), bytes }));
  expect(new UndeclaredBytesEstimator(64).of('batch', parts, 1008)).toBe(936);
});

test('the sample estimates the total if only every tenth payload is large', () => {
  const undeclared = new UndeclaredBytesEstimator(64);
  let total = 0;
  for (let i = 0; i < 100_000; i++) total += undeclared.of('state', i % 10 === 0 ? 'x'.repeat(1064) : i, 0);
  expect(total / 10_000_000).toBeCloseTo(1, 1);
});
