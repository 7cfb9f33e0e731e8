/** Interprets the addresses of Redis and Valkey that `flatline outage --write` accepts. */
import {
  type ParsedAddress,
  percentDecodeCredential,
  type UrlCredentials,
} from '../../../../base/secrets/address.ts';
import { FlatlineError } from '../../../../base/util/errors.ts';
import { type HostAndPort, splitHostAndPort } from '../../../../base/util/host-and-port.ts';

export interface RedisLogin {
  /** The ACL user, or empty for the default user. */
  readonly user: string;
  readonly password: string;
}

export interface RedisAddress {
  readonly scheme: string;
  /** What the scheme says the hosts are. With `any`, they may be plain servers or a Redis Cluster. */
  readonly topology: 'any' | 'cluster' | 'sentinel';
  readonly nodes: readonly HostAndPort[];
  readonly tls: boolean;
  readonly login: RedisLogin | undefined;
  readonly database: number;
  /** The name by which the Sentinels know the master. */
  readonly masterName: string;
  /** The login for the Sentinels, if the address has a separate one. */
  readonly sentinelLogin: RedisLogin | undefined;
  /** The names of the parameters that have no effect. */
  readonly unusedParameters: readonly string[];
}

const REDIS_SCHEME = /^(?:redis|valkey)(?<tls>s)?(?:[-+](?<topology>cluster|sentinel))?$/;
const SERVER_PORT = 6379;
const SENTINEL_PORT = 26_379;

export function isRedisScheme(scheme: string): boolean {
  return REDIS_SCHEME.test(scheme);
}

export function interpretRedisAddress({ scheme, login, hosts, rest }: ParsedAddress): RedisAddress {
  const groups = REDIS_SCHEME.exec(scheme)?.groups ?? {};
  const topology = (groups['topology'] ?? 'any') as RedisAddress['topology'];
  const isSentinel = topology === 'sentinel';
  const [, path = '', query = ''] = /^\/?([^?]*)\??(.*)$/s.exec(rest) ?? [];
  const segments = path.split('/').filter((segment) => segment !== '');
  const masterName = isSentinel ? segments.shift() : undefined;
  const parameters = parseParameters(query);
  const known = isSentinel ? ['db', 'sentinelUsername', 'sentinelPassword'] : ['db'];
  const database = segments.join('/') || (parameters.get('db') ?? '0');
  if (!/^\d{1,9}$/.test(database))
    throw new FlatlineError('invalid-value', 'the database in a Redis address must be a number', {
      where: 'flag --write',
      fix: `write it as ${scheme}://${isSentinel ? 'host:26379/mymaster' : 'host:6379'}/3, or omit the database`,
    });
  const sentinelPassword = parameters.get('sentinelPassword');
  return {
    scheme,
    topology,
    nodes: hosts.map((host) => splitHostAndPort(host, isSentinel ? SENTINEL_PORT : SERVER_PORT)),
    tls: groups['tls'] !== undefined,
    login: login && interpretLogin(login),
    database: Number(database),
    masterName: percentDecodeCredential(masterName ?? 'mymaster'),
    sentinelLogin:
      sentinelPassword === undefined
        ? undefined
        : { user: parameters.get('sentinelUsername') ?? '', password: sentinelPassword },
    unusedParameters: [...parameters.keys()].filter((name) => !known.includes(name)),
  };
}

/** As for `redis-cli -u`, a login without a colon is a password: `redis://password@host`. */
function interpretLogin({ user, password }: UrlCredentials): RedisLogin | undefined {
  if (password !== undefined) return { user, password };
  return user === '' ? undefined : { user: '', password: user };
}

/** Parses a query. `URLSearchParams` would turn each `+` of a password into a space. */
function parseParameters(query: string): Map<string, string> {
  const pairs = query.matchAll(/([^&=]+)=?([^&]*)/g);
  return new Map(Array.from(pairs, ([, name, value]) => [name!, percentDecodeCredential(value!)]));
}
