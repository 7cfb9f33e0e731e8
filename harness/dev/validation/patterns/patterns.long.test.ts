import { expect, test } from 'vitest';
import { protocolExperiments } from './experiments.ts';
import { runLifeguardExperiment } from './lifeguard.ts';
import { agreesWithExpectedValue } from './measure.ts';

test.each(protocolExperiments)('agrees with published numbers: $title', async ({ run }) => {
  const rows = await run({ seed: 7, share: 0.25 });
  expect(rows.filter((row) => !agreesWithExpectedValue(row))).toEqual([]);
});

test('the parts of Lifeguard rank as in its paper, and together leave few false positives', async () => {
  const [swim, probe, suspicion, buddy, all] = await runLifeguardExperiment({ seed: 7, share: 0.1 });
  const shareOf = (one = swim!): number => one.falsePositives / swim!.falsePositives;
  expect(swim!.falsePositives).toBeGreaterThan(1000);
  expect(shareOf(buddy)).toBeGreaterThan(shareOf(probe));
  expect(shareOf(probe)).toBeGreaterThan(5 * shareOf(suspicion));
  expect(shareOf(suspicion)).toBeLessThan(0.05);
  expect(shareOf(all)).toBeLessThan(0.03);
});
