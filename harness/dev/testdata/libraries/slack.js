import { once } from 'node:events';
import { createServer } from 'node:http';
import { SocketModeClient } from '@slack/socket-mode';
import { WebSocketServer } from 'ws';

// The client pings every clientPingTimeout / 3. These are its defaults.
export const settings = { interval: 1667, timeout: 5000 };
export const watchers = ['client'];

export async function server({ host, port }) {
  const http = createServer((request, response) => response.end(JSON.stringify({ ok: true, url: `ws://${request.headers.host}/` })));
  new WebSocketServer({ server: http }).on('connection', (socket) => {
    const pings = setInterval(() => socket.ping(), 10000);
    socket.on('error', () => {}).on('close', () => clearInterval(pings)).send('{"type":"hello"}');
  });
  await once(http.listen(port, host), 'listening');
}

export function client({ host, port, up, down }, { timeout }) {
  const slack = new SocketModeClient({ appToken: 'stub', clientPingTimeout: timeout, clientOptions: { slackApiUrl: `http://${host}:${port}/` } });
  slack.on('connected', () => up(slack));
  slack.on('close', () => down(slack, 'close'));
  slack.start().catch(() => {});
  return () => slack.disconnect();
}
