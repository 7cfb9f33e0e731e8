/**
 * The entry point of the thread that runs the relays of all links, so that scoring cannot delay their data.
 */
import { parentPort } from 'node:worker_threads';
import type { Ms } from '../../../../base/model/cluster.ts';
import { getErrorMessage } from '../../../../base/util/errors.ts';
import { HeartbeatDelayLine } from '../../../cluster/live/delay-line.ts';
import type { RelayAnswer, RelayCall, RelaysByKind } from './handle.ts';
import { LinkRelay } from './link-relay.ts';

const LAG_SAMPLE_INTERVAL_MS: Ms = 50;

const relays = new Map<number, RelaysByKind[RelayCall['kind']]>();
let lastSampleAt = performance.now();

async function answer({ id, link, kind, method, values }: RelayCall): Promise<RelayAnswer> {
  try {
    if (method === 'open')
      relays.set(link, kind === 'connection' ? new LinkRelay() : new HeartbeatDelayLine());
    const relay = relays.get(link)!;
    if (method === 'close') relays.delete(link);
    return { id, kind: 'returned', value: await Reflect.apply(Reflect.get(relay, method), relay, values) };
  } catch (error) {
    const { code, port } = error as { code?: unknown; port?: unknown };
    if (code === 'EADDRINUSE') return { id, kind: 'port-taken', port: Number(port) };
    return { id, kind: 'threw', message: getErrorMessage(error) };
  }
}

setInterval(() => {
  const now = performance.now();
  for (const relay of relays.values())
    if (relay instanceof LinkRelay) relay.recordLag(now - lastSampleAt - LAG_SAMPLE_INTERVAL_MS);
  lastSampleAt = now;
}, LAG_SAMPLE_INTERVAL_MS);

parentPort!.on(
  'message',
  (call: RelayCall) => void answer(call).then((reply) => parentPort!.postMessage(reply)),
);
