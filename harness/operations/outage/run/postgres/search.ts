/** Tries the hosts of an address in turn until one offers the kind of session that the address asks for. */
import { getErrorMessage } from '../../../../base/util/errors.ts';
import { formatDuration } from '../../../../base/util/format-time.ts';
import { RejectedLoginError } from '../writer.ts';
import { formatPostgresHost, openPostgresSession, type PostgresSession } from './session.ts';
import type { PostgresHost, PostgresSessionKind, PostgresSettings } from './settings.ts';

/** The SQLSTATE for a wrong password. */
const INVALID_PASSWORD = '28P01';

type ExactSessionKind = Exclude<PostgresSessionKind, 'prefer-standby'>;

interface ServerRole {
  readonly isStandby: boolean;
  readonly isReadOnly: boolean;
}

/**
 * Returns a session with the first suitable host. The caller must close it.
 * @throws an error that gives the reason for each host: a `RejectedLoginError` if all reject the password
 */
export async function findPostgresSession(
  settings: PostgresSettings,
  hosts: readonly PostgresHost[],
  stop: AbortSignal,
): Promise<{ host: PostgresHost; session: PostgresSession }> {
  const { wantedSession } = settings;
  const passes: ExactSessionKind[] =
    wantedSession === 'prefer-standby' ? ['standby', 'any'] : [wantedSession];
  const failures = new Map<PostgresHost, unknown>();
  for (const kind of passes) {
    for (const host of hosts) {
      try {
        return { host, session: await openSessionOfKind(settings, host, kind, stop) };
      } catch (error) {
        stop.throwIfAborted();
        failures.set(host, error);
      }
    }
  }
  // The hosts are listed as in the address, so that equal failures are counted under one message.
  const reasons = settings.hosts.map(
    (host) => `${formatPostgresHost(host)}: ${describeFailure(failures.get(host))}`,
  );
  const error = new AggregateError(failures.values(), reasons.join('; '));
  throw error.errors.every(isWrongPassword) ? new RejectedLoginError(error.message, error) : error;
}

/** A host's failure can hold two attempts, with and without TLS, of which only one got to the password. */
function isWrongPassword(error: unknown): boolean {
  if (error instanceof AggregateError) return error.errors.some(isWrongPassword);
  return (error as NodeJS.ErrnoException).code === INVALID_PASSWORD;
}

async function openSessionOfKind(
  settings: PostgresSettings,
  host: PostgresHost,
  kind: ExactSessionKind,
  stop: AbortSignal,
): Promise<PostgresSession> {
  const { connectTimeout } = settings;
  const timeout = new AbortController();
  const timer =
    connectTimeout &&
    setTimeout(
      () => timeout.abort(new Error(`no login within ${formatDuration(connectTimeout)}`)),
      connectTimeout,
    );
  let session: PostgresSession | undefined;
  try {
    session = await openPostgresSession(settings, host, AbortSignal.any([stop, timeout.signal]));
    const mismatch = await findMismatch(session, kind);
    if (mismatch !== undefined) throw new Error(mismatch);
    return session;
  } catch (error) {
    session?.close();
    throw timeout.signal.reason ?? error;
  } finally {
    clearTimeout(timer);
  }
}

/** Returns why a session is not of the wanted kind, or undefined if it is. */
async function findMismatch(session: PostgresSession, kind: ExactSessionKind): Promise<string | undefined> {
  if (kind === 'any') return undefined;
  const { isStandby, isReadOnly } = await readServerRole(session);
  if (kind === 'primary' && isStandby) return 'the server is a standby';
  if (kind === 'standby' && !isStandby) return 'the server is not a standby';
  if (kind === 'read-write' && isReadOnly) return 'the session is read-only';
  if (kind === 'read-only' && !isReadOnly) return 'the session is not read-only';
  return undefined;
}

/** PostgreSQL 14 and later report their role at login. Older servers have to be asked. */
async function readServerRole({ sql, reported }: PostgresSession): Promise<ServerRole> {
  const { in_hot_standby: standby, default_transaction_read_only: readOnly } = reported;
  if (standby !== undefined && readOnly !== undefined)
    return { isStandby: standby === 'on', isReadOnly: standby === 'on' || readOnly === 'on' };
  const [role] = await sql<ServerRole[]>`
    SELECT pg_catalog.pg_is_in_recovery() AS "isStandby",
      pg_catalog.current_setting('transaction_read_only') = 'on' AS "isReadOnly"`;
  return role!;
}

function describeFailure(error: unknown): string {
  if (error instanceof AggregateError) return [...new Set(error.errors.map(describeFailure))].join(', ');
  // The library's own text for this error is "write CONNECTION_CLOSED".
  const isClosed = (error as NodeJS.ErrnoException).code === 'CONNECTION_CLOSED';
  return isClosed ? 'the server closed the connection' : getErrorMessage(error);
}
