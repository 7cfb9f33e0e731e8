import { expect, test } from 'vitest';
import { scriptedDetector } from '../testdata/inner-detectors.ts';
import randomDelay from './random-delay.ts';

test('delays deadlines by the given distribution', () => {
  const inner = scriptedDetector(Array.from({ length: 1000 }, () => 5000));
  const detector = randomDelay.wrap(inner, randomDelay.value.parse('1s:2s@90%:12s'), { interval: 100 });
  const delays = Array.from({ length: 1000 }, (_, seq) => detector.heartbeat(0, seq, 0) - 5000);
  expect(Math.min(...delays)).toBeCloseTo(1000, -1);
  expect(Math.max(...delays)).toBeGreaterThan(11_800);
  expect(Math.max(...delays)).toBeLessThan(12_000);
  expect(delays.filter((delay) => delay < 1500).length).toBeCloseTo(450, -1);
  expect(delays.filter((delay) => delay < 2000).length).toBeCloseTo(900, -1);
});

test.each(['1s', '2s:1s', '0s:1s:2s', '0s:1s@60%:2s@50%:3s', '0s:1s@100%:2s', '0s@10%:1s', '0s:soon'])(
  'rejects %s',
  (text) => {
    expect(randomDelay.value.safeParse(text).success).toBe(false);
  },
);
