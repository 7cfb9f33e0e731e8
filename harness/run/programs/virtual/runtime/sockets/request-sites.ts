/**
 * Remembers where a program called `fetch` or `WebSocket`. They connect in a later tick, from which no frame
 * leads back to the program, so a refusal could not name the line otherwise.
 */
import { type CallSite, captureCallSite } from '../call-site.ts';
import { ProcessLocal } from '../current.ts';
import type { VirtualProcess } from '../process.ts';
import { isOwnHostAlias } from './addresses.ts';

const firstSitesByHost = new ProcessLocal(() => new Map<string, CallSite>());

/** @param target a URL or a `Request` */
export function noteRequestSite(owner: VirtualProcess, target: unknown): void {
  const url = (target as { url?: unknown } | undefined)?.url ?? target;
  const hostname = typeof url === 'string' || url instanceof URL ? URL.parse(`${url}`)?.hostname : undefined;
  if (hostname === undefined) return;
  const key = toHostKey(hostname.replace(/^\[|\]$/g, ''));
  const sites = firstSitesByHost.get(owner);
  if (!sites.has(key)) sites.set(key, captureCallSite());
}

export function findRequestSite(owner: VirtualProcess, nameOrAddress: string): CallSite | undefined {
  return firstSitesByHost.get(owner).get(toHostKey(nameOrAddress));
}

function toHostKey(nameOrAddress: string): string {
  return isOwnHostAlias(nameOrAddress) ? 'localhost' : nameOrAddress;
}
