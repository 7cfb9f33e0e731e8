/** Finds the setting to change a failed configuration to. */
import type { ScenarioResult } from '../../harness/base/result.ts';

/** Returns the argument of `-d` for a setting of the same detector that passes all checks, if the run knows one. */
export function findPassingSetting(label: string, { fit, checks }: ScenarioResult): string | undefined {
  const fitted = fit?.settings.find(({ defaultsLabel }) => defaultsLabel === label);
  const passes = checks.every(({ row, verdict }) => row !== fitted?.label || verdict === 'pass');
  return passes ? fitted?.argument : undefined;
}
