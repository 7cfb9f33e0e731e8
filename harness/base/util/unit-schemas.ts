/** The zod schemas of durations and percentages. Child processes that only parse a value do not load zod. */
import * as z from 'zod';
import { parseDuration, parsePercent } from './units.ts';

const EXPECTED_DURATION =
  'expected a duration such as "100ms", "2s" or "1m30s" (units: us, ms, s, m, h, d, w)';
const EXPECTED_PERCENT = 'expected a percentage such as "5%" or "0.5%"';

/** Creates a zod error callback that reports what was expected and which value was given. */
export const expectedValueMessage =
  (expected: string) =>
  ({ input }: { readonly input?: unknown }): string =>
    input === undefined ? expected : `${expected}, not ${JSON.stringify(input)}`;

/** A zod schema that parses a duration such as `'250ms'` into milliseconds. */
export const duration: z.ZodType<number, string> = z
  .string({ error: expectedValueMessage(EXPECTED_DURATION) })
  .transform((text, context) => {
    const ms = parseDuration(text);
    if (ms !== undefined) return ms;
    context.addIssue({ code: 'custom', message: `${EXPECTED_DURATION}, not "${text}"` });
    return z.NEVER;
  })
  .meta({ unit: 'ms', examples: ['100ms', '2s', '1m30s'] });

/** A zod schema like `duration` that rejects zero. */
export const positiveDuration: z.ZodType<number, string> = duration
  .refine((ms) => ms > 0, { error: 'must be longer than 0' })
  .meta({ unit: 'ms', examples: ['100ms', '2s', '1m30s'] });

/** A zod schema that parses a percentage such as `'5%'` into a fraction such as 0.05. */
export const percent: z.ZodType<number, string> = z
  .string({ error: expectedValueMessage(EXPECTED_PERCENT) })
  .transform((text, context) => {
    const ratio = parsePercent(text);
    if (ratio !== undefined && ratio <= 1) return ratio;
    context.addIssue({ code: 'custom', message: `${EXPECTED_PERCENT}, at most "100%", not "${text}"` });
    return z.NEVER;
  })
  .meta({ unit: '%', examples: ['5%'] });

/** How much a heartbeat interval varies in either direction. At 100%, an interval could be 0. */
export const intervalJitterSchema: z.ZodType<number, string> = percent
  .refine((fraction) => fraction < 1, { error: 'must be below 100%' })
  .meta({ unit: '%', examples: ['25%'] });

/** The length of a run: a duration, or `auto` for as long as its thresholds and its budget need. */
export const observedTimeSchema = z.union([z.literal('auto'), positiveDuration], {
  error: 'expected a duration such as 10m, or auto',
});
