import { expect, test } from 'vitest';
import { runFromOptions } from '../../../app/api/run.ts';

test('the longest false positive may come from a silent link, unless the truth allows it', async () => {
  const { json } = await runFromOptions({
    scenario: ['systems-outage', 'partition-drop'],
    detectors: ['fixed:timeout=300ms'],
    simulate: true,
    trials: 1,
  });
  const [counted, allowed] = json.scenarios.map(({ rows }) => rows[0]!.longest);
  expect(counted!.incident.cause).toMatchObject({ what: 'link cut' });
  expect(allowed).toBeUndefined();
});
