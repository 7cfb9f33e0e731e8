/** Creates certificates for tests of TLS with `openssl`. */
import { execa } from 'execa';

const REQUEST = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2'.split(' ');

export async function hasOpenssl(): Promise<boolean> {
  return !(await execa('openssl', ['version'], { reject: false })).failed;
}

/**
 * Writes `<name>.crt` and `<name>.key` to a folder.
 * @param flags More flags for `openssl req`. Without `-CA`, the certificate is self-signed.
 */
export async function createCertificate(
  folder: string,
  name: string,
  flags: readonly string[] = [],
): Promise<void> {
  const files = ['-subj', `/CN=${name}`, '-keyout', `${name}.key`, '-out', `${name}.crt`];
  await execa('openssl', [...REQUEST, ...files, ...flags], { cwd: folder });
}
