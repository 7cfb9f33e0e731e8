/**
 * Separates the login from an address such as `postgres://me:password@db1,db2/shop`. `URL` cannot do that: it rejects
 * host lists, and people paste passwords without percent-encoding them.
 */
import { unescape as percentDecode } from 'node:querystring';
import { FlatlineError } from '../util/errors.ts';

export interface Login {
  /** Percent-decoded. Empty in `redis://:password@host`. */
  readonly user: string;
  /** Percent-decoded; a `%` that starts no escape stands for itself. Undefined in `postgres://me@host`. */
  readonly password: string | undefined;
}

export interface Address {
  /** In lower case, without `://`. */
  readonly scheme: string;
  readonly login: Login | undefined;
  /** Each with its port, if it has one. */
  readonly hosts: readonly string[];
  /** Path, query and fragment, as written. */
  readonly rest: string;
  readonly withoutLogin: string;
}

const SCHEME = /^([a-z][\w+.-]*):\/\//i;
/** A name or an IPv6 address in brackets, then an optional port. `{n}` is replaced for each write. */
const HOST = /^(?:[\p{L}\p{N}_.~%{}-]+|\[[\w:.%]+\])(?::(\d{0,5}))?$/u;
const MAX_PORT = 65_535;
const ESCAPES = 'In a password, write @ as %40, / as %2F, ? as %3F and # as %23';

/**
 * A password may contain any character, as long as the address has only one reading. If it has several, the reading
 * of RFC 3986 wins: `http://shop:8080/users/a@b` has no login.
 * @param where the flag or variable, for errors. Errors never repeat the address.
 */
export function parseAddress(written: string, where: string): Address {
  // a variable from a file with CRLF line endings has a trailing \r
  const text = written.trim();
  const [prefix, scheme] = SCHEME.exec(text) ?? [];
  if (prefix === undefined || scheme === undefined)
    throw new FlatlineError('invalid-value', 'the address has no scheme', {
      where,
      fix: 'write it as scheme://host:port',
    });
  const body = text.slice(prefix.length);
  const authorityEnd = findAuthorityEnd(body);
  const standard = readAddress(scheme.toLowerCase(), body, body.slice(0, authorityEnd).lastIndexOf('@'));
  if (standard) return standard;
  // otherwise the password contains /, ? or #, and the login ends at a later @
  const hasPassword = body.slice(0, authorityEnd).includes(':');
  const readings = [...body.matchAll(/@/g)]
    .filter(({ index }) => hasPassword && index > authorityEnd)
    .flatMap(({ index }) => readAddress(scheme.toLowerCase(), body, index) ?? []);
  if (readings.length === 1) return readings[0]!;
  if (readings.length > 1)
    throw new FlatlineError(
      'invalid-value',
      'the address has several @ signs, so the end of the password is ambiguous',
      {
        where,
        fix: ESCAPES,
      },
    );
  throw new FlatlineError('invalid-value', 'the address has no valid host and port', {
    where,
    fix: `write it as ${prefix}host:port or ${prefix}user:password@host:port, with a port up to ${MAX_PORT}`,
  });
}

function findAuthorityEnd(text: string): number {
  const end = text.search(/[/?#]/);
  return end < 0 ? text.length : end;
}

/**
 * @param loginEnd the index of the `@` after the login, or -1 for a reading without a login
 * @returns undefined if what follows the login is not valid
 */
function readAddress(scheme: string, body: string, loginEnd: number): Address | undefined {
  const afterLogin = body.slice(loginEnd + 1);
  const hostsEnd = findAuthorityEnd(afterLogin);
  const hosts = afterLogin.slice(0, hostsEnd).split(',');
  const rest = afterLogin.slice(hostsEnd);
  // libpq takes a missing host from PGHOST or ?host=, as in postgres:///shop
  const mayOmitHost = scheme.startsWith('postgres') && hostsEnd === 0;
  if (!(mayOmitHost || hosts.every(isHost)) || !mayFollowHosts(scheme, rest)) return undefined;
  return {
    scheme,
    login: loginEnd < 0 ? undefined : readLogin(body.slice(0, loginEnd)),
    hosts,
    rest,
    withoutLogin: `${scheme}://${afterLogin}`,
  };
}

function isHost(text: string): boolean {
  const match = HOST.exec(text);
  return match !== null && Number(match[1] ?? 0) <= MAX_PORT;
}

/** Whether an `@` in what follows the hosts can be meant as that, and not as the end of a password. */
function mayFollowHosts(scheme: string, rest: string): boolean {
  if (!rest.includes('@') || /^https?$/.test(scheme)) return true;
  // only a database number follows a Redis server
  if (/^(?:redis|valkey)s?$/.test(scheme)) return false;
  // the name of a database or master, or a parameter such as `?user=me@server`
  return /^(?:\/|\?\w+=)/.test(rest);
}

function readLogin(text: string): Login {
  const colon = text.indexOf(':');
  if (colon < 0) return { user: decodeLoginPart(text), password: undefined };
  return { user: decodeLoginPart(text.slice(0, colon)), password: decodeLoginPart(text.slice(colon + 1)) };
}

/** Decodes the escapes that form UTF-8, and leaves everything else as it is: `50%off`, `100%`, `%ff`. */
export function decodeLoginPart(text: string): string {
  return text.replace(/(?:%[\da-f]{2})+/gi, (escapes) => {
    const decoded = percentDecode(escapes);
    return decoded.includes('\ufffd') ? escapes : decoded;
  });
}

/** The value of the `Authorization` header, in UTF-8 (RFC 7617). */
export function basicAuthorization({ user, password = '' }: Login): string {
  return `Basic ${Buffer.from(`${user}:${password}`).toString('base64')}`;
}
