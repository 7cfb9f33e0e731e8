/**
 * Determines which defaults apply when several programs share settings but have different defaults, as
 * Kubernetes controllers do.
 */
import { getValuesWhenUnset, type SettingValues, type System } from '../model/define.ts';
import type { LocatedSettings } from './find.ts';
import { formatSettingValue } from './value.ts';

interface Defaults {
  readonly values: SettingValues;
  /** Tells the user where the defaults come from. Absent if that is obvious. */
  readonly note?: string;
}

/**
 * Returns the defaults of the program that the file starts, or else the system's defaults.
 * @param given Values from `--system`, which override the file's values.
 */
export function selectProgramDefaults(
  system: System,
  found: LocatedSettings,
  given: SettingValues,
): Defaults {
  const systemDefaults = { values: getValuesWhenUnset(system) };
  // Only variants with the same settings are considered. A variant with other settings models a different
  // failure detector, not different defaults.
  const editions = Object.values(system.variants ?? {}).filter(
    ({ programs, settings }) =>
      programs !== undefined && Object.keys(system.settings).every((name) => name in settings),
  );
  const missing = Object.keys(system.settings).filter(
    (name) => !found.places.has(name) && given[name] === undefined,
  );
  if (editions.length === 0 || missing.length === 0) return systemDefaults;
  const started = listStartedPrograms(found);
  const isStarted = (variant: System): boolean => hasStartedProgram(variant, started);
  const formatMissing = (values: SettingValues): string =>
    missing.map((name) => `${name} ${formatSettingValue(system.settings[name]!, values[name]!)}`).join(', ');
  const edition = editions.find(isStarted);
  if (edition) {
    const values = getValuesWhenUnset(edition);
    return {
      values,
      note: `Not set in the file, so using the defaults of ${edition.title}: ${formatMissing(values)}.`,
    };
  }
  if (isStarted(system) || (found.places.size === 0 && started.length === 0)) return systemDefaults;
  const note = `Not set in the file, so using the defaults of ${system.programs![0]}: ${formatMissing(systemDefaults.values)}. If your program has different defaults, pass them with --system.`;
  return { ...systemDefaults, note };
}

function hasStartedProgram({ programs = [] }: System, started: readonly string[]): boolean {
  return programs.some((program) => started.some((text) => text.includes(program)));
}

/**
 * Returns whether the file starts a program that is known to accept the system's flags. Other programs may
 * refuse to start with an unknown flag.
 */
export function isProgramKnownToAcceptFlags(system: System, text: string, found: LocatedSettings): boolean {
  if (system.programs === undefined) return false;
  const started = listStartedPrograms(found);
  const variants = [system, ...Object.values(system.variants ?? {})];
  return variants.some((variant) => hasStartedProgram(variant, started.length > 0 ? started : [text]));
}

/**
 * Returns the names and images of the containers that have the settings, or of all containers if none has
 * any.
 */
function listStartedPrograms({ places, text }: LocatedSettings): string[] {
  const settingEntries = [...places.values()].flat().map(({ entry }) => entry);
  const owners = (settingEntries.length > 0 ? settingEntries : text.entries).map(({ owner }) => owner);
  const ownerIds = new Set(owners.map((owner) => JSON.stringify(owner)));
  const images = text.entries.filter(
    ({ path, owner }) => path.at(-1) === 'image' && ownerIds.has(JSON.stringify(owner)),
  );
  return [...new Set([...owners.flat().map(({ name }) => name), ...images.map(({ value }) => value)])];
}
