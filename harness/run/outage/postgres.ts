import postgres from 'postgres';
import type { Ms } from '../../base/model.ts';
import type { Address } from '../../base/secrets/address.ts';
import { inTurn, staying } from '../cluster/system-writes.ts';
import type { RunningWriter } from './writer.ts';

const MISSING_TABLE = '42P01';
const READ_LIMIT: Ms = 10_000;

/**
 * Inserts into a table of its own. Of several hosts, it tries one after another until it finds the primary, as libpq does.
 */
export function postgresWriter(address: Address, patience: Ms): RunningWriter {
  const { scheme, login, hosts, rest, withoutLogin } = address;
  const ask = async <T>(to: string, limit: Ms, question: (sql: postgres.Sql) => Promise<T>): Promise<T> => {
    const sql = postgres(to, {
      max: 1,
      connect_timeout: limit / 1000,
      prepare: false,
      fetch_types: false,
      ...(login?.user && { user: login.user }),
      ...(login?.password && { password: login.password }),
      // with `read-write`, this library takes a standby too
      ...(hosts.length > 1 && { target_session_attrs: 'primary' as const }),
      onnotice: () => undefined,
    });
    try {
      return await question(sql);
    } finally {
      close(sql);
    }
  };
  // a silent host would hold up all writes that begin with it
  const stay = staying(async (turn) => `${scheme}://${inTurn(hosts, turn).join(',')}${rest}`);
  return {
    // a login costs both sides some milliseconds
    pace: 100,
    atOnce: 20,
    write: (number, stop) => stay((to) => ask(to, patience, (sql) => insert(sql, number, stop))),
    read: () =>
      ask(withoutLogin, READ_LIMIT, async (sql) =>
        (await sql`SELECT n FROM flatline`).map(({ n }) => Number(n)),
      ),
  };
}

async function insert(sql: postgres.Sql, number: number, stop: AbortSignal): Promise<void> {
  stop.addEventListener('abort', () => close(sql), { once: true });
  const once = () => sql`INSERT INTO flatline VALUES (${number})`;
  await once().catch(async (error: postgres.PostgresError) => {
    if (error.code !== MISSING_TABLE) throw error;
    await sql`CREATE TABLE IF NOT EXISTS flatline (n bigint PRIMARY KEY)`;
    await once();
  });
}

function close(sql: postgres.Sql): void {
  void sql.end({ timeout: 0 }).catch(() => undefined);
}
