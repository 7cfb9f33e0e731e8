/**
 * Parses the address of the Redis or Valkey server that holds the job queue. The password is never printed.
 */
import { parseUrlWithCredentials } from '../secrets/address.ts';
import { FlatlineError } from '../util/errors.ts';

export interface QueueAddress {
  readonly host: string;
  readonly port: number;
  readonly db: number;
  readonly username: string | undefined;
  readonly password: string | undefined;
  readonly tls: boolean;
  /** The address to show in messages, without the user name and password. */
  readonly shown: string;
}

const DEFAULT_PORT = 6379;
const ADDRESS_FIX = 'write it as redis://host:6379, or rediss://host:6379 for TLS';

/**
 * Parses a `redis://` or `rediss://` URL.
 * @param env may supply `FLATLINE_REDIS_USERNAME` and `FLATLINE_REDIS_PASSWORD`, which keep credentials off
 * the command line
 * @param where the origin of the URL for error messages, such as `flag --workers`
 */
export function parseQueueAddress(
  text: string,
  env: Readonly<Record<string, string | undefined>>,
  where: string,
): QueueAddress {
  const address = /^\s*rediss?:\/\//i.test(text) ? parseUrlWithCredentials(text, where) : undefined;
  const url = address && URL.parse(address.withoutLogin);
  if (!url || address.hosts.length > 1)
    // The message does not quote the URL, which may contain a password.
    throw new FlatlineError('invalid-value', 'this is not the address of a Redis or Valkey server', {
      where,
      fix: ADDRESS_FIX,
    });
  const db = /^\/?(\d{0,4})$/.exec(url.pathname + url.search + url.hash)?.[1];
  if (db === undefined)
    throw new FlatlineError('invalid-value', 'only a database number may follow the port', {
      where,
      fix: ADDRESS_FIX,
    });
  const port = Number(url.port || DEFAULT_PORT);
  const tls = url.protocol === 'rediss:';
  return {
    // The brackets around an IPv6 address are URL syntax, and not part of the host.
    host: url.hostname.replace(/^\[|\]$/g, ''),
    port,
    db: Number(db || 0),
    username: address.login?.user || env['FLATLINE_REDIS_USERNAME'] || undefined,
    password: address.login?.password || env['FLATLINE_REDIS_PASSWORD'] || undefined,
    tls,
    shown: `${url.protocol}//${url.hostname}:${port}${db ? `/${db}` : ''}`,
  };
}
