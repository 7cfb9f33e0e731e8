/**
 * Opens a session with one PostgreSQL server through the `postgres` library. The library gets no address to
 * parse and no hosts to choose from, because it does both differently from libpq.
 */
import { connect, isIPv6, type Socket } from 'node:net';
import postgres from 'postgres';
import { sharedLookup } from '../../../../base/util/shared-lookup.ts';
import type { PostgresHost, PostgresSettings } from './settings.ts';
import type { PostgresEncryption } from './tls.ts';

/** The SQLSTATE with which `pg_hba.conf` rejects a connection, for example because of its encryption. */
const INVALID_AUTHORIZATION = '28000';
const TLS_NOT_OFFERED = 'SSL_NOT_SUPPORTED';

export interface PostgresSession {
  readonly sql: postgres.ReservedSql;
  /** The settings that the server reported at login. */
  readonly reported: Readonly<Record<string, unknown>>;
  close(): void;
}

/** Returns `db:5432`, `[::1]:5432` or the path of a Unix socket. */
export function formatPostgresHost({ name, port }: PostgresHost): string {
  if (name.startsWith('/')) return `${name}/.s.PGSQL.${port}`;
  return isIPv6(name) ? `[${name}]:${port}` : `${name}:${port}`;
}

/**
 * Logs in to a host. With `sslmode` `prefer` or `allow`, a second attempt uses the other kind of encryption.
 * @param stop ends the login or the session
 * @throws an `AggregateError` with the reason for each attempt
 */
export async function openPostgresSession(
  settings: PostgresSettings,
  host: PostgresHost,
  stop: AbortSignal,
): Promise<PostgresSession> {
  const errors: unknown[] = [];
  for (const encryption of isUnixSocket(host) ? [false as const] : settings.tls.attempts) {
    stop.throwIfAborted();
    try {
      return await logIn(settings, host, encryption, stop);
    } catch (error) {
      errors.push(error);
      if (!mayDependOnEncryption(error)) break;
    }
  }
  // That a server has no TLS only matters if no other attempt was made.
  const relevant = errors.filter((error) => errors.length === 1 || getCode(error) !== TLS_NOT_OFFERED);
  throw new AggregateError(relevant);
}

function isUnixSocket({ name, ip }: PostgresHost): boolean {
  return ip === undefined && name.startsWith('/');
}

function getCode(error: unknown): string | undefined {
  return (error as NodeJS.ErrnoException).code;
}

function mayDependOnEncryption(error: unknown): boolean {
  if (error instanceof postgres.PostgresError) return error.code === INVALID_AUTHORIZATION;
  return /SSL|TLS|CERT|CRL|UNABLE_TO_/.test(getCode(error) ?? '');
}

async function logIn(
  settings: PostgresSettings,
  host: PostgresHost,
  encryption: PostgresEncryption,
  stop: AbortSignal,
): Promise<PostgresSession> {
  let socket: Socket | undefined;
  const pool = createPool(settings, host, encryption, () => {
    socket = isUnixSocket(host)
      ? connect({ path: formatPostgresHost(host) })
      : connect({ host: host.ip ?? host.name, port: host.port, lookup: sharedLookup, noDelay: true });
    return waitUntilConnected(socket);
  });
  const close = (): void => {
    stop.removeEventListener('abort', close);
    if (socket?.connecting) socket.destroy();
    void pool.end({ timeout: 0 }).catch(() => undefined);
  };
  stop.addEventListener('abort', close);
  try {
    const sql = await pool.reserve();
    // The library destroys a reserved connection without saying goodbye, which the server logs as an error.
    const releaseAndClose = (): void => {
      sql.release();
      close();
    };
    return { sql, reported: pool.parameters, close: releaseAndClose };
  } catch (error) {
    close();
    throw error;
  }
}

function waitUntilConnected(socket: Socket): Promise<Socket> {
  return new Promise((resolve, reject) => {
    socket.on('error', reject);
    socket.once('connect', () => resolve(socket));
  });
}

function createPool(
  settings: PostgresSettings,
  host: PostgresHost,
  encryption: PostgresEncryption,
  openSocket: () => Promise<Socket>,
): postgres.Sql {
  const pool = postgres({
    host: [host.name],
    port: host.port,
    user: settings.user,
    password: settings.password,
    database: settings.database,
    ssl: encryption,
    sslnegotiation: settings.tls.negotiation,
    channel_binding: settings.channelBinding,
    keep_alive: settings.keepaliveIdleSeconds,
    connection: settings.startup,
    max: 1,
    prepare: false,
    fetch_types: false,
    onnotice: () => undefined,
    connect_timeout: 0,
    socket: (options) => {
      // The library retries a closed connection or "too many clients" until its timeout has expired, which
      // hides the cause and the other hosts. It has read the 0 above by now, so this starts no timer.
      options.connect_timeout = -1;
      // The type of the library does not allow for the overloads of `Socket.end`.
      return openSocket() as Promise<postgres.SocketLike>;
    },
    // These placeholders keep the library from reading the `PG*` variables, some of whose values it rejects.
    target_session_attrs: 'primary',
    require_auth: 'none',
  });
  Object.assign(pool.options, { target_session_attrs: undefined, require_auth: settings.requireAuth });
  if (settings.passfile !== undefined) Object.assign(pool.options, { passfile: settings.passfile });
  return pool;
}
