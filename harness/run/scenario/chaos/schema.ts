/** The schema of the scenario key `chaos`. */
import * as z from 'zod';
import { positiveDuration } from '../../../base/util/unit-schemas.ts';

/** The faults that a chaos search can draw. */
export const CHAOS_KINDS = [
  'crash',
  'pause',
  'stall',
  'partition',
  'reset',
  'latency',
  'loss',
  'duplicate',
  'reorder',
  'clock-jump',
  'hide',
  'freeze',
  'offline',
  'traffic',
  'bandwidth',
] as const;

export type ChaosKind = (typeof CHAOS_KINDS)[number];

/** The kinds that only a connection system gets, on top of the other faults of a trial. */
export const LOAD_KINDS: readonly ChaosKind[] = ['traffic', 'bandwidth'];

function nonEmptyText(description: string): z.ZodOptional<z.ZodString> {
  return z.string().min(1).optional().describe(description);
}

export const chaosSchema = z
  .strictObject({
    detection: positiveDuration
      .optional()
      .describe('How long a dead peer may be trusted (default: derived from the subject’s settings).'),
    recovery: positiveDuration
      .optional()
      .describe(
        'How long after the last fault a live peer may be suspected (default: derived from the subject’s settings).',
      ),
    kinds: z
      .array(z.enum(CHAOS_KINDS))
      .optional()
      .describe(
        'The faults to draw. `[]` draws none, and applies the rules to the scenario’s own faults (default: all that the subject supports).',
      ),
    aim: z
      .enum(['handshake', 'heartbeat', 'reconnect', 'close', 'call', 'give-up', 'event'])
      .optional()
      .describe(
        'With a connection system: draw nothing, and try a reset, a close and silence at each step of this exchange. `close` calls the client’s own close() at each step instead, `call` each function that the client offers, and `event` fires `online` and `visibilitychange` in a page. `give-up` calls each offered function after a long outage (default: draw faults).',
      ),
    trial: z
      .int()
      .min(1)
      .max(1_000_000)
      .optional()
      .describe(
        'With `kinds: []`: the trial of a search to repeat, with its random numbers. The thresholds and the trial count of a project then do not apply (default: none).',
      ),
    search: nonEmptyText('With `trial`: the name of that search (default: the name of this scenario).'),
    system: nonEmptyText(
      'With `trial`: the system to simulate unless a flag names a subject, as for `--system`. A path is looked up from this file’s directory upwards (default: none).',
    ),
    detector: nonEmptyText('With `trial`: the same for a detector, as for `--detector` (default: none).'),
    pattern: nonEmptyText('With `trial`: the same for a protocol, as for `--pattern` (default: none).'),
  })
  .refine((chaos) => isReplay(chaos) || !(chaos.search ?? chaos.system ?? chaos.detector ?? chaos.pattern), {
    error: '`search`, `system`, `detector` and `pattern` need `kinds: []` and `trial`',
  })
  .refine(({ aim, kinds }) => aim === undefined || kinds === undefined, {
    error: '`aim` cannot be combined with `kinds`',
  })
  .optional()
  .describe('Draw random faults for each trial, and check detection and recovery (default: no search).');

/** Whether a scenario draws its faults and its duration, instead of listing them. */
export function drawsFaults(chaos: { readonly kinds?: readonly string[] | undefined } | undefined): boolean {
  return chaos !== undefined && chaos.kinds?.length !== 0;
}

/** Whether a scenario repeats one trial of a search, as a shrunk file does. */
export function isReplay({
  kinds,
  trial,
}: {
  readonly kinds?: readonly string[] | undefined;
  readonly trial?: number | undefined;
}): boolean {
  return kinds?.length === 0 && trial !== undefined;
}
