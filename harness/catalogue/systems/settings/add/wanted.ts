/** Types that describe a setting to be added to a file. */
import type { SettingsFormatName } from '../../model/define.ts';

/** A setting with its new value. */
export interface SettingToAdd {
  readonly name: string;
  /** The new value: milliseconds for a time, or else a plain number. */
  readonly value: number;
}

/** A setting to add by its path, for a file that has no similar setting to copy. */
export interface SettingToAddByPath {
  /** The key paths at which the system looks for the setting. */
  readonly paths: readonly (readonly string[])[];
  readonly value: string;
  /** The format of the system's native settings file. */
  readonly format: SettingsFormatName;
  /** The Redis Sentinel master that the user selected, if any. */
  readonly master?: string | undefined;
}
