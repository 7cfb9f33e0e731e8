/** Answers `dns.lookup()`, `os.hostname()` and `os.networkInterfaces()` from the virtual network. */
import os from 'node:os';
import { getCurrentProcess } from '../current.ts';
import { internalBinding } from '../internals.ts';
import type { VirtualProcess } from '../process.ts';
import { refuse } from '../refuse.ts';
import { LOOPBACK_ADDRESSES } from './addresses.ts';
import { replaceMember } from './replace-member.ts';
import { findRequestSite } from './request-sites.ts';
import { toUvStatus, type UvStatus } from './status.ts';

interface LookupRequest {
  oncomplete(status: UvStatus, addresses?: string[]): void;
}

export function installHostNames(): void {
  replaceMember(internalBinding<object>('cares_wrap'), 'getaddrinfo', () => lookUpHost);
  const { hostname, networkInterfaces } = os;
  os.hostname = () => getCurrentProcess()?.host.name ?? hostname();
  os.networkInterfaces = () => {
    const host = getCurrentProcess()?.host;
    return host ? describeInterfaces(host.address) : networkInterfaces();
  };
}

/** @param family 4, 6, or 0 for either */
function lookUpHost(request: LookupRequest, name: string, family: number): UvStatus {
  const caller = getCurrentProcess() ?? refuse('a DNS lookup outside of every node');
  const address = findAddress(caller, name, family);
  caller.post(() => {
    if (address === undefined) request.oncomplete(toUvStatus('EAI_NONAME'));
    else request.oncomplete(0, [address]);
  });
  return 0;
}

function findAddress(caller: VirtualProcess, name: string, family: number): string | undefined {
  if (name.toLowerCase() === 'localhost') return LOOPBACK_ADDRESSES[family === 6 ? 'IPv6' : 'IPv4'];
  const { network } = caller.host;
  const host = network.findHost(name) ?? network.findHost(name.toLowerCase());
  if (!host) refuse(`the host ${name}, which is not a node`, findRequestSite(caller, name));
  return family === 6 ? undefined : host.address;
}

function describeInterfaces(address: string): ReturnType<typeof os.networkInterfaces> {
  const common = { netmask: '255.0.0.0', family: 'IPv4', mac: '00:00:00:00:00:00' } as const;
  const loopback = LOOPBACK_ADDRESSES.IPv4;
  return {
    lo: [{ ...common, address: loopback, cidr: `${loopback}/8`, internal: true }],
    eth0: [{ ...common, address, cidr: `${address}/8`, internal: false }],
  };
}
