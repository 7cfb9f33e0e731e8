/**
 * Reads the connection parameters of a `postgres://` address with the precedence of libpq 18: the query, then
 * the rest of the address, then the `PG*` variables. Every parameter is either honoured or reported.
 */
import { type ParsedAddress, percentDecodeCredential } from '../../../../base/secrets/address.ts';
import { FlatlineError } from '../../../../base/util/errors.ts';
import { findClosestName } from '../../../../base/util/suggest.ts';
import { formatList } from '../../../../base/util/text.ts';

/** The parameters of libpq, each with the environment variable that supplies its default. */
const VARIABLE_BY_PARAMETER = {
  application_name: 'PGAPPNAME',
  channel_binding: 'PGCHANNELBINDING',
  client_encoding: 'PGCLIENTENCODING',
  connect_timeout: 'PGCONNECT_TIMEOUT',
  dbname: 'PGDATABASE',
  fallback_application_name: undefined,
  gssdelegation: 'PGGSSDELEGATION',
  gssencmode: 'PGGSSENCMODE',
  gsslib: 'PGGSSLIB',
  host: 'PGHOST',
  hostaddr: 'PGHOSTADDR',
  keepalives: undefined,
  keepalives_count: undefined,
  keepalives_idle: undefined,
  keepalives_interval: undefined,
  krbsrvname: 'PGKRBSRVNAME',
  load_balance_hosts: 'PGLOADBALANCEHOSTS',
  max_protocol_version: 'PGMAXPROTOCOLVERSION',
  min_protocol_version: 'PGMINPROTOCOLVERSION',
  oauth_client_id: undefined,
  oauth_client_secret: undefined,
  oauth_issuer: undefined,
  oauth_scope: undefined,
  options: 'PGOPTIONS',
  passfile: 'PGPASSFILE',
  password: 'PGPASSWORD',
  port: 'PGPORT',
  replication: undefined,
  require_auth: 'PGREQUIREAUTH',
  requirepeer: 'PGREQUIREPEER',
  scram_client_key: undefined,
  scram_server_key: undefined,
  service: 'PGSERVICE',
  ssl_max_protocol_version: 'PGSSLMAXPROTOCOLVERSION',
  ssl_min_protocol_version: 'PGSSLMINPROTOCOLVERSION',
  sslcert: 'PGSSLCERT',
  sslcertmode: 'PGSSLCERTMODE',
  sslcompression: 'PGSSLCOMPRESSION',
  sslcrl: 'PGSSLCRL',
  sslcrldir: 'PGSSLCRLDIR',
  sslkey: 'PGSSLKEY',
  sslkeylogfile: undefined,
  sslmode: 'PGSSLMODE',
  sslnegotiation: 'PGSSLNEGOTIATION',
  sslpassword: undefined,
  sslrootcert: 'PGSSLROOTCERT',
  sslsni: 'PGSSLSNI',
  target_session_attrs: 'PGTARGETSESSIONATTRS',
  tcp_user_timeout: undefined,
  user: 'PGUSER',
} as const;

export type LibpqParameter = keyof typeof VARIABLE_BY_PARAMETER;

interface UnsupportedParameter {
  readonly name: LibpqParameter;
  readonly reason: string;
  /** Matches the values that ask for what flatline does anyway. */
  readonly except?: RegExp;
  /** Set if ignoring the parameter would skip a security check, or reach another server. */
  readonly isEssential?: true;
}

const NO_SOCKET_OPTION = 'Node.js cannot set this socket option';
const NO_GSSAPI = 'flatline has no GSSAPI';
const NO_OAUTH = 'flatline has no OAuth login';
const NO_SCRAM_KEYS = 'flatline logs in with a password, not with SCRAM keys';

const UNSUPPORTED_PARAMETERS: readonly UnsupportedParameter[] = [
  { name: 'gssdelegation', reason: NO_GSSAPI, except: /^0$/ },
  { name: 'gssencmode', reason: NO_GSSAPI, except: /^(?:disable|prefer)$/, isEssential: true },
  { name: 'gsslib', reason: NO_GSSAPI },
  { name: 'keepalives_count', reason: NO_SOCKET_OPTION },
  { name: 'keepalives_interval', reason: NO_SOCKET_OPTION },
  { name: 'krbsrvname', reason: NO_GSSAPI },
  { name: 'max_protocol_version', reason: 'flatline speaks protocol 3.0', except: /^(?:3\.\d+|latest)$/ },
  {
    name: 'min_protocol_version',
    reason: 'flatline speaks protocol 3.0',
    except: /^3\.0$/,
    isEssential: true,
  },
  { name: 'oauth_client_id', reason: NO_OAUTH },
  { name: 'oauth_client_secret', reason: NO_OAUTH },
  { name: 'oauth_issuer', reason: NO_OAUTH },
  { name: 'oauth_scope', reason: NO_OAUTH },
  { name: 'replication', reason: 'flatline writes in ordinary sessions', except: /^(?:0|off|no|false)$/i },
  { name: 'requirepeer', reason: 'Node.js cannot check who owns a socket', isEssential: true },
  { name: 'scram_client_key', reason: NO_SCRAM_KEYS },
  { name: 'scram_server_key', reason: NO_SCRAM_KEYS },
  { name: 'service', reason: 'flatline reads no service file', isEssential: true },
  {
    name: 'sslcertmode',
    reason: 'flatline cannot check that the server asked for a certificate',
    except: /^(?:disable|allow)$/,
    isEssential: true,
  },
  { name: 'sslcompression', reason: 'Node.js has no TLS compression', except: /^0$/ },
  { name: 'sslcrldir', reason: 'flatline reads revocation lists only from sslcrl', isEssential: true },
  { name: 'sslkeylogfile', reason: 'flatline logs no TLS keys' },
  { name: 'tcp_user_timeout', reason: `${NO_SOCKET_OPTION}; --patience limits each write`, except: /^0$/ },
];

/** Matches the server settings of PostgreSQL 18 that resemble a parameter of libpq, but are not misspelt. */
const LOOKALIKE_SERVER_SETTING = /^(?:tcp_keepalives_(?:count|idle|interval)|wal_compression)$/i;

/** Matches options of the `postgres` library, which an address may have. */
const LIBRARY_OPTION =
  /^(?:max|min|max_lifetime|max_pipeline|(?:idle|queue|query|cancel)_timeout|backoff|keep_alive|prepare|fetch_types|debug)$/;

/** `ssl=true` verifies the server's certificate. In libpq, it verifies nothing. */
const SSL_MODE_BY_BOOLEAN: ReadonlyMap<string, string> = new Map([
  ['true', 'verify-full'],
  ['false', 'disable'],
]);

const WRITE_FLAG = 'flag --write';

export class LibpqParameters {
  /** The server settings that the address gives as parameters. */
  readonly serverSettings: Record<string, string> = {};
  readonly #inAddress = new Map<LibpqParameter, string>();
  readonly #env: NodeJS.ProcessEnv;
  readonly #warn: (message: string) => void;

  constructor(address: ParsedAddress, env: NodeJS.ProcessEnv, warn: (message: string) => void) {
    this.#env = env;
    this.#warn = warn;
    const [path = '', query = ''] = splitAtFirst(address.rest, '?');
    this.#readAuthorityAndPath(address, path);
    for (const assignment of query.split('&').filter(Boolean)) this.#readAssignment(assignment);
    for (const { name, reason, except, isEssential } of UNSUPPORTED_PARAMETERS) {
      const value = this.get(name);
      if (value === undefined || except?.test(value)) continue;
      // A variable may be meant for other programs, so it never stops the measurement.
      if (isEssential && this.isInAddress(name))
        throw new FlatlineError('unsupported', `cannot honour the parameter ${name}: ${reason}`, {
          where: WRITE_FLAG,
          fix: `remove it, or write with psql: --write 'psql "$ADDRESS" -c "insert into t values ({n})"'`,
        });
      this.warnIgnored(name, reason);
    }
  }

  /** Returns the value of a parameter, or undefined if it is missing or empty. */
  get(name: LibpqParameter): string | undefined {
    const variable = VARIABLE_BY_PARAMETER[name];
    return (this.#inAddress.get(name) ?? (variable && this.#env[variable])) || undefined;
  }

  getChoice<const Choice extends string>(
    name: LibpqParameter,
    choices: readonly Choice[],
  ): Choice | undefined {
    const value = this.get(name);
    const choice = choices.find((candidate) => candidate === value);
    if (value === undefined || choice !== undefined) return choice;
    throw this.invalidError(name, `cannot be "${value}"`, `use ${formatList(choices, 'or')}`);
  }

  getInteger(name: LibpqParameter): number | undefined {
    const value = this.get(name);
    if (value === undefined) return undefined;
    if (/^\s*[+-]?\d+\s*$/.test(value)) return Number(value);
    throw this.invalidError(name, `cannot be "${value}"`, 'use a whole number without a unit');
  }

  isInAddress(name: LibpqParameter): boolean {
    return this.#inAddress.has(name);
  }

  warnIgnored(name: LibpqParameter, reason: string): void {
    this.#warn(`ignored ${this.#describe(name)}: ${reason}`);
  }

  /** @param problem completes a sentence whose subject is the parameter or its variable */
  invalidError(name: LibpqParameter, problem: string, fix: string): FlatlineError {
    const where = this.isInAddress(name) ? WRITE_FLAG : 'environment';
    return new FlatlineError('invalid-value', `${this.#describe(name)} ${problem}`, { where, fix });
  }

  #describe(name: LibpqParameter): string {
    return this.isInAddress(name) ? `the parameter ${name}` : `the variable ${VARIABLE_BY_PARAMETER[name]}`;
  }

  #readAuthorityAndPath({ login, hosts }: ParsedAddress, path: string): void {
    const hostsAndPorts = hosts.map((host) => /^\[?(.*?)\]?(?::(\d*))?$/.exec(host)!);
    const names = hostsAndPorts.map(([, name = '']) => percentDecodeCredential(name));
    const ports = hostsAndPorts.map(([, , port = '']) => port);
    const database = percentDecodeCredential(path.replace(/^\//, ''));
    if (names.some(Boolean)) this.#inAddress.set('host', names.join(','));
    if (ports.some(Boolean)) this.#inAddress.set('port', ports.join(','));
    if (login?.user) this.#inAddress.set('user', login.user);
    if (login?.password) this.#inAddress.set('password', login.password);
    if (database) this.#inAddress.set('dbname', database);
  }

  #readAssignment(assignment: string): void {
    const [name = '', value] = splitAtFirst(assignment, '=').map(percentDecodeCredential);
    // The text is not quoted, because it may be the end of a password that contains an &.
    if (value === undefined)
      throw new FlatlineError('invalid-value', 'a parameter of the address has no value', {
        where: WRITE_FLAG,
        fix: 'write each parameter as name=value, and an & in a value as %26',
      });
    // For libpq, a + is not a space. But "-c+name=value" can only come from a form encoder.
    if (name === 'options') this.#inAddress.set(name, value.replace(/\+(?=-[c-])|(?<=(?:^|[ +])-c)\+/g, ' '));
    else if (isLibpqParameter(name)) this.#inAddress.set(name, value);
    else if (name === 'ssl') this.#inAddress.set('sslmode', SSL_MODE_BY_BOOLEAN.get(value) ?? value);
    else if (name === 'requiressl') this.#inAddress.set('sslmode', value === '1' ? 'require' : 'prefer');
    else if (LIBRARY_OPTION.test(name)) this.#warn(`ignored the parameter ${name}: libpq does not have it`);
    else this.#readServerSetting(name, value);
  }

  /** libpq takes server settings only in `options`, but flatline takes them here too. */
  #readServerSetting(name: string, value: string): void {
    rejectMisspeltParameter(name);
    this.serverSettings[name] = value;
    this.#warn(`libpq has no parameter ${name}, so it is sent to the server as a setting`);
  }
}

function isLibpqParameter(name: string): name is LibpqParameter {
  return Object.hasOwn(VARIABLE_BY_PARAMETER, name);
}

function rejectMisspeltParameter(name: string): void {
  const closest = findClosestName(name, Object.keys(VARIABLE_BY_PARAMETER));
  if (!closest || LOOKALIKE_SERVER_SETTING.test(name) || name.includes('.')) return;
  throw new FlatlineError('unknown-name', `"${name}" is not a connection parameter of PostgreSQL`, {
    where: WRITE_FLAG,
    fix: `did you mean ${closest}?`,
  });
}

function splitAtFirst(text: string, separator: string): string[] {
  const index = text.indexOf(separator);
  return index < 0 ? [text] : [text.slice(0, index), text.slice(index + 1)];
}
