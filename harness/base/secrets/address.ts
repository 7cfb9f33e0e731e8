/**
 * Separates the credentials from an address such as `postgres://me:password@db1,db2/shop`. `URL` cannot do
 * this, because it rejects host lists and users paste passwords without percent-encoding them.
 */
import { unescape as percentDecode } from 'node:querystring';
import { FlatlineError } from '../util/errors.ts';

export interface UrlCredentials {
  /** The percent-decoded user name. Empty in `redis://:password@host`. */
  readonly user: string;
  /**
   * The percent-decoded password. A `%` that is not part of a valid escape is kept. Undefined if the address
   * has no password, as in `postgres://me@host`.
   */
  readonly password: string | undefined;
}

export interface ParsedAddress {
  /** The URL scheme in lower case, without `://`. */
  readonly scheme: string;
  readonly login: UrlCredentials | undefined;
  /** The hosts of the address, each with its port if one was given. */
  readonly hosts: readonly string[];
  /** The path, query and fragment, exactly as written. */
  readonly rest: string;
  readonly withoutLogin: string;
}

const SCHEME = /^([a-z][\w+.-]*):\/\//i;
/**
 * Matches a host name or a bracketed IPv6 address, with an optional port. Braces are allowed because an
 * address for `flatline outage` may contain the placeholder `{n}`.
 */
const HOST = /^(?:[\p{L}\p{N}_.~%{}-]+|\[[\w:.%]+\])(?::(\d{0,5}))?$/u;
const MAX_PORT = 65_535;
const ESCAPE_FIX = 'In a password, write @ as %40, / as %2F, ? as %3F and # as %23';

/**
 * Parses an address whose password may contain unescaped characters, as long as the result is unambiguous. If
 * there are several interpretations, RFC 3986 takes precedence: `http://shop:8080/users/a@b` has no
 * credentials.
 * @param where the flag or variable to name in errors. Errors never include the address.
 */
export function parseUrlWithCredentials(written: string, where: string): ParsedAddress {
  // An address from an environment file with CRLF line endings ends in \r.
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
  // The standard interpretation failed, so the password may contain /, ? or #, and end at a later @.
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
        fix: ESCAPE_FIX,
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
 * Parses an address on the assumption that its credentials end at `loginEnd`.
 * @param loginEnd the index of the `@` after the credentials, or -1 to assume that there are none
 * @returns undefined if the text after the credentials is invalid
 */
function readAddress(scheme: string, body: string, loginEnd: number): ParsedAddress | undefined {
  const afterLogin = body.slice(loginEnd + 1);
  const hostsEnd = findAuthorityEnd(afterLogin);
  const hosts = afterLogin.slice(0, hostsEnd).split(',');
  const rest = afterLogin.slice(hostsEnd);
  // libpq takes a missing host from PGHOST or ?host=, as in postgres:///shop or postgres://:5433/shop.
  const hasOnlyPort = /^:\d+(?:[/?][^@]*)?$/.test(afterLogin);
  const mayOmitHost = scheme.startsWith('postgres') && (hostsEnd === 0 || hasOnlyPort);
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

/**
 * Returns whether `rest`, the text after the hosts, is a plausible path or query for the scheme. Returns
 * false if `rest` contains an `@` that more likely marks the end of a password.
 */
function mayFollowHosts(scheme: string, rest: string): boolean {
  if (!rest.includes('@') || /^https?$/.test(scheme)) return true;
  // In a Redis URL, only a database number can follow the host.
  if (/^(?:redis|valkey)s?$/.test(scheme)) return false;
  // A database name is not followed by a port or a path, as in `postgres://me:p@ss/word@db:5432/shop`.
  if (scheme.startsWith('postgres') && /^\/[^?#]*@[^?#]*(?::\d|\/)/.test(rest)) return false;
  // The @ may be in the name of a database or master, or in a parameter such as `?user=me@server`.
  return /^(?:\/|\?\w+=)/.test(rest);
}

function readLogin(text: string): UrlCredentials {
  const colon = text.indexOf(':');
  if (colon < 0) return { user: percentDecodeCredential(text), password: undefined };
  return {
    user: percentDecodeCredential(text.slice(0, colon)),
    password: percentDecodeCredential(text.slice(colon + 1)),
  };
}

/**
 * Decodes percent escapes that form valid UTF-8, and leaves other text unchanged, such as `50%off`, `100%` or
 * `%ff`.
 */
export function percentDecodeCredential(text: string): string {
  return text.replace(/(?:%[\da-f]{2})+/gi, (escapes) => {
    const decoded = percentDecode(escapes);
    return decoded.includes('\ufffd') ? escapes : decoded;
  });
}

/** Returns the `Authorization` header value for HTTP Basic authentication, encoded as UTF-8 (RFC 7617). */
export function formatBasicAuthHeader({ user, password = '' }: UrlCredentials): string {
  return `Basic ${Buffer.from(`${user}:${password}`).toString('base64')}`;
}
