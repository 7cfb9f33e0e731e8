/**
 * OpenSSL checks the dates of a certificate against the real clock, so a file that is valid in a live run is
 * valid in virtual time. A certificate that the program dates by its own, virtual clock would be rejected
 * only in the simulation. That is refused: OpenSSL reports one error only, so ignoring this one could hide
 * another.
 */
import { internalBinding } from '../internals.ts';
import { refuse } from '../refuse.ts';
import { type NativeMethod, replaceMember } from './replace-member.ts';

interface TlsWrap {
  getPeerCertificate(): { readonly valid_from?: string; readonly valid_to?: string } | undefined;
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
        return error;
      },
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
