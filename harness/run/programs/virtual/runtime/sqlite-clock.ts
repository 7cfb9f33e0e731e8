/**
 * SQLite reads the clock in native code. Each connection of a program therefore gets its own date functions,
 * which put in the virtual time for "now", and leave the rest to the original functions.
 */
import { isBuiltin } from 'node:module';
import type { DatabaseSync, SQLInputValue, SQLOutputValue, StatementSync } from 'node:sqlite';
import { getCurrentProcess } from './current.ts';
import { internalBinding } from './internals.ts';
import { type NativeMethod, replaceMember } from './sockets/replace-member.ts';

/** The positions of each function's time values. See https://sqlite.org/lang_datefunc.html. */
const TIME_POSITIONS: Readonly<Record<string, readonly number[]>> = {
  date: [0],
  time: [0],
  datetime: [0],
  julianday: [0],
  unixepoch: [0],
  strftime: [1],
  timediff: [0, 1],
};
/** SQLite evaluates these keywords by calling a function of the same name. */
const FUNCTIONS_BY_KEYWORD = { current_date: 'date', current_time: 'time', current_timestamp: 'datetime' };
/** As a time value, `subsec` means now, and also acts as the modifier of that name. */
const SUBSECOND = /^subsec(?:ond)?$/i;
/** A connection gets the functions before the first of these calls, so that a program can still replace them. */
const FIRST_USES = ['exec', 'prepare', 'function', 'createTagStore'];

export function installSqliteClock(): void {
  if (!isBuiltin('node:sqlite')) return;
  const { Database } = internalBinding<{ Database: typeof DatabaseSync }>('sqlite');
  const { function: defineFunction, prepare } = Database.prototype;
  const statements = new Map<string, StatementSync>();
  const preparedConnections = new WeakSet<DatabaseSync>();
  let unchanged: DatabaseSync | undefined;

  function evaluate(name: string, given: SQLInputValue[]): SQLOutputValue {
    const args = replaceNow(given, TIME_POSITIONS[name]!);
    const sql = `SELECT ${name}(${args.map(() => '?').join()}) AS value`;
    unchanged ??= new Database(':memory:');
    const statement = statements.getOrInsertComputed(sql, () => prepare.call(unchanged, sql));
    // SQLite takes any other number of JavaScript for a REAL.
    statement.setReadBigInts(true);
    return statement.get(...args)!['value']!;
  }

  function defineDateFunctions(database: DatabaseSync): void {
    const define = defineFunction.bind(database);
    // Only a deterministic function may stand in an index or a generated column.
    const options = { varargs: true, useBigIntArguments: true, deterministic: true };
    for (const name of Object.keys(TIME_POSITIONS)) define(name, options, (...args) => evaluate(name, args));
    for (const [keyword, name] of Object.entries(FUNCTIONS_BY_KEYWORD))
      define(keyword, () => evaluate(name, []));
    preparedConnections.add(database);
  }

  type Method = NativeMethod<DatabaseSync, unknown[]>;
  for (const name of [...FIRST_USES, 'open'].filter((method) => method in Database.prototype))
    replaceMember<Method>(
      Database.prototype,
      name,
      (original): Method =>
        function (...args) {
          if (name === 'open') preparedConnections.delete(this);
          else if (getCurrentProcess() && !preparedConnections.has(this)) defineDateFunctions(this);
          return original.apply(this, args);
        },
    );
}

function replaceNow(given: readonly SQLInputValue[], positions: readonly number[]): SQLInputValue[] {
  const now = new Date(Math.floor(getCurrentProcess()!.wallTime)).toISOString();
  if (given.length === positions[0]) return [...given, now];
  return given.flatMap((value, position): SQLInputValue[] => {
    if (!positions.includes(position) || typeof value !== 'string') return [value];
    if (SUBSECOND.test(value) && positions.length === 1) return [now, value];
    return [value.toLowerCase() === 'now' ? now : value];
  });
}
