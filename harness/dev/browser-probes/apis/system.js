// The API probes as a connection system. It logs each result, as in `probe timer-receiver ["TypeError"]`.
import { runProbes } from './page.js';
import { serveProbes } from './server.js';

export const environment = 'browser';
export const settings = { interval: 25_000, timeout: 25_000 };
export const watchers = ['client'];

export function server({ host, port }) {
  return serveProbes(host, port);
}

export function client({ host, port, up }) {
  const socket = new WebSocket(`ws://${host}:${port}/`);
  socket.addEventListener('open', () => {
    up(socket);
    void runProbes(`${host}:${port}`, (...words) => console.log('probe', ...words));
  });
}
