/**
 * The syntax of the known failures that name a cause. `CAUSE=SCENARIO/CHECK` accepts it in one check, and `+` adds
 * further checks. A cause alone accepts it everywhere.
 */

const CAUSE = /^(?:client|server|cluster):[a-z-]+(?::[\w@./+-]+){0,2}$/;
const PLACE = /^[\w@.-]+\/[\w@.-]+$/;

interface CauseEntry {
  readonly cause: string;
  /** Each is `scenario/check`. Empty if the entry applies everywhere. */
  readonly places: readonly string[];
}

export function parseCauseEntry(entry: string): CauseEntry {
  const end = entry.indexOf('=');
  return end < 0
    ? { cause: entry, places: [] }
    : { cause: entry.slice(0, end), places: entry.slice(end + 1).split('+') };
}

export function formatCauseEntry({ cause, places }: CauseEntry): string {
  return places.length === 0 ? cause : `${cause}=${places.join('+')}`;
}

export function isCauseEntry(entry: string): boolean {
  const { cause, places } = parseCauseEntry(entry);
  return CAUSE.test(cause) && places.every((place) => PLACE.test(place));
}

export function formatEntryPlace(scenarioName: string, check: string): string {
  return [scenarioName, check].map((name) => name.replace(/[^\w@.-]/g, '_')).join('/');
}

export function appliesInScenario(entry: string, scenarioName: string): boolean {
  const { places } = parseCauseEntry(entry);
  return places.length === 0 || places.some((place) => place.startsWith(formatEntryPlace(scenarioName, '')));
}

/** Returns one entry for each check, which is how runs match and store them. */
export function splitCauseEntry(entry: string): string[] {
  const { cause, places } = parseCauseEntry(entry);
  return places.length === 0 ? [entry] : places.map((place) => formatCauseEntry({ cause, places: [place] }));
}

/** Joins the entries that differ only in their checks, and drops duplicates. */
export function joinCauseEntries(entries: readonly string[]): string[] {
  const parsed = [...new Set(entries)].map(parseCauseEntry);
  const groups = Map.groupBy(parsed, ({ cause, places }) => `${cause} ${places.length > 0}`);
  return Array.from(groups.values(), (group) =>
    formatCauseEntry({ cause: group[0]!.cause, places: group.flatMap(({ places }) => places) }),
  );
}

export function toShellWord(text: string): string {
  return text.replace(/[^\w@./+-]/g, '_');
}
