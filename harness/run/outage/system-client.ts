/** The clients of systems that flatline can start, for clusters that others have started: with ports, passwords and TLS. */
import type { Ms } from '../../base/model.ts';
import type { Address } from '../../base/secrets/address.ts';
import { FlatlineError, messageOf } from '../../base/util/errors.ts';
import { loadSystem } from '../../catalogue/systems/model/load.ts';
import { sentinelClient } from '../../catalogue/systems/run/redis-sentinel.ts';
import type { Ask, Endpoint, Member, Say, SystemClient } from '../../catalogue/systems/run/shared/define.ts';
import { askWithin } from '../cluster/real/ask.ts';
import { readsOf, writesOf } from '../cluster/system-writes.ts';
import { PACE } from '../cluster/write-loop.ts';
import type { RunningWriter } from './writer.ts';

const READ_LIMIT: Ms = 10_000;
/** A member that takes longer is passed over. */
const FIND_LIMIT: Ms = 500;
/** The same before a read, which can wait for a busy member. */
const READ_FIND_LIMIT: Ms = 2000;
const REDIS = 6379;

/** `redis://host` writes to one server. `redis-sentinel://a,b,c` and the like find out where to write, as the clients of the system do. */
export async function systemWriter(
  { scheme, login, hosts, rest }: Address,
  patience: Ms,
): Promise<RunningWriter> {
  const path = /^\/([^?]*)/.exec(rest)?.[1] ?? '';
  const isRedis = /^(?:redis|valkey)/.test(scheme);
  if (login?.password !== undefined && !isRedis)
    throw new FlatlineError('unsupported', `the built-in ${scheme} client does not support passwords`, {
      where: 'flag --write',
      fix: 'write with a command instead, such as --write "etcdctl --user … put key {n}"',
    });
  const client = await clientOf(scheme, hosts, path);
  const members = hosts.map(
    (host, i): Member => ({
      number: i + 1,
      name: host,
      address: host,
      folder: '',
    }),
  );
  const tls = scheme.startsWith('rediss');
  const within = (limit: Ms): Ask => {
    const ask = reaching(askWithin(limit), tls);
    return login?.password === undefined ? ask : loggedIn(ask, login.user, login.password);
  };
  const [ask, quickly, patiently] = [patience, Math.min(patience, FIND_LIMIT), READ_LIMIT].map(within) as [
    Ask,
    Ask,
    Ask,
  ];
  const stored = readsOf(client, members);
  const write = writesOf(client, members, ask, quickly);
  return {
    pace: PACE,
    atOnce: 200,
    write: (number) =>
      write(number).catch((error: unknown) => {
        const why = messageOf(error);
        throw why.includes('NOAUTH')
          ? new Error(`${why} Put the password in the address: ${scheme}://:$PASSWORD@…`)
          : error;
      }),
    read: () => stored(patiently, within(READ_FIND_LIMIT)),
  };
}

async function clientOf(scheme: string, hosts: readonly string[], path: string): Promise<SystemClient> {
  if (/^(?:redis|valkey)s?$/.test(scheme)) {
    const [address, port = REDIS] = hosts[0]!.split(':') as [string, string?];
    const { write, read } = sentinelClient('');
    return { write, read, find: async () => ({ address, port: Number(port) }) };
  }
  const name = scheme.replace(/^rediss-/, 'redis-');
  if (name === 'redis-sentinel') return sentinelClient(path || 'mymaster');
  const { run } = (await loadSystem(name, process.cwd())).system;
  if (run?.client) return run.client;
  throw new FlatlineError('unsupported', `flatline has no client for ${scheme}`, {
    where: 'flag --write',
    fix: "write with a command instead, such as --write 'mycli put key {n}'",
  });
}

/** Members may have ports of their own, as `db1:26380`. */
function reaching(ask: Ask, tls: boolean): Ask {
  const placed = (to: Endpoint): Endpoint => {
    const [, address = to.address, port = to.port] = /^([^:]+):(\d+)$/.exec(to.address) ?? [];
    return { address, port: Number(port), ...(tls ? { tls: 'trusted' } : to.tls && { tls: to.tls }) };
  };
  return Object.assign((to: Endpoint, ...said: Parameters<Say>) => ask(placed(to), ...said), {
    talk: <T>(to: Endpoint, turns: (say: Say) => Promise<T>) => ask.talk(placed(to), turns),
  });
}

/** Sentinels often need no password although Redis does. */
const NEEDLESS = /without any password configured|no password is set/;

/** Each connection to Redis begins with a login. */
function loggedIn(ask: Ask, user: string, password: string): Ask {
  const words = ['AUTH', ...(user === '' ? [] : [user]), password];
  const request = `*${words.length}\r\n${words.map((word) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`).join('')}`;
  const talk = <T>(to: Endpoint, turns: (say: Say) => Promise<T>): Promise<T> =>
    ask.talk(to, async (say) => {
      const answer = new TextDecoder().decode(await say(request, (all) => all.at(-1) === 10));
      if (!answer.startsWith('+') && !NEEDLESS.test(answer)) throw new Error(answer.slice(1).trim());
      return turns(say);
    });
  return Object.assign((to: Endpoint, ...said: Parameters<Say>) => talk(to, (say) => say(...said)), { talk });
}
