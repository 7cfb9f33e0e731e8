import { expect, test } from 'vitest';
import { budgetSchema, formatBudgetExact, listBudgets } from './budgets.ts';

test('the strictest of several budgets is the run’s, whatever their order', () => {
  const budget = budgetSchema.parse('1/day | 10/h|1/h');
  expect(listBudgets(budget).map(({ perHour }) => perHour)).toEqual([1 / 24, 1, 10]);
  expect(formatBudgetExact(budget)).toBe('10/h|1/h|1/day');
  expect(budgetSchema.parse('1/h')).toEqual({ perHour: 1, unit: 'hour', scope: 'link' });
});

test.each([
  ['1/h|', 'expected a rate above 0'],
  ['1/h|0/day', 'not "1/h|0/day"'],
  ['1/h|24/day', 'each budget only once'],
  ['1/h|1/day per cluster', 'after every budget'],
  ['1/h|2/h|3/h|4/h|5/h', 'at most 4'],
])('rejects %s', (text, problem) => {
  expect(budgetSchema.safeParse(text).error.issues[0].message).toContain(problem);
});
