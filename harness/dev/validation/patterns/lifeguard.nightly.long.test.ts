import { expect, test } from 'vitest';
import { runLifeguardExperiment } from './lifeguard.ts';

test('the parts of Lifeguard rank as in its paper, and together leave few false positives', async () => {
  const [swim, probe, suspicion, buddy, all] = await runLifeguardExperiment({ seed: 7, share: 0.1 });
  const shareOf = (one = swim!): number => one.falsePositives / swim!.falsePositives;
  expect(swim!.falsePositives).toBeGreaterThan(1000);
  expect(shareOf(buddy)).toBeGreaterThan(shareOf(probe));
  expect(shareOf(probe)).toBeGreaterThan(5 * shareOf(suspicion));
  expect(shareOf(suspicion)).toBeLessThan(0.05);
  expect(shareOf(all)).toBeLessThan(0.03);
});
