import type { Ms } from '../../base/model.ts';

export interface RunningWriter {
  /** Time from one write to the next, if nobody says otherwise. */
  readonly pace: Ms;
  /** How many writes may hang. */
  readonly atOnce: number;
  /** Resolves when the number is stored. */
  write(number: number, stop: AbortSignal): Promise<void>;
  /** All numbers that are stored. */
  read?(stop: AbortSignal): Promise<readonly number[]>;
}

/** Each write has a number, which later tells whether it is still there. */
export function numbered(text: string, number: number): string {
  return text.replaceAll('{n}', String(number));
}
