/** Puts the virtual network below `net`, `dgram` and `dns`. Afterwards no real TCP or UDP handle can be made. */
import { internalBinding, realProcess } from '../internals.ts';
import { installCertificateCheck } from './certificates.ts';
import { installHostNames } from './host-names.ts';
import { installHttpClocks } from './http-clocks.ts';
import { installHttp2Writes } from './http2-writes.ts';
import { replaceMember } from './replace-member.ts';
import { TcpHandle } from './tcp-handle.ts';
import { UdpHandle } from './udp-handle.ts';

/** These modules copy what is replaced here when they load, and would keep the real thing. */
const DEPENDENT_MODULES = ['net', 'internal/dgram', 'internal/dns/promises', '_http_outgoing'];

export function installSockets(): void {
  const loaded = realProcess.moduleLoadList;
  const tooEarly = DEPENDENT_MODULES.find((name) => loaded.includes(`NativeModule ${name}`));
  if (tooEarly) throw new Error(`Node.js loaded its module ${tooEarly} before the sockets could be replaced`);
  replaceMember(internalBinding<object>('tcp_wrap'), 'TCP', () => TcpHandle);
  replaceMember(internalBinding<object>('udp_wrap'), 'UDP', () => UdpHandle);
  installHostNames();
  installHttpClocks();
  installHttp2Writes();
  installCertificateCheck();
}
