// STOMP.js tolerates two intervals of silence, so a heartbeat may be one interval late.
// The broker is a stand-in, and is not scored.
import { once } from 'node:events';
import * as stomp from '@stomp/stompjs';
import WebSocket, { WebSocketServer } from 'ws';

// Before version 7, the package is a UMD bundle that has only a default export.
const { Client } = stomp.default ?? stomp;

export const settings = { interval: 2000, timeout: 2000 };
export const watchers = ['client'];

export async function server({ host, port, up, down }, { interval }) {
  function acceptSession(socket) {
    socket.send(`CONNECTED\nversion:1.2\nheart-beat:${interval},${interval}\n\n\0`);
    const heartbeats = setInterval(() => socket.send('\n'), interval);
    socket.on('close', () => {
      clearInterval(heartbeats);
      down(socket);
    });
    up(socket, (text) => socket.send(`MESSAGE\nsubscription:0\nmessage-id:0\ndestination:/a\n\n${text}\0`));
  }

  const sockets = new WebSocketServer({ host, port });
  sockets.on('connection', (socket) => {
    socket.on('error', () => {});
    socket.once('message', () => acceptSession(socket));
  });
  await once(sockets, 'listening');
}

export function client({ host, port, up, down }, { interval }) {
  const session = new Client({
    webSocketFactory: () => new WebSocket(`ws://${host}:${port}`),
    heartbeatIncoming: interval,
    heartbeatOutgoing: interval,
    reconnectDelay: 200,
    discardWebsocketOnCommFailure: true,
    onConnect: () => up(session, (body) => session.publish({ destination: '/a', body })),
    onWebSocketClose: ({ reason }) => down(session, reason),
  });
  session.activate();
}
