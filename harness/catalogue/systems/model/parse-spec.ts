/** A system as people write it after `--system`: `akka`, or with values, as in `akka:acceptable-heartbeat-pause=5s,threshold=10`. */
import { parseAssignments } from '../../../base/util/assignments.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { formatDurationExact } from '../../../base/util/format-time.ts';
import { readValue } from '../settings/check.ts';
import { type System, settingNamed, type Values } from './define.ts';
import { loadSystem } from './load.ts';

/** A setting that is given more than once, also under a former name, has its last value and is listed in `repeated`. */
export async function systemAsWritten(
  written: string,
  folder: string,
  where = 'flag --system',
): Promise<{ name: string; system: System; values: Values; repeated: string[] }> {
  const [, own = '', given] = /^((?:[A-Za-z]:[\\/])?[^=]*?)(?::([^:=]+=.*))?$/.exec(written) ?? [];
  const { name, system } = await loadSystem(own, folder);
  const values = parseAssignments(given ?? []).map(({ name: own, value = '' }) => {
    const key = settingNamed(system, own);
    if (key === undefined)
      throw new FlatlineError('unknown-name', `${own} is not a setting of ${system.title}`, {
        where,
        fix: `use ${Object.keys(system.settings).join(', ')}`,
      });
    // a settings file may leave out the unit, but here nobody knows which one it means
    if (system.settings[key]!.unit === 'duration' && /^[\d.]+$/.test(value))
      throw new FlatlineError('invalid-value', `${key}=${value} has no unit`, {
        where,
        fix: `write ${key}=${value}s or ${key}=${value}ms`,
      });
    return [key, readValue(system, key, value, { code: 'invalid-value', where })] as const;
  });
  const keys = values.map(([key]) => key);
  const repeated = [...new Set(keys.filter((key, i) => keys.indexOf(key) < i))];
  return { name, system, values: Object.fromEntries(values), repeated };
}

/** As `systemAsWritten` reads it, without defaults. */
export function writeSystem(name: string, { settings }: System, values: Values): string {
  const given = Object.entries(values).filter(([key, value]) => value !== settings[key]?.default);
  const written = given.map(
    ([key, value]) => `${key}=${settings[key]!.unit === 'number' ? value : formatDurationExact(value)}`,
  );
  return [name, ...(written.length > 0 ? [written.join(',')] : [])].join(':');
}
