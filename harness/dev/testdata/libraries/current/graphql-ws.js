// The server of graphql-ws waits one interval for a pong, so `timeout` must equal `interval`. The client only
// sends pings, and leaves the timeout to the application.
import { once } from 'node:events';
import { buildSchema } from 'graphql';
import { createClient } from 'graphql-ws/client';
import { useServer } from 'graphql-ws/use/ws';
import WebSocket, { WebSocketServer } from 'ws';

export const settings = { interval: 12_000, timeout: 12_000 };

// The traffic of both ends refers to operations that do not exist, so the other end reads and ignores it.
const toServerMessage = (text) => JSON.stringify({ type: 'next', id: 'none', payload: { data: { text } } });
const toClientMessage = (text) => JSON.stringify({ type: 'complete', id: text });

// The default delay doubles without a limit, which does not suit unlimited retries.
const waitBeforeRetry = () => new Promise((resolve) => setTimeout(resolve, 1000 + 1000 * Math.random()));

export async function server({ host, port, up, down }, { interval }) {
  const sockets = new WebSocketServer({ host, port });
  const options = {
    schema: buildSchema('type Query { text: String }'),
    onConnect({ extra: { socket } }) {
      up(socket, (text) => socket.send(toServerMessage(text)));
    },
    onClose({ extra: { socket } }, code) {
      down(socket, code);
    },
  };
  const service = useServer(options, sockets, interval);
  await once(sockets, 'listening');
  return () => service.dispose();
}

export function client({ host, port, up, down }, { interval, timeout }) {
  let deadline;
  const session = createClient({
    url: `ws://${host}:${port}`,
    webSocketImpl: WebSocket,
    lazy: false,
    keepAlive: interval,
    connectionAckWaitTimeout: timeout,
    retryAttempts: Infinity,
    shouldRetry: () => true,
    retryWait: waitBeforeRetry,
    on: {
      connected(socket) {
        up(session, (text) => socket.send(toClientMessage(text)));
      },
      closed({ code }) {
        clearTimeout(deadline);
        down(session, code);
      },
      ping(isReceived) {
        if (!isReceived) deadline = setTimeout(() => session.terminate(), timeout);
      },
      pong(isReceived) {
        if (isReceived) clearTimeout(deadline);
      },
    },
  });
  // `dispose()` rejects if an attempt to connect is under way and fails.
  return () => session.dispose().catch(() => {});
}
