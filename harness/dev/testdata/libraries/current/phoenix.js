// The JavaScript client of Phoenix with its defaults. It waits one interval for the answer to a heartbeat.
import { once } from 'node:events';
import { Socket } from 'phoenix';
import WebSocket, { WebSocketServer } from 'ws';

export const settings = { interval: 30_000, timeout: 30_000 };
export const watchers = ['client'];

/** A stub of Phoenix, which closes a socket after 60 s without data. */
export async function server({ host, port, up, down }, { interval, timeout }) {
  const sockets = new WebSocketServer({ host, port });
  sockets.on('connection', (socket) => {
    const deadline = setTimeout(() => socket.terminate(), interval + timeout);
    const write = (...message) => socket.send(JSON.stringify(message));
    socket.on('error', () => {});
    socket.on('message', (data) => {
      deadline.refresh();
      const [joinRef, ref, topic, event] = JSON.parse(data);
      if (event !== 'shout') write(joinRef, ref, topic, 'phx_reply', { status: 'ok', response: {} });
      if (event === 'phx_join') up(socket, (text) => write(null, null, topic, 'shout', { text }));
    });
    socket.on('close', (code) => {
      clearTimeout(deadline);
      down(socket, `closed ${code}`);
    });
  });
  await once(sockets, 'listening');
}

export function client({ host, port, up, down }, { interval }) {
  const socket = new Socket(`ws://${host}:${port}/socket`, {
    transport: WebSocket,
    heartbeatIntervalMs: interval,
  });
  const channel = socket.channel('room:lobby');
  socket.onClose(({ code }) => down(socket, `closed ${code}`));
  channel.onError(() => down(socket, 'channel error'));
  socket.connect();
  channel.join().receive('ok', () => up(socket, (text) => channel.push('shout', { text })));
  return () => {
    channel.leave();
    socket.disconnect();
  };
}
