// ws has no heartbeat. This is the recipe of its README: the server pings, and terminates each client that has
// not answered by the next round. A pong may therefore be one interval late, and `timeout` must equal `interval`.
import { once } from 'node:events';
import WebSocket, { WebSocketServer } from 'ws';

export const settings = { interval: 2000, timeout: 2000 };

export async function server({ host, port, up, down }, { interval }) {
  const sockets = new WebSocketServer({ host, port });
  const unanswered = new WeakSet();
  sockets.on('connection', (socket) => {
    socket.on('error', () => {});
    socket.on('pong', () => unanswered.delete(socket));
    socket.on('close', () => down(socket));
    up(socket, (text) => socket.send(text));
  });

  setInterval(() => {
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
}

export function client(context, settings) {
  const { host, port, up, down } = context;
  const socket = new WebSocket(`ws://${host}:${port}`);
  let deadline;

  function restartDeadline() {
    clearTimeout(deadline);
    deadline = setTimeout(() => socket.terminate(), settings.interval + settings.timeout);
  }

  socket.on('error', () => {});
  socket.on('ping', restartDeadline);
  socket.on('open', () => {
    restartDeadline();
    up(socket, (text) => socket.send(text));
  });
  socket.on('close', () => {
    clearTimeout(deadline);
    down(socket);
    setTimeout(client, 200, context, settings);
  });
}
