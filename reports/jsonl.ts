import * as z from 'zod';
import { decideCheckOutcome } from '../harness/base/result/outcome.ts';
import type { Result } from '../harness/base/result.ts';
import { listReportedChecks, type ReportedCheck, toDisplayedVerdict } from './checks/index.ts';
import { defineReporter } from './define.ts';
import type { DisplayedVerdict } from './model.ts';

/**
 * Prints a result as JSON Lines events for other programs. During a run, the CLI also prints the progress
 * events, which are not part of the result.
 */
export default defineReporter<Result>({
  description: 'a line of JSON on standard output for each trial, scenario and check, as it happens',
  render: ({ result }) => ({
    stdout: buildEvents(result)
      .map((event) => JSON.stringify(event))
      .join('\n'),
  }),
});

const EVENTS_SCHEMA = 'flatline-events/1';

const scenario = z.string().describe('The scenario.');
const trial = {
  scenario,
  trial: z.int().min(1).describe('The number of the trial, starting at 1.'),
  trials: z.int().min(1),
};
const nullableNumber = z.number().nullable();
const again = z.string().describe('The command that reruns the scenario with the same seed.');

function defineEvent<E extends string, S extends z.ZodRawShape>(name: E, description: string, fields: S) {
  return z
    .strictObject({ event: z.literal(name), run: z.string().describe('The run’s id.'), ...fields })
    .describe(description);
}

export const runEventSchema = z.discriminatedUnion('event', [
  defineEvent('run-started', 'The run starts.', {
    schema: z.literal(EVENTS_SCHEMA),
    folder: z.string().describe('The run directory.'),
  }),
  defineEvent('trial-started', 'A live trial starts. Simulated trials have no such event.', trial),
  defineEvent('trial-ended', 'A trial ends.', {
    ...trial,
    how: z.enum(['complete', 'interrupted', 'failed']),
    why: z.string().optional(),
    again,
  }),
  defineEvent('scoring', 'All trials have ended; scoring starts.', {}),
  defineEvent('scenario', 'The outcome of a scenario.', {
    scenario,
    state: z.enum(['complete', 'interrupted', 'failed']),
    invalid: z.array(z.string()).describe('Why the scenario is invalid; empty if it is valid.'),
    again,
  }),
  defineEvent('scenario-skipped', 'A scenario cannot apply to the system under test.', {
    scenario,
    why: z.string(),
  }),
  defineEvent('check', 'The outcome of a check.', {
    scenario,
    row: z.string().describe('The label of the configuration.'),
    condition: z.string().describe('The check as it is written.'),
    verdict: z.enum(['pass', 'fail', 'inconclusive', 'invalid']),
    level: z.enum(['fail', 'warn']),
    outcome: z
      .enum(['passed', 'warned', 'failed', 'invalid'])
      .describe('The outcome under `--inconclusive`.'),
    why: z.string(),
    likely: z.string().optional().describe('The likely cause, if the results point to one.'),
    where: z.string().describe('Where the check is defined.'),
    again,
    unit: z.enum(['ms', '1/h', 'share', 'count', '1/s', 'B/s', 'us', 'B', 'MB', 'h']).optional(),
    limit: z.number().optional(),
    value: nullableNumber.optional(),
    low: nullableNumber.optional(),
    high: nullableNumber.optional(),
  }),
  defineEvent('run-ended', 'The last event of a run.', {
    schema: z.literal(EVENTS_SCHEMA),
    state: z.enum(['complete', 'interrupted', 'failed']),
    failure: z.string().optional(),
    checks: z
      .record(z.enum(['pass', 'warning', 'fail', 'inconclusive', 'invalid']), z.int())
      .describe('Number of checks by verdict. A failed check with `level: warn` counts as a warning.'),
  }),
]);

export type RunEvent = z.output<typeof runEventSchema>;

/** Lists each kind of event with its description and fields, for the reference documentation. */
export function listRunEventKinds(): { name: string; what: string; fields: readonly string[] }[] {
  return runEventSchema.options.map((option) => ({
    name: option.shape.event.value,
    what: option.description ?? '',
    fields: Object.keys(option.shape).filter((field) => field !== 'event'),
  }));
}

function buildEvents(result: Result): RunEvent[] {
  const { id: run, state, failure, scenarios, skipped = [] } = result;
  const checks = listReportedChecks(result);
  const count = (verdict: DisplayedVerdict): number =>
    checks.filter(({ check }) => toDisplayedVerdict(check) === verdict).length;
  return [
    ...scenarios.map(
      ({ title, state: how, invalid: reasons, again: command }): RunEvent => ({
        event: 'scenario',
        run,
        scenario: title,
        state: how,
        invalid: [...reasons],
        again: command,
      }),
    ),
    ...skipped.map(
      ({ title, reason }): RunEvent => ({ event: 'scenario-skipped', run, scenario: title, why: reason }),
    ),
    ...checks.map((reported) => buildCheckEvent(reported, result)),
    {
      event: 'run-ended',
      run,
      schema: EVENTS_SCHEMA,
      state,
      ...(failure !== undefined && { failure }),
      checks: {
        pass: count('pass'),
        warning: count('warning'),
        fail: count('fail'),
        inconclusive: count('inconclusive'),
        invalid: count('invalid'),
      },
    },
  ];
}

function buildCheckEvent(
  { check, scenario: { title, again: command }, run }: ReportedCheck,
  result: Result,
): RunEvent {
  const { condition, verdict, level, row, why, likely, where, measured } = check;
  const { unit, limit, value, low, high } = measured ?? {};
  return {
    event: 'check',
    run,
    scenario: title,
    row,
    condition,
    verdict,
    level,
    outcome: decideCheckOutcome(check, result),
    why,
    ...(likely !== undefined && { likely }),
    where,
    again: command,
    ...(measured && { unit, limit, value, low, high }),
  };
}
