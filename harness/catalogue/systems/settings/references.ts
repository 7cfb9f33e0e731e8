/**
 * Resolves references that are defined in the same text: `${a.b}` in HOCON, `$(LEASE)` in Kubernetes and
 * `$LEASE` in a shell.
 */
import type { SettingsEntry } from './entry.ts';

/**
 * Matches a `${…}` reference. The length is limited, because otherwise each unclosed `${` would scan the rest
 * of the value.
 */
const REFERENCE = /\$\{(\??)([^}]{0,500})\}/g;

/**
 * Returns the entries with their references resolved. References that the document does not define are left
 * unchanged.
 * @param entries The entries of one document, in file order.
 */
export function resolveReferences(entries: readonly SettingsEntry[], round = 1): SettingsEntry[] {
  if (!entries.some(({ value }) => value.includes('$'))) return [...entries];
  const index = new References(entries);
  const resolvedEntries = entries.flatMap((_, i) => index.resolve(i));
  // A block that a reference has copied can itself refer to another block, so the entries are resolved again.
  return resolvedEntries.length > entries.length && round < 5
    ? resolveReferences(resolvedEntries, round + 1)
    : resolvedEntries;
}

class References {
  readonly #entries: readonly SettingsEntry[];
  readonly #byName = new Map<string, number[]>();
  readonly #byBlock = new Map<string, number[]>();
  readonly #variables = new Map<string, SettingsEntry>();

  constructor(entries: readonly SettingsEntry[]) {
    this.#entries = entries;
    entries.forEach((entry, i) => {
      const name = joinPath(entry.path);
      addToIndex(this.#byName, name, i);
      for (let dot = name.indexOf('.'); dot > 0; dot = name.indexOf('.', dot + 1))
        addToIndex(this.#byBlock, name.slice(0, dot), i);
      this.#variables.set(buildVariableKey(entry, entry.path.at(-1)), entry);
    });
  }

  resolve(index: number): SettingsEntry[] {
    const entry = this.#entries[index]!;
    const { value, path, owner } = entry;
    const [, name] = /^\$\(?\{?([A-Za-z_]\w*)\)?\}?$/.exec(value) ?? [];
    const variable = name === undefined ? undefined : this.#variables.get(buildVariableKey(entry, name));
    if (variable && variable !== entry && !variable.value.includes('$')) {
      const { from, to, key, whole } = variable;
      return [{ ...entry, value: variable.value, from, to, key, whole }];
    }
    if (!value.includes('${')) return [entry];
    const [, optional, block] = /^\$\{(\??)([^}]*)\}$/.exec(value) ?? [];
    const start = block === undefined ? '' : joinPath([block]);
    const below = (this.#byBlock.get(start) ?? []).filter((i) => i !== index);
    if (start !== '' && below.length > 0)
      return below.map((i) => {
        const blockEntry = this.#entries[i]!;
        return {
          ...blockEntry,
          path: [...path, joinPath(blockEntry.path).slice(start.length + 1)],
          owner,
          inherited: true,
        };
      });
    const text = this.#expandValue(index, []);
    return [text === value && optional ? { ...entry, unless: value } : { ...entry, value: text }];
  }

  #expandValue(index: number, users: readonly number[]): string {
    return this.#entries[index]!.value.replaceAll(REFERENCE, (written, optional: string, name: string) => {
      const definitionIndex = this.#findDefinition(joinPath([name]), index);
      if (definitionIndex !== undefined && !users.includes(definitionIndex) && users.length < 20)
        return this.#expandValue(definitionIndex, [...users, index]);
      return optional && users.length > 0 ? '' : written;
    });
  }

  /**
   * Returns the index of a name's last definition. If the entry at `user` refers to itself, returns the last
   * definition before that entry.
   */
  #findDefinition(name: string, user: number): number | undefined {
    const definitions = this.#byName.get(name) ?? [];
    return joinPath(this.#entries[user]!.path) === name
      ? definitions.findLast((i) => i < user)
      : definitions.at(-1);
  }
}

function addToIndex(map: Map<string, number[]>, name: string, index: number): void {
  const list = map.get(name);
  if (list) list.push(index);
  else map.set(name, [index]);
}

function joinPath(path: readonly string[]): string {
  return path.join('.').replaceAll(/["\s]/g, '');
}

/**
 * Returns the key under which a variable is looked up. The key includes the enclosing container or service,
 * because each has its own variables.
 */
function buildVariableKey({ owner }: SettingsEntry, name: string | undefined): string {
  return JSON.stringify([name, ...owner.map((scope) => scope.name)]);
}
