import { contractOf, run } from 'flatline';
import { expect, test } from 'vitest';
import detector from './detector.ts';

// The detector contract: rules that every detector must follow.
for (const { sentence, check } of contractOf(detector, { interval: 1000 })) test(sentence, check);

test('detects 90% of crashes within 6 s, with no false positives', async () => {
  const result = await run({ scenario: 'crash', detectors: [detector], interval: '1s', simulate: '1h' });
  const { detectionTime, falsePositives } = result.candidate(detector);
  expect(detectionTime.p90).toBeLessThan(6000);
  expect(falsePositives).toBe(0);
  // The simulation takes a few seconds, or longer on a busy machine.
}, 60_000);
