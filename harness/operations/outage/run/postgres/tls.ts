/** Translates the `ssl*` parameters of libpq into the TLS options of Node.js. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  type ConnectionOptions,
  createSecureContext,
  getCACertificates,
  type SecureContext,
  type SecureVersion,
} from 'node:tls';
import { FlatlineError, getErrorMessage } from '../../../../base/util/errors.ts';
import type { LibpqParameter, LibpqParameters } from './parameters.ts';

const SSL_MODES = ['disable', 'allow', 'prefer', 'require', 'verify-ca', 'verify-full'] as const;
const TLS_VERSIONS: readonly SecureVersion[] = ['TLSv1', 'TLSv1.1', 'TLSv1.2', 'TLSv1.3'];

type SslMode = (typeof SSL_MODES)[number];

/** How one connection is encrypted. `false` is plain text. */
export type PostgresEncryption = ConnectionOptions | false;

export interface PostgresTls {
  /** The kinds of connection to try with a host, in order. */
  readonly attempts: readonly PostgresEncryption[];
  readonly negotiation: 'postgres' | 'direct';
}

/** @param defaultsFolder the directory in which libpq looks for the files that no parameter names */
export function readPostgresTls(parameters: LibpqParameters, defaultsFolder: string): PostgresTls {
  const mode = readSslMode(parameters);
  const negotiation = parameters.getChoice('sslnegotiation', ['postgres', 'direct']) ?? 'postgres';
  if (negotiation === 'direct' && SSL_MODES.indexOf(mode) < SSL_MODES.indexOf('require'))
    throw parameters.invalidError(
      'sslnegotiation',
      `cannot be "direct" with sslmode=${mode}`,
      'add sslmode=verify-full',
    );
  if (mode === 'disable') return { attempts: [false], negotiation };
  const options = createTlsOptions(parameters, mode, defaultsFolder);
  if (mode === 'allow') return { attempts: [false, options], negotiation };
  return { attempts: mode === 'prefer' ? [options, false] : [options], negotiation };
}

function readSslMode(parameters: LibpqParameters): SslMode {
  const mode = parameters.getChoice('sslmode', SSL_MODES);
  if (parameters.get('sslrootcert') === 'system') {
    if (mode === undefined || mode === 'verify-full') return 'verify-full';
    // Anybody can get a certificate from a public authority, so only the host name proves anything.
    if (parameters.isInAddress('sslrootcert')) {
      parameters.warnIgnored('sslmode', 'sslrootcert=system always means verify-full');
      return 'verify-full';
    }
  }
  // libpq would default to `prefer` here too, and answer a bad certificate by logging in without TLS.
  const namesCertificate = parameters.isInAddress('sslrootcert') || parameters.isInAddress('sslcert');
  return mode ?? (namesCertificate ? 'require' : 'prefer');
}

function createTlsOptions(parameters: LibpqParameters, mode: SslMode, folder: string): ConnectionOptions {
  const read = (name: LibpqParameter, defaultFile: string): Buffer | undefined =>
    readPemFile(parameters, name, join(folder, defaultFile));
  const usesSystemRoots = parameters.get('sslrootcert') === 'system';
  const ownRoots = usesSystemRoots ? undefined : read('sslrootcert', 'root.crt');
  const cert = parameters.get('sslcertmode') === 'disable' ? undefined : read('sslcert', 'postgresql.crt');
  const key = cert && read('sslkey', 'postgresql.key');
  if (cert && !key)
    throw new FlatlineError('missing-value', 'the client certificate for PostgreSQL has no private key', {
      where: 'flag --write',
      fix: 'add sslkey=<file> to the address',
    });
  const minVersion = parameters.getChoice('ssl_min_protocol_version', TLS_VERSIONS);
  const maxVersion = parameters.getChoice('ssl_max_protocol_version', TLS_VERSIONS);
  const crl = read('sslcrl', 'root.crl');
  const ca = usesSystemRoots ? [...getCACertificates('default'), ...getCACertificates('system')] : ownRoots;
  const passphrase = parameters.get('sslpassword');
  const options: ConnectionOptions = {
    secureContext: loadSecureContext({ ca, cert, key, passphrase, crl, minVersion, maxVersion }),
    // As in libpq, a root certificate makes every mode verify the chain.
    rejectUnauthorized: ca !== undefined || mode === 'verify-ca' || mode === 'verify-full',
  };
  if (ownRoots && mode !== 'verify-full') options.checkServerIdentity = () => undefined;
  if (parameters.getChoice('sslsni', ['0', '1']) === '0') options.servername = '';
  return options;
}

function loadSecureContext(options: ConnectionOptions): SecureContext {
  try {
    return createSecureContext(options);
  } catch (cause) {
    throw new FlatlineError('invalid-file', `cannot load the TLS files: ${getErrorMessage(cause)}`, {
      where: 'flag --write',
      fix: 'check that sslcert, sslkey and sslcrl are PEM files, and that sslpassword opens the key',
      cause,
    });
  }
}

/** Reads the file that a parameter names, or else the default file if that exists. */
function readPemFile(
  parameters: LibpqParameters,
  name: LibpqParameter,
  defaultPath: string,
): Buffer | undefined {
  const namedPath = parameters.get(name);
  const path = namedPath ?? defaultPath;
  if (!parameters.isInAddress(name) && !existsSync(path)) {
    if (namedPath !== undefined) parameters.warnIgnored(name, `${path} does not exist`);
    return undefined;
  }
  try {
    const content = readFileSync(path);
    // Node.js skips a root certificate in any other format without an error.
    if (!content.includes('-----BEGIN ')) throw new Error(`${path} is not in PEM format`);
    return content;
  } catch (cause) {
    throw new FlatlineError('invalid-file', `cannot read the file for ${name}: ${getErrorMessage(cause)}`, {
      where: 'flag --write',
      fix: `give ${name} the path of a readable PEM file`,
      cause,
    });
  }
}
