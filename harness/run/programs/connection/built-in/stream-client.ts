/** The client of a file whose server sends an event stream. */
import { get, type IncomingMessage } from 'node:http';
import { getPromise } from '../../../../base/subject.ts';
import type { ConnectionFunction } from '../../../../catalogue/systems/connection/define.ts';
import { MAX_RETRY_DELAY_MS, PATIENCE_FACTOR } from './client.ts';
import type { PeerScript } from './conversation.ts';
import { createDeadline } from './silence.ts';

const HEADERS = { accept: 'text/event-stream', connection: 'keep-alive' };

export function createStreamClient({ protocol, exports }: PeerScript): ConnectionFunction {
  return ({ host, port, up, down }, { interval, timeout }) => {
    const promise = getPromise({ interval, timeout });

    const open = (): void => {
      const request = get(`http://${host}:${port}${exports.path ?? '/'}`, { headers: HEADERS, agent: false });
      const giveUp = (): void => void request.destroy();
      let deadline = createDeadline(2 * promise, giveUp);
      request.on('error', () => undefined);
      request.on('response', (response) => {
        deadline.cancel();
        if (!isEventStream(response)) return giveUp();
        up(request);
        response.resume();
        if (!protocol.expectsHeartbeats) return;
        deadline = createDeadline(PATIENCE_FACTOR * promise, giveUp);
        response.on('data', deadline.postpone);
      });
      request.on('close', () => {
        deadline.cancel();
        down(request, 'the stream ended');
        setTimeout(open, Math.min(MAX_RETRY_DELAY_MS, interval));
      });
    };
    open();
  };
}

function isEventStream({ statusCode, headers }: IncomingMessage): boolean {
  return statusCode === 200 && Boolean(headers['content-type']?.toLowerCase().startsWith(HEADERS.accept));
}
