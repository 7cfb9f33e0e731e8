/** Turns a `postgres://` address into validated settings: which servers to try, and how to log in. */
import { isIP } from 'node:net';
import { join } from 'node:path';
import type { Ms } from '../../../../base/model/cluster.ts';
import { isWindows } from '../../../../base/platform/operating-system.ts';
import { homeFolder } from '../../../../base/platform/user-folders.ts';
import type { ParsedAddress } from '../../../../base/secrets/address.ts';
import { LibpqParameters } from './parameters.ts';
import { type PostgresTls, readPostgresTls } from './tls.ts';

const SESSION_KINDS = ['any', 'read-write', 'read-only', 'primary', 'standby', 'prefer-standby'] as const;
const AUTH_METHODS = ['password', 'md5', 'gss', 'sspi', 'scram-sha-256', 'oauth', 'none'];
const DEFAULT_PORT = '5432';
const MAX_PORT = 65_535;
/** The default of the `postgres` library. libpq leaves it to the system, which Node.js cannot do. */
const DEFAULT_KEEPALIVE_IDLE_SECONDS = 60;

/** A value of `target_session_attrs`. */
export type PostgresSessionKind = (typeof SESSION_KINDS)[number];

export interface PostgresHost {
  /** The name for TLS and the password file, or the directory of a Unix socket. */
  readonly name: string;
  /** The IP address from `hostaddr`, which replaces the name lookup. */
  readonly ip: string | undefined;
  readonly port: number;
}

export interface PostgresSettings {
  readonly hosts: readonly PostgresHost[];
  readonly wantedSession: PostgresSessionKind;
  readonly shufflesHosts: boolean;
  /** The time limit for logging in to one host. */
  readonly connectTimeout: Ms | undefined;
  /** 0 if TCP keepalives are off. */
  readonly keepaliveIdleSeconds: number;
  readonly tls: PostgresTls;
  readonly user: string | undefined;
  readonly password: string | undefined;
  readonly passfile: string | undefined;
  readonly database: string | undefined;
  readonly channelBinding: 'disable' | 'prefer' | 'require';
  readonly requireAuth: string | undefined;
  /** What the startup message sends besides the user and the database. */
  readonly startup: Readonly<Record<string, string>>;
}

export function readPostgresSettings(
  address: ParsedAddress,
  env: NodeJS.ProcessEnv,
  warn: (message: string) => void,
): PostgresSettings {
  const parameters = new LibpqParameters(address, env, warn);
  const hosts = readHosts(parameters);
  const timeoutSeconds = parameters.getInteger('connect_timeout') ?? 0;
  const idleSeconds = parameters.getInteger('keepalives_idle') ?? 0;
  const keepaliveIdleSeconds = idleSeconds > 0 ? idleSeconds : DEFAULT_KEEPALIVE_IDLE_SECONDS;
  // libpq defaults to `any`, with which a standby that is listed first would refuse every write.
  const defaultSession = hosts.length > 1 ? 'primary' : 'any';
  return {
    hosts,
    wantedSession: parameters.getChoice('target_session_attrs', SESSION_KINDS) ?? defaultSession,
    shufflesHosts: parameters.getChoice('load_balance_hosts', ['disable', 'random']) === 'random',
    connectTimeout: timeoutSeconds > 0 ? timeoutSeconds * 1000 : undefined,
    keepaliveIdleSeconds: parameters.getInteger('keepalives') === 0 ? 0 : keepaliveIdleSeconds,
    tls: readPostgresTls(parameters, findLibpqFolder(env)),
    user: parameters.get('user'),
    password: parameters.get('password'),
    passfile: parameters.get('passfile'),
    database: parameters.get('dbname'),
    channelBinding: parameters.getChoice('channel_binding', ['disable', 'prefer', 'require']) ?? 'prefer',
    requireAuth: readRequireAuth(parameters),
    startup: readStartup(parameters),
  };
}

function findLibpqFolder(env: NodeJS.ProcessEnv): string {
  if (isWindows() && env['APPDATA']) return join(env['APPDATA'], 'postgresql');
  return join(env['HOME'] || homeFolder(), '.postgresql');
}

function readHosts(parameters: LibpqParameters): PostgresHost[] {
  const ips = parameters.get('hostaddr')?.split(',');
  const names = parameters.get('host')?.split(',') ?? ips ?? [''];
  const ports = parameters.get('port')?.split(',') ?? [''];
  if (ips && (ips.length !== names.length || ips.some((ip) => ip !== '' && !isIP(ip))))
    throw parameters.invalidError(
      'hostaddr',
      'does not match the hosts',
      'give one IP address for each host',
    );
  if (ports.length > 1 && ports.length !== names.length)
    throw parameters.invalidError('port', 'does not match the hosts', 'give one port, or one for each host');
  return names.map((name, i) => {
    const written = ports[ports.length > 1 ? i : 0] || DEFAULT_PORT;
    const port = Number(written);
    if (!Number.isInteger(port) || port < 1 || port > MAX_PORT)
      throw parameters.invalidError('port', `cannot be "${written}"`, `use a number from 1 to ${MAX_PORT}`);
    const ip = ips?.[i] || undefined;
    return { name: name || ip || 'localhost', ip, port };
  });
}

function readRequireAuth(parameters: LibpqParameters): string | undefined {
  const value = parameters.get('require_auth');
  if (value === undefined) return undefined;
  const prefix = value.startsWith('!') ? '!' : '';
  const entries = value.split(',');
  if (!entries.every((entry) => AUTH_METHODS.some((method) => entry === prefix + method)))
    throw parameters.invalidError(
      'require_auth',
      'is not a list of login methods',
      `list some of ${AUTH_METHODS.join(', ')}, either all with a leading ! or none`,
    );
  // The `postgres` library has no OAuth login, and rejects the name.
  const others = entries.filter((entry) => entry !== `${prefix}oauth`);
  if (others.length === 0 && prefix === '')
    throw parameters.invalidError('require_auth', 'allows only OAuth', 'allow a login with a password');
  return others.join(',') || undefined;
}

function readStartup(parameters: LibpqParameters): Record<string, string> {
  const startup: Record<string, string> = {
    ...parameters.serverSettings,
    application_name:
      parameters.get('application_name') ?? parameters.get('fallback_application_name') ?? 'flatline',
  };
  const options = parameters.get('options');
  const encoding = parameters.get('client_encoding');
  if (options !== undefined) startup['options'] = options;
  if (encoding !== undefined && encoding !== 'auto') startup['client_encoding'] = encoding;
  return startup;
}
