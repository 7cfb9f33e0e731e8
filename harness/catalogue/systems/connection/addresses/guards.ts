/** Keeps the DNS queries, datagrams and tunnels of an isolated program on the machine. */
import dgram from 'node:dgram';
import dns from 'node:dns';
import { isIP } from 'node:net';
import type { AddressRouter } from './router.ts';
import { findCallback, wrapMethod } from './wrap-method.ts';

/** These functions ask a name server even for a local name. */
const QUERY_FUNCTION = /^(?:resolve|reverse$|lookupService$)/;
const PROXY_VARIABLE = /^(?:npm_config_)?(?:(?:https?|wss?|all)_)?proxy$/i;
/** A name that is local on no machine. */
const NAME_SERVER = 'name-server.invalid';

/** A tunnel through a proxy on this machine would look like a connection to a local database. */
export function removeProxyVariables(environment: Record<string, string | undefined>): void {
  for (const name of Object.keys(environment)) if (PROXY_VARIABLE.test(name)) delete environment[name];
}

export function guardNameLookups(getRouter: () => Pick<AddressRouter, 'blocks'> | undefined): void {
  const findError = (method: string, name: unknown): Error | undefined => {
    if (typeof name !== 'string' || (method === 'lookup' && (name === '' || isIP(name)))) return undefined;
    const isBlocked = getRouter()?.blocks(
      method === 'lookup' ? name : NAME_SERVER,
      `a DNS query for ${name}`,
    );
    if (!isBlocked) return undefined;
    const message = `${method} ENOTFOUND ${name} (flatline lets nothing leave the machine)`;
    return Object.assign(new Error(message), { code: 'ENOTFOUND', hostname: name });
  };
  for (const owner of [dns, dns.Resolver.prototype, dns.promises, dns.promises.Resolver.prototype]) {
    const methods = Object.getOwnPropertyNames(owner).filter(
      (name) => name === 'lookup' || QUERY_FUNCTION.test(name),
    );
    for (const method of methods) {
      wrapMethod(owner, method, (values, callOriginal) => {
        const error = findError(method, values[0]);
        if (!error) return callOriginal();
        const callback = findCallback(values);
        return callback ? process.nextTick(callback, error) : Promise.reject(error);
      });
    }
  }
}

/** A datagram may get lost, so the program sees no error for one that is dropped. */
export function guardDatagrams(getRouter: () => AddressRouter | undefined): void {
  const isBlocked = (host: unknown): boolean =>
    typeof host === 'string' && host !== '' && (getRouter()?.blocks(host, `UDP to ${host}`) ?? false);
  wrapMethod(dgram.Socket.prototype, 'send', (values, callOriginal) => {
    // The address follows the port, which may follow an offset and a length.
    if (!isBlocked(typeof values[2] === 'number' ? values[4] : values[2])) return callOriginal();
    const callback = findCallback(values);
    return callback && process.nextTick(callback, null);
  });
  wrapMethod(dgram.Socket.prototype, 'connect', (values, callOriginal, socket) => {
    const [, host] = values;
    if (!isBlocked(host)) return callOriginal();
    const message = `connect ENETUNREACH ${String(host)} (flatline lets nothing leave the machine)`;
    const fail = findCallback(values) ?? ((error) => (socket as dgram.Socket).emit('error', error));
    return process.nextTick(fail, Object.assign(new Error(message), { code: 'ENETUNREACH' }));
  });
}
