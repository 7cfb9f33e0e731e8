/** Finds the exports of a connection system that were probably meant to have a name that flatline knows. */
import { inspect } from 'node:util';
import { findClosestName } from '../../../base/util/suggest.ts';

type Exports = Readonly<Record<string, unknown>>;
type ValueTests = Readonly<Record<string, (value: unknown) => boolean>>;

const isFunction = (value: unknown): boolean => typeof value === 'function';
const isTime = (value: unknown): boolean => typeof value === 'number' || typeof value === 'string';
const isRole = (value: unknown): boolean => isFunction(value) || 'command' in Object(value);
const namesBrowser = (value: unknown): boolean =>
  typeof value === 'string' && (/dom$/i.test(value) || findClosestName(value, ['browser']) !== undefined);

/** The exports of any file, with a test of their values. */
const EXPORTS: ValueTests = {
  settings: (value) => 'interval' in Object(value) || 'timeout' in Object(value),
  server: isRole,
  client: isRole,
  environment: namesBrowser,
  watchers: (value) => [value].flat().some((role) => role === 'client' || role === 'server'),
  clients: Number.isInteger,
  recoveryLimit: isTime,
  attemptLimit: Number.isInteger,
  connectOnDemand: isFunction,
};
/** The exports that mean something only to a built-in peer. */
const PEER_EXPORTS: ValueTests = {
  greeting: () => true,
  answer: isFunction,
  path: (value) => typeof value === 'string' && value.startsWith('/'),
  serverTimeout: isTime,
};
/** Matches a name of several words, such as `clientId`, which means something of its own. */
const COMPOUND_NAME = /[a-z][A-Z_]/;

/** Returns a message for each. */
export function findMisspeltExports(exports: Exports): string[] {
  const hasBothEnds = exports['server'] !== undefined && exports['client'] !== undefined;
  const tests = hasBothEnds ? EXPORTS : { ...EXPORTS, ...PEER_EXPORTS };
  const missing = Object.keys(tests).filter((name) => exports[name] === undefined);
  const messages = Object.entries(exports).flatMap(([name, value]) => {
    if (Object.hasOwn(tests, name)) return [];
    const similar = missing.filter(
      (known) => (COMPOUND_NAME.test(known) || !COMPOUND_NAME.test(name)) && tests[known]!(value),
    );
    const meant = findClosestName(name, similar);
    return meant === undefined ? [] : [`the export "${name}" is ignored; did you mean "${meant}"?`];
  });
  const { environment } = exports;
  if (environment !== 'browser' && namesBrowser(environment))
    messages.push(`environment = ${inspect(environment)} is ignored; did you mean 'browser'?`);
  return messages;
}

/**
 * Throws a `TypeError` if a file that leaves something to flatline has a misspelt export. A file with
 * `settings`, `server` and `client` only gets a warning, because its other exports may be its own business.
 */
export function rejectMisspeltExports(exports: Exports): void {
  if (['settings', 'server', 'client'].every((name) => exports[name] !== undefined)) return;
  const [message] = findMisspeltExports(exports);
  if (message !== undefined) throw new TypeError(message);
}
