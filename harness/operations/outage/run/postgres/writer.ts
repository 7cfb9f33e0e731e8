import { randomInt } from 'node:crypto';
import type { Ms } from '../../../../base/model/cluster.ts';
import type { ParsedAddress } from '../../../../base/secrets/address.ts';
import { createStickyWriter, rotateList } from '../../../../run/programs/system-writes.ts';
import type { OutageWriter } from '../writer.ts';
import { findPostgresSession } from './search.ts';
import { type PostgresHost, type PostgresSettings, readPostgresSettings } from './settings.ts';
import { insertWriteNumber, selectWriteNumbers } from './table.ts';

/** How long a read-back waits for each host, unless the address sets `connect_timeout`. */
const READ_CONNECT_TIMEOUT_MS: Ms = 10_000;

/**
 * Creates a writer that inserts into its own PostgreSQL table, through a new connection for each write.
 * @param warn receives a line for each parameter that is ignored
 */
export function createPostgresWriter(address: ParsedAddress, warn: (message: string) => void): OutageWriter {
  const settings = readPostgresSettings(address, process.env, warn);
  const withStickyOrder = createStickyWriter(async (turn) => ({ hosts: orderHosts(settings, turn) }));
  return {
    // Writes are spaced out, because each write logs in, which costs client and server a few milliseconds.
    pace: 100,
    atOnce: 20,
    write: (number, stop) =>
      withStickyOrder(async (order) => {
        const { host, session } = await findPostgresSession(settings, order.hosts, stop);
        // The next write starts with the host that answered, as if the connection had stayed open.
        order.hosts = rotateList(order.hosts, order.hosts.indexOf(host));
        await insertWriteNumber(session.sql, number).finally(session.close);
      }),
    async identify(stop) {
      const { session } = await findPostgresSession(settings, settings.hosts, stop);
      const [row] = await session.sql`SELECT version()`.finally(session.close);
      // The text starts with the name and the version, and continues with the platform.
      return /^\S+ [\d.]+/.exec(String(row?.['version']))?.[0];
    },
    async read(stop) {
      const { session } = await findPostgresSession(adaptForReading(settings), settings.hosts, stop);
      return selectWriteNumbers(session.sql).finally(session.close);
    },
  };
}

/** A read-back avoids standbys, because a write that has not reached one yet would count as lost. */
function adaptForReading(settings: PostgresSettings): PostgresSettings {
  const { hosts, wantedSession, connectTimeout = READ_CONNECT_TIMEOUT_MS } = settings;
  const mayReachStandby = hosts.length > 1 && wantedSession !== 'read-write';
  return { ...settings, connectTimeout, wantedSession: mayReachStandby ? 'primary' : wantedSession };
}

/**
 * Returns the order in which a new client tries the hosts. Each search for the primary starts at another
 * host, because an unresponsive host would delay every write that tries it first. In any other search, the
 * order decides which server gets the write, so it stays as written.
 */
function orderHosts(settings: PostgresSettings, turn: number): readonly PostgresHost[] {
  const { hosts, shufflesHosts, wantedSession } = settings;
  if (shufflesHosts) {
    const remaining = [...hosts];
    return hosts.flatMap(() => remaining.splice(randomInt(remaining.length), 1));
  }
  return wantedSession === 'primary' || wantedSession === 'read-write' ? rotateList(hosts, turn) : hosts;
}
