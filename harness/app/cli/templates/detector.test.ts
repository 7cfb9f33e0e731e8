import { contractOf, run } from 'flatline';
import { expect, test } from 'vitest';
import detector from './detector.ts';

// The detector contract: rules that every detector must follow.
for (const { sentence, check } of contractOf(detector)) test(sentence, check);

test('detects 90% of crashes within 400 ms, with no false positives', async () => {
  const result = await run({ scenario: 'crash', detectors: [detector], simulate: '10m' });
  const { detectionTime, falsePositives } = result.candidate(detector);
  expect(detectionTime.p90).toBeLessThan(400);
  expect(falsePositives).toBe(0);
  // The simulation takes a few seconds, or longer on a busy machine.
}, 60_000);
