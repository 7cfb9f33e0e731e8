// Engine.IO is the layer below Socket.IO that has the heartbeat. Its server and client are released separately.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { attach } from 'engine.io';
import { Socket } from 'engine.io-client';

export const settings = { interval: 2000, timeout: 2000 };

export async function server({ host, port, up, down }, { interval, timeout }) {
  const http = createServer();
  const engine = attach(http, { pingInterval: interval, pingTimeout: timeout });
  engine.on('connection', (socket) => {
    up(socket, (text) => socket.send(text));
    socket.on('close', (reason) => down(socket, reason));
  });
  await once(http.listen(port, host), 'listening');
}

export function client(context) {
  const { host, port, up, down } = context;
  const socket = new Socket(`ws://${host}:${port}`, { transports: ['websocket'] });
  socket.on('open', () => up(socket, (text) => socket.send(text)));
  socket.on('close', (reason) => {
    down(socket, reason);
    setTimeout(client, 200, context);
  });
}
