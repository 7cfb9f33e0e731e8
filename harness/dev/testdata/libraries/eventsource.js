import { once } from 'node:events';
import { createServer } from 'node:http';
import EventSource from 'eventsource';

export const settings = { interval: 15000, timeout: 5000 };
export const watchers = ['client'];

export async function server({ host, port }, { interval }) {
  const http = createServer((_, response) => {
    response.writeHead(200, { 'content-type': 'text/event-stream' }).write(':\n\n');
    const pings = setInterval(() => response.write('event: ping\ndata: 1\n\n'), interval);
    response.on('close', () => clearInterval(pings));
  });
  await once(http.listen(port, host), 'listening');
}

// EventSource reconnects by itself. The application adds the usual watchdog.
export function client({ host, port, up, down }, { interval, timeout }) {
  let source;
  const watchdog = setTimeout(() => { down(source, 'no ping'); source.close(); open(); }, interval + timeout);
  function open() {
    const mine = (source = new EventSource(`http://${host}:${port}`));
    watchdog.refresh();
    mine.onopen = () => { watchdog.refresh(); up(mine); };
    mine.onerror = () => down(mine, 'error');
    mine.addEventListener('ping', () => watchdog.refresh());
  }
  open();
  return () => { clearTimeout(watchdog); source.close(); };
}
