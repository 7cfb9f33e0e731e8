import { afterAll, expect, test } from 'vitest';
import { keepOverheadMeasurement, skipOverheadMeasurement } from '../../dev/testing/overhead.ts';
import { compareSituationEdit } from '../../dev/testing/situations.ts';

skipOverheadMeasurement();
afterAll(keepOverheadMeasurement);

test('removing the guard against its own pause makes an observer worse, and adding it does not', async () => {
  const broken = await compareSituationEdit('situation-observer', 'variant=plain', 'variant=unguarded');
  expect(broken.exitCode).toBe(1);
  expect(broken.worse).toContain('observer pauses: false positives');
  const fixed = await compareSituationEdit('situation-observer', 'variant=unguarded', 'variant=plain');
  expect([fixed.exitCode, fixed.worse]).toEqual([0, []]);
});
