/** Suggests what to check if writes to an address do not succeed within `--limit`. */

/** Matches OpenSSL's messages about a certificate whose issuer is not trusted. */
const UNTRUSTED_CERTIFICATE =
  /self[- ]signed certificate|unable to (?:verify the first|get (?:local )?issuer) certificate/i;

/**
 * @param address The value of `--write`.
 * @param failure The message of the last failed write.
 */
export function suggestFixForUnhealthyAddress(address: string, failure: string): string {
  if (UNTRUSTED_CERTIFICATE.test(failure))
    return /^postgres/i.test(address)
      ? 'add sslrootcert=<file> to the address, with the certificate of your CA'
      : 'set NODE_EXTRA_CA_CERTS to the certificate file of your CA';
  // A Redis server closes a plain connection to its TLS port without a reply.
  const plainScheme = /^(?<product>redis|valkey)(?<topology>-\w+)?:/i.exec(address)?.groups;
  if (plainScheme && /ECONNRESET|closed/i.test(failure))
    return `if the server requires TLS, write ${plainScheme['product']}s${plainScheme['topology'] ?? ''}://. Otherwise, check the address`;
  return 'check the address and the login, or increase --limit';
}
