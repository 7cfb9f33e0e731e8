/**
 * OpenSSL checks the dates of a certificate against the real clock, so a file that is valid in a live run is
 * valid in virtual time. A certificate that the program dates by its own, virtual clock would be rejected
 * only in the simulation. That is refused: OpenSSL reports one error only, so ignoring this one could hide
 * another.
 */
import type { PeerCertificate } from 'node:tls';
import { getCurrentProcess } from '../current.ts';
import { internalBinding } from '../internals.ts';
import { refuse } from '../refuse.ts';
import { type NativeMethod, replaceMember } from './replace-member.ts';

interface TlsWrap {
  getPeerCertificate(): Partial<PeerCertificate> | null | undefined;
}

type VerifyError = NativeMethod<TlsWrap, [], NodeJS.ErrnoException | null>;

const { owner_symbol: socketKey } = internalBinding<{ owner_symbol: symbol }>('symbols');
const DATE_ERRORS = ['CERT_NOT_YET_VALID', 'CERT_HAS_EXPIRED'];

export function installCertificateCheck(): void {
  const { TLSWrap } = internalBinding<{ TLSWrap: { prototype: object } }>('tls_wrap');
  replaceMember<VerifyError>(
    TLSWrap.prototype,
    'verifyError',
    (verifyError): VerifyError =>
      function () {
        const error = verifyError.call(this);
        if (DATE_ERRORS.includes(error?.code ?? '') && isEnforced(this) && isValidInVirtualTime(this))
          refuse('a certificate that is valid on the virtual clock but not on the real one');
        warnOfEcdsa(this);
        return error;
      },
  );
}

/** OpenSSL's random numbers cannot be seeded, and they decide the length of an ECDSA signature. */
function warnOfEcdsa(wrap: TlsWrap): void {
  const owner = getCurrentProcess();
  if (!owner || wrap.getPeerCertificate()?.asn1Curve === undefined) return;
  owner.warnings.add(
    `the peer of ${owner.host.name} has an ECDSA certificate, whose signatures vary in length, so traffic and ` +
      'times can differ slightly between runs with the same seed; use an RSA or Ed25519 key to avoid this',
  );
}

function isEnforced(wrap: TlsWrap): boolean {
  const socket: { _rejectUnauthorized?: boolean } | undefined = Reflect.get(wrap, socketKey);
  return socket?._rejectUnauthorized !== false;
}

function isValidInVirtualTime(wrap: TlsWrap): boolean {
  const { valid_from: from = '', valid_to: until = '' } = wrap.getPeerCertificate() ?? {};
  return Date.parse(from) <= Date.now() && Date.now() <= Date.parse(until);
}
