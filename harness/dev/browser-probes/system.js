// The probe page as a connection system. It logs each event, as in `26.003 interval-25s`.
import { runProbes } from './page.js';
import { serveProbes } from './server.js';

const PROBES = ['all', 'interval', 'network', 'stalls'];

export const environment = 'browser';
export const settings = { interval: 25_000, timeout: 25_000, probes: 0 };
export const watchers = ['client'];

export function server({ host, port }) {
  return serveProbes(host, port);
}

export function client({ host, port, up }, { probes }) {
  const loadedAt = Date.now();
  const note = (...words) => console.log((Date.now() - loadedAt) / 1000, ...words);
  const socket = runProbes(`ws://${host}:${port}`, PROBES[probes], note);
  socket.addEventListener('open', () => up(socket));
}
