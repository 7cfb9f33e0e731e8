/** Adapts the clients of the systems that flatline can start to clusters that already run, on any port. */
import type { Ms } from '../../../base/model/cluster.ts';
import type { ParsedAddress } from '../../../base/secrets/address.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { splitHostAndPort } from '../../../base/util/host-and-port.ts';
import { didYouMean } from '../../../base/util/suggest.ts';
import { systems } from '../../../catalogue/systems/index.ts';
import { loadSystemOrProblem } from '../../../catalogue/systems/model/load.ts';
import type {
  Ask,
  Endpoint,
  Member,
  Say,
  SystemClient,
} from '../../../catalogue/systems/run/shared/define.ts';
import { createRequesterWithTimeout } from '../../../run/programs/real/ask.ts';
import {
  createSystemReader,
  createSystemWriter,
  readFromAnyMember,
} from '../../../run/programs/system-writes.ts';
import { WRITE_INTERVAL_MS } from '../../../run/programs/write-loop.ts';
import { FIND_TIMEOUT_MS, type OutageWriter, READ_FIND_TIMEOUT_MS, READ_TIMEOUT_MS } from './writer.ts';

/**
 * Creates a writer for an address such as `etcd://a,b,c`. It first discovers where to write, as the system's
 * own clients do.
 */
export async function createSystemAddressWriter(
  { scheme, login, hosts, rest }: ParsedAddress,
  patience: Ms,
  warn?: (line: string) => void,
): Promise<OutageWriter> {
  if (scheme === 'mongodb+srv')
    throw new FlatlineError(
      'unsupported',
      'the built-in mongodb client supports neither SRV records nor TLS',
      {
        where: 'flag --write',
        fix: `list the members, as in mongodb://db1,db2,db3, or write with your driver (--client) or a command, such as --write 'mongosh "$MONGODB_URI" --eval "db.flatline.insertOne({n: {n}})"'`,
      },
    );
  const client = await loadClient(scheme);
  if (login?.password !== undefined)
    throw new FlatlineError('unsupported', `the built-in ${scheme} client does not support passwords`, {
      where: 'flag --write',
      fix: 'write with a command instead, such as --write "etcdctl --user … put key {n}"',
    });
  if (login || !/^\/?$/.test(rest))
    warn?.(`the built-in ${scheme} client uses only the hosts of the address, and ignores the rest`);
  const members = hosts.map(
    (host, i): Member => ({
      number: i + 1,
      name: host,
      address: host,
      folder: '',
    }),
  );
  const createAsk = (limit: Ms): Ask => withPorts(createRequesterWithTimeout(limit));
  const askForFind = createAsk(Math.min(patience, FIND_TIMEOUT_MS));
  const readStored = createSystemReader(client, members);
  return {
    pace: WRITE_INTERVAL_MS,
    atOnce: 200,
    write: createSystemWriter(client, members, createAsk(patience), askForFind),
    read: (stop) =>
      readFromAnyMember(members, () => {
        stop.throwIfAborted();
        return readStored(createAsk(READ_TIMEOUT_MS), createAsk(READ_FIND_TIMEOUT_MS));
      }),
  };
}

async function loadClient(scheme: string): Promise<SystemClient> {
  const loaded = await loadSystemOrProblem(scheme, process.cwd());
  if ('message' in loaded)
    throw loaded.error.code === 'unknown-name'
      ? unknownSchemeError(scheme)
      : FlatlineError.from(loaded.error);
  const { run } = loaded.system;
  if (run?.client) return run.client;
  throw new FlatlineError('unsupported', `flatline has no client for ${scheme}`, {
    where: 'flag --write',
    fix: 'write with a command instead, such as --write "mycli put key {n}"',
  });
}

/** The usual schemes of the writers that do not use the client of a system. */
const WRITER_SCHEMES = [
  'http',
  'https',
  'postgres',
  'redis',
  'rediss',
  'redis-cluster',
  'redis-sentinel',
  'valkey',
];

function unknownSchemeError(scheme: string): FlatlineError {
  // The name of a variant, such as `kafka:broker`, cannot be a scheme.
  const withClient = Object.keys(systems).filter((name) => !name.includes(':') && systems[name]!.run?.client);
  const known = [...new Set([...WRITER_SCHEMES, ...withClient])];
  return new FlatlineError('unknown-name', `unknown scheme "${scheme}"${didYouMean(scheme, known)}`, {
    where: 'flag --write',
    fix: `write with a command, or use one of these schemes: ${known.join(', ')}`,
  });
}

/**
 * Wraps a function that sends requests, so that it honours a port and brackets in a node's address, as in
 * `db1:2380` or `[::1]:2380`.
 */
function withPorts(ask: Ask): Ask {
  const resolveEndpoint = (to: Endpoint): Endpoint => ({ ...to, ...splitHostAndPort(to.address, to.port) });
  return Object.assign((to: Endpoint, ...args: Parameters<Say>) => ask(resolveEndpoint(to), ...args), {
    talk: <T>(to: Endpoint, turns: (say: Say) => Promise<T>) => ask.talk(resolveEndpoint(to), turns),
  });
}
