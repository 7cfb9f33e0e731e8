/** The schema of the scenario key `chaos`. */
import * as z from 'zod';
import { positiveDuration } from '../../../base/util/units.ts';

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
] as const;

export type ChaosKind = (typeof CHAOS_KINDS)[number];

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
      .enum(['handshake', 'heartbeat', 'reconnect', 'close'])
      .optional()
      .describe(
        'With a connection system in virtual time: draw nothing, and try a reset, a close and silence at each step of this exchange. `close` calls the client’s own close() at each step instead (default: draw faults).',
      ),
    trial: z
      .int()
      .min(1)
      .max(1_000_000)
      .optional()
      .describe('With `kinds: []`: the trial of a search whose random numbers to use (default: 1).'),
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
