/** Answers the calls of a `RelayThread`, inside its thread. */
import { parentPort } from 'node:worker_threads';
import { getErrorMessage } from '../../../base/util/errors.ts';
import type { RelayAnswer, RelayCall } from './relay-handle.ts';

/** Returns the open relays by link. The map changes as links open and close. */
export function serveRelays<Relay extends object>(createRelay: () => Relay): ReadonlyMap<number, Relay> {
  const relays = new Map<number, Relay>();

  async function answer({ id, link, method, values }: RelayCall): Promise<RelayAnswer> {
    try {
      if (method === 'open') relays.set(link, createRelay());
      const relay: object = relays.get(link)!;
      if (method === 'close') relays.delete(link);
      return { id, kind: 'returned', value: await Reflect.apply(Reflect.get(relay, method), relay, values) };
    } catch (error) {
      const { code, port } = error as { code?: unknown; port?: unknown };
      if (code === 'EADDRINUSE') return { id, kind: 'port-taken', port: Number(port) };
      return { id, kind: 'threw', message: getErrorMessage(error) };
    }
  }

  parentPort!.on(
    'message',
    (call: RelayCall) => void answer(call).then((reply) => parentPort!.postMessage(reply)),
  );
  return relays;
}
