/** The notices about a settings file that every command prints before its result. */

/** What was read from a settings file. */
interface SettingsSummary {
  /** The names of the settings that the file sets. */
  readonly set: readonly string[];
  /** The names of the settings whose values were given outside the file, as with `--system`. */
  readonly given?: readonly string[] | undefined;
  readonly notes: readonly string[];
}

/**
 * The message that no setting was read from the file. It is printed in front of a result's headline, so it is
 * short and omits the file's path.
 */
const USING_DEFAULTS = 'No settings read: using the defaults.';

/**
 * Returns the notice that defaults are used. Returns undefined if there is no settings file, or if a value
 * was read from it.
 */
export function formatUsingDefaultsNotice(file: SettingsSummary | undefined): string | undefined {
  if (!file || file.set.length > 0) return undefined;
  const { given = [] } = file;
  return given.length === 0 ? USING_DEFAULTS : `Using the defaults except for ${given.join(', ')}.`;
}

/**
 * Returns the messages to print about a settings file: first that defaults are used, if they are, and then
 * the warnings.
 */
export function listSettingsFileNotices(file: SettingsSummary | undefined): string[] {
  const notice = formatUsingDefaultsNotice(file);
  return [...(notice === undefined ? [] : [notice]), ...(file?.notes ?? [])];
}

export function prependNoticeToHeadline(notice: string | undefined, headline: string): string {
  return notice === undefined ? headline : `${notice} ${headline}`;
}
