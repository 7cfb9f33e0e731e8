// Socket.IO with its defaults, on the WebSocket transport.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { Server } from 'socket.io';
import { io } from 'socket.io-client';

export const settings = { interval: 25_000, timeout: 20_000 };

export async function server({ host, port, up, down }, { interval, timeout }) {
  const http = createServer();
  const sockets = new Server(http, { pingInterval: interval, pingTimeout: timeout });
  sockets.on('connection', (socket) => {
    up(socket, (text) => socket.send(text));
    socket.on('disconnect', (reason) => down(socket, reason));
  });
  await once(http.listen(port, host), 'listening');
  return () => sockets.close();
}

export function client({ host, port, up, down }) {
  const socket = io(`http://${host}:${port}`, { transports: ['websocket'] });
  socket.on('connect', () => up(socket, (text) => socket.send(text)));
  socket.on('disconnect', (reason) => down(socket, reason));
  return () => socket.disconnect();
}
