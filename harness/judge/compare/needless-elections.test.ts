import { expect, test } from 'vitest';
import { buildComparisonSide, DEFAULT_TEST_COMPARE_OPTIONS } from '../../dev/testing/comparisons.ts';
import { compareSides } from './compare.ts';
import type { ComparisonSide } from './result.ts';

function buildSide(count: number | undefined): ComparisonSide {
  const side = buildComparisonSide({ raft: {} }, { cluster: 'real' });
  const scenario = side.scenarios[0]!;
  const metrics = count === undefined ? {} : { needless_elections: { value: count } };
  return { ...side, scenarios: [{ ...scenario, rows: [{ ...scenario.rows[0]!, metrics }] }] };
}

test.for([
  [0, 20, ['worse']],
  [20, 0, ['better']],
  [1, 2, ['inconclusive']],
  [0, 0, []],
  [undefined, 20, []],
] as const)('from %s to %s needless elections', ([a, b, verdicts]) => {
  const { scenarios } = compareSides(buildSide(a), buildSide(b), DEFAULT_TEST_COMPARE_OPTIONS);
  const comparisons = scenarios[0]!.rows[0]!.comparisons.filter(
    ({ metric }) => metric === 'needless_elections',
  );
  expect(comparisons.map(({ verdict }) => verdict)).toEqual(verdicts);
});
