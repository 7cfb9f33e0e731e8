/** Where the queue is. Its password appears in nothing that flatline prints. */
import { parseAddress } from '../secrets/address.ts';
import { FlatlineError } from '../util/errors.ts';

export interface QueueAddress {
  readonly host: string;
  readonly port: number;
  readonly db: number;
  readonly username: string | undefined;
  readonly password: string | undefined;
  readonly tls: boolean;
  /** For people: without user and password. */
  readonly shown: string;
}

const USUAL_PORT = 6379;
const EXAMPLE = 'write it as redis://host:6379, or rediss://host:6379 for TLS';

/**
 * @param env `FLATLINE_REDIS_USERNAME` and `FLATLINE_REDIS_PASSWORD` hold what should not be in a command
 * @param where for errors, such as `flag --workers`
 */
export function queueAddress(
  text: string,
  env: Readonly<Record<string, string | undefined>>,
  where: string,
): QueueAddress {
  const address = /^\s*rediss?:\/\//i.test(text) ? parseAddress(text, where) : undefined;
  const url = address && URL.parse(address.withoutLogin);
  if (!url || address.hosts.length > 1)
    // the text may contain a password
    throw new FlatlineError('invalid-value', 'this is not the address of a Redis or Valkey server', {
      where,
      fix: EXAMPLE,
    });
  const db = /^\/?(\d{0,4})$/.exec(url.pathname + url.search + url.hash)?.[1];
  if (db === undefined)
    throw new FlatlineError('invalid-value', 'only a database number may follow the port', {
      where,
      fix: EXAMPLE,
    });
  const port = Number(url.port || USUAL_PORT);
  const tls = url.protocol === 'rediss:';
  return {
    // brackets of IPv6 belong to the address, not to the host
    host: url.hostname.replace(/^\[|\]$/g, ''),
    port,
    db: Number(db || 0),
    username: address.login?.user || env['FLATLINE_REDIS_USERNAME'] || undefined,
    password: address.login?.password || env['FLATLINE_REDIS_PASSWORD'] || undefined,
    tls,
    shown: `${url.protocol}//${url.hostname}:${port}${db ? `/${db}` : ''}`,
  };
}
