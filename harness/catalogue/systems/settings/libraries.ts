/** Programs and client libraries have settings under names of their own, or count in other units. */
import { type Library, type System, type SystemSetting, type Values, withDefaults } from '../model/define.ts';
import { withoutComments } from './comments.ts';

const found = new WeakMap<System, Map<Library, System>>();

export function libraryIn({ libraries = [] }: System, text: string): Library | undefined {
  // a comment that mentions another client does not change the defaults
  return libraries.find(
    ({ used, client }) => used.test(text) && (!client || used.test(withoutComments(text))),
  );
}

/** The system with the names and units that its settings have in this text. */
export function asWrittenIn(system: System, text: string): System {
  const library = libraryIn(system, text);
  if (!library) return system;
  const all = found.get(system) ?? new Map<Library, System>();
  found.set(system, all);
  const own = all.get(library) ?? withNames(system, library);
  all.set(library, own);
  return own;
}

function withNames(system: System, { names = {}, bare }: Library): System {
  const settings = Object.entries(system.settings).map(([name, setting]): [string, SystemSetting] => {
    const added = Object.keys(names).filter((one) => names[one] === name);
    const path = [...(setting.path.length > 0 ? setting.path : [name]), ...added];
    const isTime = setting.unit !== 'number' && bare !== undefined;
    return [name, { ...setting, path, ...(isTime && { unit: 'duration', bare }) }];
  });
  return { ...system, settings: Object.fromEntries(settings) };
}

/**
 * The system with the defaults, limits and causes of the client library that this text uses.
 * @param given values of `--system`: their settings stay, even if the library lacks them
 */
export function asImplementedIn(system: System, text: string, given: Values = {}): System {
  const { client, defaults = {} } = libraryIn(system, text) ?? {};
  if (!client) return system;
  const { lacks = [], problem, ...facts } = client;
  // earlier versions are those of the system's own client
  const { earlier: _, ...own } = withDefaults(system, { title: system.title, ...facts }, defaults);
  const settings = Object.entries(own.settings).filter(([name]) => !lacks.includes(name) || name in given);
  return {
    ...own,
    settings: Object.fromEntries(settings),
    problem: (values) => system.problem?.(values) ?? problem?.(values),
  };
}
