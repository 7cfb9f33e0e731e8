// STOMP.js with its default intervals. It tolerates two intervals of silence, so a heartbeat may be one interval
// late.
import { once } from 'node:events';
import { Client } from '@stomp/stompjs';
import WebSocket, { WebSocketServer } from 'ws';

export const settings = { interval: 10_000, timeout: 10_000 };
export const watchers = ['client'];

/** A stub of a broker, which answers CONNECT and DISCONNECT. */
export async function server({ host, port, up, down }, { interval }) {
  const sockets = new WebSocketServer({ host, port });
  sockets.on('connection', (socket) => {
    let heartbeats;
    const deliver = (text) =>
      socket.send(`MESSAGE\nsubscription:0\nmessage-id:0\ndestination:/a\n\n${text}\0`);
    socket.on('error', () => {});
    socket.on('close', () => {
      clearInterval(heartbeats);
      down(socket);
    });
    socket.on('message', (data) => {
      const [command, header] = String(data).split('\n');
      if (command === 'DISCONNECT') socket.send(`RECEIPT\n${header.replace('receipt', 'receipt-id')}\n\n\0`);
      if (command !== 'CONNECT') return;
      socket.send(`CONNECTED\nversion:1.2\nheart-beat:${interval},${interval}\n\n\0`);
      heartbeats = setInterval(() => socket.send('\n'), interval);
      up(socket, deliver);
    });
  });
  await once(sockets, 'listening');
}

export function client({ host, port, up, down }, { interval, timeout }) {
  const session = new Client({
    webSocketFactory: () => new WebSocket(`ws://${host}:${port}`),
    heartbeatIncoming: interval,
    heartbeatOutgoing: interval,
    connectionTimeout: timeout,
    discardWebsocketOnCommFailure: true,
    onConnect: () => up(session, (body) => session.publish({ destination: '/a', body })),
    onWebSocketClose: ({ reason }) => down(session, reason),
  });
  session.activate();
  return () => session.deactivate();
}
