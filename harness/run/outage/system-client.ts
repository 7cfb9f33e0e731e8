/**
 * Adapts the clients of the systems that flatline can start to clusters that already run, by adding custom
 * ports, passwords and TLS.
 */
import type { Ms } from '../../base/model.ts';
import type { ParsedAddress } from '../../base/secrets/address.ts';
import { FlatlineError, getErrorMessage } from '../../base/util/errors.ts';
import { loadSystem } from '../../catalogue/systems/model/load.ts';
import { createSentinelClient } from '../../catalogue/systems/run/redis-sentinel.ts';
import type { Ask, Endpoint, Member, Say, SystemClient } from '../../catalogue/systems/run/shared/define.ts';
import { createRequesterWithTimeout } from '../cluster/real/ask.ts';
import { createSystemReader, createSystemWriter } from '../cluster/system-writes.ts';
import { WRITE_INTERVAL_MS } from '../cluster/write-loop.ts';
import type { OutageWriter } from './writer.ts';

const READ_TIMEOUT_MS: Ms = 10_000;
/**
 * While the client looks for the node that accepts writes, it skips a node that takes longer than this to
 * respond.
 */
const FIND_TIMEOUT_MS: Ms = 500;
/**
 * The timeout for finding the leader before a read-back. It is longer than for writes, because a read can
 * wait for a busy node.
 */
const READ_FIND_TIMEOUT_MS: Ms = 2000;
const REDIS_PORT = 6379;

/**
 * Creates a writer for a system's address. `redis://host` writes to a single server. Addresses such as
 * `redis-sentinel://a,b,c` first discover where to write, as the system's own clients do.
 */
export async function createSystemAddressWriter(
  { scheme, login, hosts, rest }: ParsedAddress,
  patience: Ms,
): Promise<OutageWriter> {
  const path = /^\/([^?]*)/.exec(rest)?.[1] ?? '';
  const isRedis = /^(?:redis|valkey)/.test(scheme);
  if (login?.password !== undefined && !isRedis)
    throw new FlatlineError('unsupported', `the built-in ${scheme} client does not support passwords`, {
      where: 'flag --write',
      fix: 'write with a command instead, such as --write "etcdctl --user … put key {n}"',
    });
  const client = await loadClient(scheme, hosts, path);
  const members = hosts.map(
    (host, i): Member => ({
      number: i + 1,
      name: host,
      address: host,
      folder: '',
    }),
  );
  const tls = scheme.startsWith('rediss');
  const createAsk = (limit: Ms): Ask => {
    const ask = withPortsAndTls(createRequesterWithTimeout(limit), tls);
    return login?.password === undefined ? ask : withRedisLogin(ask, login.user, login.password);
  };
  const askForWrite = createAsk(patience);
  const askForFind = createAsk(Math.min(patience, FIND_TIMEOUT_MS));
  const askForRead = createAsk(READ_TIMEOUT_MS);
  const readStored = createSystemReader(client, members);
  const write = createSystemWriter(client, members, askForWrite, askForFind);
  return {
    pace: WRITE_INTERVAL_MS,
    atOnce: 200,
    write: (number) =>
      write(number).catch((error: unknown) => {
        const why = getErrorMessage(error);
        throw why.includes('NOAUTH')
          ? new Error(`${why} Put the password in the address: ${scheme}://:$PASSWORD@…`)
          : error;
      }),
    read: () => readStored(askForRead, createAsk(READ_FIND_TIMEOUT_MS)),
  };
}

async function loadClient(scheme: string, hosts: readonly string[], path: string): Promise<SystemClient> {
  if (/^(?:redis|valkey)s?$/.test(scheme)) {
    const [address, port = REDIS_PORT] = hosts[0]!.split(':') as [string, string?];
    const { write, read } = createSentinelClient('');
    return { write, read, find: async () => ({ address, port: Number(port) }) };
  }
  const name = scheme.replace(/^rediss-/, 'redis-');
  if (name === 'redis-sentinel') return createSentinelClient(path || 'mymaster');
  const { run } = (await loadSystem(name, process.cwd())).system;
  if (run?.client) return run.client;
  throw new FlatlineError('unsupported', `flatline has no client for ${scheme}`, {
    where: 'flag --write',
    fix: "write with a command instead, such as --write 'mycli put key {n}'",
  });
}

/**
 * Wraps a function that sends requests, so that it applies TLS and honours a port in a node's address, as in
 * `db1:26380`.
 */
function withPortsAndTls(ask: Ask, tls: boolean): Ask {
  const resolveEndpoint = (to: Endpoint): Endpoint => {
    const [, address = to.address, port = to.port] = /^([^:]+):(\d+)$/.exec(to.address) ?? [];
    return { address, port: Number(port), ...(tls ? { tls: 'trusted' } : to.tls && { tls: to.tls }) };
  };
  return Object.assign((to: Endpoint, ...args: Parameters<Say>) => ask(resolveEndpoint(to), ...args), {
    talk: <T>(to: Endpoint, turns: (say: Say) => Promise<T>) => ask.talk(resolveEndpoint(to), turns),
  });
}

/**
 * Matches the reply to AUTH from a server without a password. Sentinels often need no password even if Redis
 * does.
 */
const NO_PASSWORD_REPLY = /without any password configured|no password is set/;

/** Wraps a function that sends requests, so that each connection to Redis begins with an AUTH command. */
function withRedisLogin(ask: Ask, user: string, password: string): Ask {
  const words = ['AUTH', ...(user === '' ? [] : [user]), password];
  const request = `*${words.length}\r\n${words.map((word) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`).join('')}`;
  const talk = <T>(to: Endpoint, turns: (say: Say) => Promise<T>): Promise<T> =>
    ask.talk(to, async (say) => {
      const answer = new TextDecoder().decode(await say(request, (bytes) => bytes.at(-1) === 10));
      if (!answer.startsWith('+') && !NO_PASSWORD_REPLY.test(answer)) throw new Error(answer.slice(1).trim());
      return turns(say);
    });
  return Object.assign((to: Endpoint, ...args: Parameters<Say>) => talk(to, (say) => say(...args)), { talk });
}
