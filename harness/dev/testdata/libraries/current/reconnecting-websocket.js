// reconnecting-websocket has no heartbeat, so the application sends its own.
import { once } from 'node:events';
import ReconnectingWebSocket from 'reconnecting-websocket';
import WebSocket, { WebSocketServer } from 'ws';

export const settings = { interval: 30_000, timeout: 10_000 };
export const watchers = ['client'];

export async function server({ host, port, up, down }, { interval, timeout }) {
  const sockets = new WebSocketServer({ host, port });
  sockets.on('connection', (socket) => {
    const deadline = setTimeout(() => socket.terminate(), interval + timeout);
    const pings = setInterval(() => socket.send('ping'), interval);
    socket.on('error', () => {});
    socket.on('message', () => deadline.refresh());
    socket.on('close', (code) => {
      clearTimeout(deadline);
      clearInterval(pings);
      down(socket, `closed ${code}`);
    });
    up(socket, (text) => socket.send(text));
  });
  await once(sockets, 'listening');
}

export function client({ host, port, up, down }, { interval, timeout }) {
  const socket = new ReconnectingWebSocket(`ws://${host}:${port}`, [], { WebSocket });
  let deadline;

  function restartDeadline() {
    clearTimeout(deadline);
    deadline = setTimeout(() => socket.reconnect(), interval + timeout);
  }

  socket.addEventListener('open', () => {
    restartDeadline();
    up(socket, (text) => socket.send(text));
  });
  socket.addEventListener('message', ({ data }) => {
    restartDeadline();
    if (data === 'ping') socket.send('pong');
  });
  socket.addEventListener('close', ({ code }) => {
    clearTimeout(deadline);
    down(socket, `closed ${code}`);
  });
  socket.addEventListener('error', () => {});
  return () => {
    clearTimeout(deadline);
    socket.close();
  };
}
