/** Finds out what a connection is for, before it opens. HTTP clients know their request by then. */
import { subscribe } from 'node:diagnostics_channel';
import type { Agent, ClientRequest } from 'node:http';
import { type ConnectionPurpose, classifyRequest } from './request-kinds.ts';

/** A request of undici, which implements `fetch` and `WebSocket`. */
interface UndiciRequest {
  readonly origin: string | URL;
  readonly path: string;
  readonly upgrade: string | null;
}

interface UndiciConnection {
  readonly connectParams: { readonly protocol: string; readonly host: string };
}

/** An `import` would read the module's `WebSocket` too, which loads all of undici. */
const http = process.getBuiltinModule('node:http');

/** The purpose of the socket that an HTTP client is creating right now. */
let announced: ConnectionPurpose | undefined;

/** @param getScope returns an object that stands for the running process, or undefined to ignore it */
export function watchConnectionPurposes(getScope: () => object | undefined): void {
  watchAgents();
  watchUndici(getScope);
}

/** Call this once for each new socket, with the options of its `connect()`. */
export function takeConnectionPurpose({ headers }: { readonly headers?: unknown }): ConnectionPurpose {
  const known = announced;
  announced = undefined;
  if (known) return known;
  // A request without an agent, as ws makes it, passes its own options to the socket.
  if (typeof headers !== 'object' || headers === null) return 'other';
  const upgrade = Object.entries(headers).find(([name]) => name.toLowerCase() === 'upgrade');
  return classifyRequest(upgrade?.[1], '');
}

function watchAgents(): void {
  const { prototype } = http.Agent;
  const createSocket = Reflect.get(prototype, 'createSocket') as (...values: unknown[]) => unknown;
  Reflect.set(prototype, 'createSocket', function (this: Agent, ...values: unknown[]): unknown {
    const request = values[0] as Partial<ClientRequest> | undefined;
    announced = classifyRequest(request?.getHeader?.('upgrade'), request?.path ?? '');
    try {
      return Reflect.apply(createSocket, this, values);
    } finally {
      announced = undefined;
    }
  });
}

/** undici does not say for which request it connects, so the requests that are special wait in a list. */
function watchUndici(getScope: () => object | undefined): void {
  const waitingByScope = new WeakMap<object, Map<UndiciRequest, ConnectionPurpose>>();
  subscribe('undici:request:create', (message) => {
    const scope = getScope();
    const { request } = message as { request: UndiciRequest };
    const purpose = classifyRequest(request.upgrade, request.path);
    if (!scope || purpose === 'http') return;
    waitingByScope.getOrInsert(scope, new Map()).set(request, purpose);
  });
  for (const name of ['undici:client:sendHeaders', 'undici:request:error']) {
    subscribe(name, (message) => {
      const scope = getScope();
      if (scope) waitingByScope.get(scope)?.delete((message as { request: UndiciRequest }).request);
    });
  }
  subscribe('undici:client:beforeConnect', (message) => {
    const scope = getScope();
    if (!scope) return;
    const { protocol, host } = (message as UndiciConnection).connectParams;
    const waiting = waitingByScope.get(scope) ?? new Map<UndiciRequest, ConnectionPurpose>();
    const request = [...waiting.keys()].find(
      ({ origin }) => URL.canParse(String(origin)) && new URL(origin).origin === `${protocol}//${host}`,
    );
    announced = (request && waiting.get(request)) ?? 'http';
    if (request) waiting.delete(request);
    // A custom connector may open no socket.
    queueMicrotask(() => {
      announced = undefined;
    });
  });
}
