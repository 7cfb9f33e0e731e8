import { type WebSocket, WebSocketServer } from 'ws';

const sockets = new WebSocketServer({ port: 8080, path: '/live' });
const overdue = new WeakSet<WebSocket>();

sockets.on('connection', (socket) => {
  socket.on('pong', () => overdue.delete(socket));
  socket.on('error', console.error);
});

setInterval(() => {
  for (const socket of sockets.clients) {
    if (overdue.has(socket)) socket.terminate();
    overdue.add(socket);
    socket.ping();
  }
}, 30_000);
