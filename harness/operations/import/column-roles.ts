/** Parses the value of `--columns`, with which the user says what the columns of a table or the fields of a log hold. */
import { FlatlineError } from '../../base/util/errors.ts';
import { didYouMean } from '../../base/util/suggest.ts';

const SINGLE_ROLES = ['time', 'sent', 'arrived', 'seq', 'incarnation'] as const;
/** Several columns of these roles are allowed. Those of `peer` or `observer` make one name together. */
const REPEATABLE_ROLES = ['peer', 'observer', 'status', 'latency', '-'] as const;
const COLUMN_ROLES: readonly string[] = [...SINGLE_ROLES, ...REPEATABLE_ROLES];

export type ColumnRole = (typeof SINGLE_ROLES | typeof REPEATABLE_ROLES)[number];

export type GivenColumnRoles =
  /** A role for every column, as in `time,peer,-`. */
  | { readonly kind: 'all'; readonly roles: readonly ColumnRole[] }
  /** The roles of some columns, by their names or numbers, as in `region=peer`. The others are inferred. */
  | { readonly kind: 'some'; readonly roles: ReadonlyMap<string, ColumnRole> };

export const COLUMNS_FLAG = 'flag --columns';

export function parseColumnRoles(entries: readonly string[] = []): GivenColumnRoles {
  const pairs = entries.map((entry) => {
    const at = entry.lastIndexOf('=');
    return [entry.slice(0, Math.max(0, at)).trim(), parseRole(entry.slice(at + 1).trim())] as const;
  });
  const roles = pairs.map(([, role]) => role);
  const duplicate = SINGLE_ROLES.find((role) => roles.indexOf(role) !== roles.lastIndexOf(role));
  if (duplicate)
    throw new FlatlineError('invalid-value', `duplicate column "${duplicate}"`, { where: COLUMNS_FLAG });
  if (pairs.every(([name]) => name !== '')) return { kind: 'some', roles: new Map(pairs) };
  if (pairs.every(([name]) => name === '')) return { kind: 'all', roles };
  throw new FlatlineError('invalid-value', 'some roles name their column, and others do not', {
    where: COLUMNS_FLAG,
    fix: 'list a role for every column, as in "time,peer,-", or name each, as in "region=peer,note=-"',
  });
}

function parseRole(role: string): ColumnRole {
  if (COLUMN_ROLES.includes(role)) return role as ColumnRole;
  throw new FlatlineError('unknown-name', `unknown column "${role}"${didYouMean(role, COLUMN_ROLES)}`, {
    where: COLUMNS_FLAG,
    fix: `use ${COLUMN_ROLES.join(', ')}`,
  });
}

/** Writes the flag with which the user adds roles to those that they have already given by name. */
export function formatColumnsFlag(
  given: GivenColumnRoles,
  added: Iterable<readonly [string, ColumnRole]>,
): string {
  const roles = new Map([...(given.kind === 'some' ? given.roles : []), ...added]);
  return `--columns "${Array.from(roles, (pair) => pair.join('=')).join(',')}"`;
}
