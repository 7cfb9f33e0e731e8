// ws has no heartbeat. This is the recipe of its README: the server pings, and terminates each client that has
// not answered by the next round. A pong may therefore be one interval late, and `timeout` must equal `interval`.
// The recipe does not reconnect, so the application adds that.
import { once } from 'node:events';
import WebSocket, { WebSocketServer } from 'ws';

export const settings = { interval: 30_000, timeout: 30_000 };

export async function server({ host, port, up, down }, { interval }) {
  const sockets = new WebSocketServer({ host, port });
  const unanswered = new WeakSet();
  sockets.on('connection', (socket) => {
    socket.on('error', () => {});
    socket.on('pong', () => unanswered.delete(socket));
    socket.on('close', () => down(socket));
    up(socket, (text) => socket.send(text));
  });

  const pings = setInterval(() => {
    for (const socket of sockets.clients) {
      if (unanswered.has(socket)) {
        socket.terminate();
      } else {
        unanswered.add(socket);
        socket.ping();
      }
    }
  }, interval);
  await once(sockets, 'listening');
  return () => {
    clearInterval(pings);
    sockets.close();
    for (const socket of sockets.clients) socket.terminate();
  };
}

export function client({ host, port, up, down }, { interval, timeout }) {
  let socket;
  let deadline;
  let retry;
  let isClosed = false;

  function restartDeadline() {
    clearTimeout(deadline);
    deadline = setTimeout(() => socket.terminate(), interval + timeout);
  }

  function open() {
    socket = new WebSocket(`ws://${host}:${port}`, { handshakeTimeout: timeout });
    socket.on('error', () => {});
    socket.on('ping', restartDeadline);
    socket.on('open', () => {
      restartDeadline();
      up(socket, (text) => socket.send(text));
    });
    socket.on('close', () => {
      clearTimeout(deadline);
      down(socket);
      if (!isClosed) retry = setTimeout(open, 1000 + 1000 * Math.random());
    });
  }

  open();
  return () => {
    isClosed = true;
    clearTimeout(retry);
    socket.terminate();
  };
}
