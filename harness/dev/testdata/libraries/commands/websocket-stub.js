// A WebSocket server that answers pings, and does not watch its clients.
import { once } from 'node:events';
import { WebSocketServer } from 'ws';

export async function server({ host, port, up, down }) {
  const sockets = new WebSocketServer({ host, port });
  sockets.on('connection', (socket) => {
    socket.on('error', () => {});
    socket.on('close', () => down(socket, 'closed'));
    up(socket, (text) => socket.send(text));
  });
  await once(sockets, 'listening');
}
