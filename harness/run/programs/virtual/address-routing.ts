/** Gives each process in virtual time its own rules for addresses. */
import { removeProxyVariables } from '../../../catalogue/systems/connection/addresses/guards.ts';
import { installAddressHooks } from '../../../catalogue/systems/connection/addresses/hooks.ts';
import { AddressRouter } from '../../../catalogue/systems/connection/addresses/router.ts';
import type { AddressRouting } from '../../../catalogue/systems/connection/addresses/rules.ts';
import { getCurrentProcess } from './runtime/current.ts';
import type { VirtualProcess } from './runtime/process.ts';

const routers = new WeakMap<VirtualProcess, AddressRouter>();
let isInstalled = false;

/** Call this between simulations, so that the hooks do not pass for a patch of a program's. */
export function installAddressRouting(): void {
  if (isInstalled) return;
  isInstalled = true;
  installAddressHooks(() => {
    const owner = getCurrentProcess();
    return owner && routers.get(owner);
  });
}

export function routeAddressesOf(owner: VirtualProcess, { rules, report }: AddressRouting): void {
  if (rules.isIsolated) removeProxyVariables(owner.env);
  routers.set(owner, new AddressRouter({ ...rules, lacksNetwork: true }, report));
}
