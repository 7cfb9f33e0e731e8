/** What is to be added. */
import type { FormatName } from '../../model/define.ts';

/** A setting with its new value. */
export interface WantedSetting {
  readonly name: string;
  /** In ms, or a plain number. */
  readonly value: number;
}

/** The same for a file without similar settings. */
export interface First {
  /** Where the system looks for it. */
  readonly paths: readonly (readonly string[])[];
  readonly value: string;
  /** The language of the system's own file. */
  readonly format: FormatName;
  /** The master of Redis Sentinel that was chosen. */
  readonly master?: string | undefined;
}
