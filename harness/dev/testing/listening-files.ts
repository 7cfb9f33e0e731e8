/** The sources of short files in which the server leads, and the client only listens. */

export const STREAM_SERVER = `
  import { createServer } from 'node:http';
  export function server() {
    createServer((_, response) => {
      response.writeHead(200, { 'content-type': 'text/event-stream' }).flushHeaders();
      const pings = setInterval(() => response.write('event: ping\\ndata: {}\\n\\n'), 2000);
      response.on('close', () => clearInterval(pings));
    }).listen(3000);
  }`;

/** Each connects, calls `hear` and `retry`, and sets `close`. */
const OPENERS = {
  'event-source': `
    const source = new EventSource('/events');
    source.addEventListener('ping', hear);
    source.onerror = retry;
    close = () => source.close();`,
  fetch: `
    const abort = new AbortController();
    close = () => abort.abort();
    fetch('https://feed.example/events?since=0', { signal: abort.signal })
      .then(async ({ body }) => { for await (const _ of body) hear(); })
      .catch(() => {})
      .then(() => abort.signal.aborted || retry());`,
  websocket: `
    const { WebSocket } = await import('ws');
    const socket = new WebSocket('wss://feed.example/live');
    socket.on('ping', hear).on('close', retry).on('error', () => {});
    close = () => socket.off('close', retry).terminate();`,
} as const;

/** Returns a client that reconnects after `limit` milliseconds of silence. */
export function buildListener(kind: keyof typeof OPENERS, limit: number): string {
  return `
    ${kind === 'event-source' ? "export const environment = 'browser';" : ''}
    export function client() {
      let timer, close;
      const after = (delay, step) => { clearTimeout(timer); timer = setTimeout(step, delay); };
      const hear = () => after(${limit}, retry);
      const retry = () => { close(); after(2000 + 1000 * Math.random(), open); };
      async function open() { ${OPENERS[kind]} hear(); }
      open();
    }`;
}
