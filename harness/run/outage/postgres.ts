import postgres from 'postgres';
import type { Ms } from '../../base/model.ts';
import type { ParsedAddress } from '../../base/secrets/address.ts';
import { createStickyWriter, rotateList } from '../cluster/system-writes.ts';
import type { OutageWriter } from './writer.ts';

const MISSING_TABLE = '42P01';
const READ_TIMEOUT_MS: Ms = 10_000;

/**
 * Creates a writer that inserts into its own PostgreSQL table. Given several hosts, the writer tries them in
 * turn until it finds the primary, as libpq does.
 */
export function createPostgresWriter(address: ParsedAddress, patience: Ms): OutageWriter {
  const { scheme, login, hosts, rest, withoutLogin } = address;
  const withConnection = async <T>(
    to: string,
    limit: Ms,
    query: (sql: postgres.Sql) => Promise<T>,
  ): Promise<T> => {
    const sql = postgres(to, {
      max: 1,
      connect_timeout: limit / 1000,
      prepare: false,
      fetch_types: false,
      ...(login?.user && { user: login.user }),
      ...(login?.password && { password: login.password }),
      // With `read-write`, the postgres library would also accept a standby.
      ...(hosts.length > 1 && { target_session_attrs: 'primary' as const }),
      onnotice: () => undefined,
    });
    try {
      return await query(sql);
    } finally {
      close(sql);
    }
  };
  // Each search for the primary starts at another host, because an unresponsive host would delay every write
  // that tries it first.
  const stay = createStickyWriter(async (turn) => `${scheme}://${rotateList(hosts, turn).join(',')}${rest}`);
  return {
    // Writes are spaced out, because each write logs in, which costs client and server a few milliseconds.
    pace: 100,
    atOnce: 20,
    write: (number, stop) => stay((to) => withConnection(to, patience, (sql) => insert(sql, number, stop))),
    read: () =>
      withConnection(withoutLogin, READ_TIMEOUT_MS, async (sql) =>
        (await sql`SELECT n FROM flatline`).map(({ n }) => Number(n)),
      ),
  };
}

async function insert(sql: postgres.Sql, number: number, stop: AbortSignal): Promise<void> {
  stop.addEventListener('abort', () => close(sql), { once: true });
  const insertRow = () => sql`INSERT INTO flatline VALUES (${number})`;
  await insertRow().catch(async (error: postgres.PostgresError) => {
    if (error.code !== MISSING_TABLE) throw error;
    await sql`CREATE TABLE IF NOT EXISTS flatline (n bigint PRIMARY KEY)`;
    await insertRow();
  });
}

function close(sql: postgres.Sql): void {
  void sql.end({ timeout: 0 }).catch(() => undefined);
}
