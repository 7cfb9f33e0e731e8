// The server of the API probes. It remembers how each connection with a `?name=` ended.
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { WebSocketServer } from 'ws';

const PAGE = `<!doctype html>
<link rel="icon" href="data:,">
<script type="module">
  import { runProbes } from '/page.js';
  const noted = [];
  window.events = runProbes(location.host, (...words) => noted.push([Date.now(), ...words])).then(() => noted);
</script>`;
const CHUNK_PERIOD_MS = 20;
const EVENT_STREAM = { 'content-type': 'text/event-stream', 'cache-control': 'no-store' };

/** Sends each `?chunk=` on its own. A client that comes back gets the ID that it has sent. */
async function sendChunks({ headers }, response, chunks) {
  response.writeHead(200, EVENT_STREAM);
  const id = headers['last-event-id'];
  for (const chunk of id ? [Buffer.from(`data: after ${id}\n\n`, 'latin1')] : chunks) {
    response.write(chunk);
    await new Promise((resolve) => setTimeout(resolve, CHUNK_PERIOD_MS));
  }
  response.end();
}

export function serveProbes(host, port) {
  const endings = new Map();
  const getEnding = (url) => {
    const name = new URL(url, 'http://server').searchParams.get('name');
    if (!endings.has(name)) endings.set(name, Promise.withResolvers());
    return endings.get(name);
  };

  const server = createServer((request, response) => {
    const { pathname, searchParams } = new URL(request.url, 'http://server');
    if (/^\/[\w-]+\.js$/.test(pathname)) {
      response.setHeader('content-type', 'text/javascript');
      response.end(readFileSync(new URL(`.${pathname}`, import.meta.url)));
    } else if (pathname === '/silent') {
      response.writeHead(200, EVENT_STREAM).write(searchParams.get('text') ?? 'data: first\n\n');
      response.on('close', () => getEnding(request.url).resolve('closed'));
    } else if (pathname === '/ending') void getEnding(request.url).promise.then((how) => response.end(how));
    else if (pathname === '/chunks') void sendChunks(request, response, searchParams.getAll('chunk'));
    else if (pathname === '/accept') response.end(request.headers.accept);
    else response.setHeader('content-type', 'text/html').end(PAGE);
  });
  new WebSocketServer({ server, verifyClient: ({ req }) => req.url !== '/refused' }).on(
    'connection',
    (socket, { url }) => {
      socket.on('error', () => socket.terminate());
      socket.on('message', (data, binary) => socket.send(data, { binary }));
      socket.on('close', (code) => getEnding(url).resolve(String(code)));
    },
  );
  return new Promise((resolve) => server.listen(port, host, resolve));
}
