/**
 * Adapts a system to the client library that a file uses. Libraries can have their own setting names, units
 * and defaults.
 */
import {
  deriveSystemWithDefaults,
  type SettingValues,
  type System,
  type SystemClientLibrary,
  type SystemSettingDefinition,
  withClusterSize,
} from '../model/define.ts';
import { blankOutComments } from './comments.ts';

const adaptedSystems = new WeakMap<System, Map<SystemClientLibrary, System>>();

/** Returns the system's client library that the text uses, if any. */
export function detectClientLibrary(
  { libraries = [] }: System,
  text: string,
): SystemClientLibrary | undefined {
  // A client that is only mentioned in a comment must not change the defaults.
  return libraries.find(
    ({ used, client }) => used.test(text) && (!client || used.test(blankOutComments(text))),
  );
}

/** Returns the system with the setting names and units of the library that the text uses. */
export function applyLibraryNamesAndUnits(system: System, text: string): System {
  const library = detectClientLibrary(system, text);
  if (!library) return system;
  const byLibrary = adaptedSystems.getOrInsertComputed(system, () => new Map<SystemClientLibrary, System>());
  const adapted = byLibrary.getOrInsertComputed(library, () => withNames(system, library));
  return adapted;
}

function withNames(system: System, { names = {}, bare, call }: SystemClientLibrary): System {
  const settings = Object.entries(system.settings).map(
    ([name, setting]): [string, SystemSettingDefinition] => {
      const added = Object.keys(names).filter((alias) => names[alias] === name);
      const path = [...(setting.path.length > 0 ? setting.path : [name]), ...added];
      const isTime = setting.unit !== 'number' && bare !== undefined;
      return [name, { ...setting, path, ...(isTime && { unit: 'duration', bare }) }];
    },
  );
  return { ...system, settings: Object.fromEntries(settings), ...(call !== undefined && { call }) };
}

/**
 * Returns the system with the defaults, limits and advice of the client library that the text uses.
 * @param given Values from `--system`. These settings are kept even if the library lacks them.
 */
export function applyLibraryDefaults(system: System, text: string, given: SettingValues = {}): System {
  const { client, defaults = {} } = detectClientLibrary(system, text) ?? {};
  if (!client) return system;
  const { lacks = [], settings: replaced, problem, ...facts } = client;
  // `earlier` describes old versions of the system's official client, so it does not apply to this library.
  const {
    earlier: _,
    conditions,
    ...adapted
  } = deriveSystemWithDefaults(
    { ...system, settings: { ...system.settings, ...replaced } },
    { title: system.title, ...facts },
    defaults,
  );
  const settings = Object.entries(adapted.settings).filter(
    ([name]) => !lacks.includes(name) || name in given,
  );
  return {
    ...adapted,
    ...(client.model ? { model: withClusterSize(adapted).model } : conditions && { conditions }),
    settings: Object.fromEntries(settings),
    problem: (values) => system.problem?.(values) ?? problem?.(values),
  };
}
