/** Parses and formats the false-positive budget, of which a fit takes several. */
import * as z from 'zod';
import { formatRateExact, positiveRateSchema, RATE_EXAMPLES, type Rate } from './rate.ts';
import { expectedValueMessage } from './unit-schemas.ts';

/** The strictest budget, which decides the length of a run and its best configuration. */
export interface Budget extends Rate {
  /** The other budgets of a fit, from the strictest to the loosest. */
  readonly looser?: readonly Rate[];
}

/** Each budget adds a row for each detector, and a column to the table. A judgement call. */
const MAX_BUDGETS = 4;

const EXPECTED_RATE = `a rate above 0, such as ${RATE_EXAMPLES}`;

/** Parses a budget such as `1/day`, or several as in `1/h|1/day`. Returns what was expected if it is invalid. */
export function parseBudget(text: string): Budget | { readonly expected: string } {
  const rates = text.split('|').map((part) => positiveRateSchema.safeParse(part).data);
  if (!rates.every((rate) => rate !== undefined)) return { expected: EXPECTED_RATE };
  if (rates.length > MAX_BUDGETS) return { expected: `at most ${MAX_BUDGETS} budgets` };
  if (rates.some(({ scope }) => scope !== rates[0]!.scope))
    return { expected: '`per cluster` after every budget or after none' };
  if (new Set(rates.map(({ perHour }) => perHour)).size < rates.length)
    return { expected: 'each budget only once' };
  const [strictest, ...looser] = rates.sort((a, b) => a.perHour - b.perHour) as [Rate, ...Rate[]];
  return looser.length > 0 ? { ...strictest, looser } : strictest;
}

/** A zod schema for `parseBudget`. */
export const budgetSchema: z.ZodType<Budget, string> = z
  .string({ error: expectedValueMessage(`expected ${EXPECTED_RATE}`) })
  .transform((text, context) => {
    const budget = parseBudget(text);
    if (!('expected' in budget)) return budget;
    context.addIssue({ code: 'custom', message: `expected ${budget.expected}, not "${text}"` });
    return z.NEVER;
  });

/** Lists the rates of a budget, from the strictest to the loosest. */
export function listBudgets({ looser = [], ...strictest }: Budget): Rate[] {
  return [strictest, ...looser];
}

/** Formats a budget so that `budgetSchema` reads it back. */
export function formatBudgetExact(budget: Budget): string {
  return listBudgets(budget).toReversed().map(formatRateExact).join('|');
}
