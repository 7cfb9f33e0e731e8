import { expect, test } from 'vitest';
import { protocolExperiments } from './experiments.ts';
import { agreesWithExpectedValue } from './measure.ts';

test.each(protocolExperiments)('agrees with published numbers: $title', async ({ run }) => {
  const rows = await run({ seed: 7, share: 0.25 });
  expect(rows.filter((row) => !agreesWithExpectedValue(row))).toEqual([]);
});
