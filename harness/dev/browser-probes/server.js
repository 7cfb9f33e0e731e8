// The server of the probe page. It sends a message on the page's first socket, at a period that no timer has.
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { WebSocketServer } from 'ws';

const MESSAGE_PERIOD_MS = 17_000;

// Chromium waits five minutes instead of one before it throttles a page that has painted nothing.
const PAGE = `<!doctype html>
<link rel="icon" href="data:,">
<h1>Probe</h1>
<script type="module">
  import { runProbes } from '/page.js';
  window.events = [];
  const note = (...words) => events.push([Date.now(), ...words]);
  const block = (length) => { for (const end = Date.now() + length; Date.now() < end; ); };
  runProbes('ws://' + location.host, location.search.slice(1), note, block);
</script>`;

export function serveProbes(host, port) {
  const server = createServer(({ url }, response) => {
    const isScript = url === '/page.js';
    response.setHeader('content-type', isScript ? 'text/javascript' : 'text/html');
    response.end(isScript ? readFileSync(new URL('page.js', import.meta.url)) : PAGE);
  });
  new WebSocketServer({ server }).on('connection', (socket, { url }) => {
    socket.on('error', () => socket.terminate());
    socket.on('message', (delay) => setTimeout(() => socket.send('answer'), Number(delay)));
    if (url !== '/socket') return;
    const messages = setInterval(() => socket.send('message'), MESSAGE_PERIOD_MS);
    socket.on('close', () => clearInterval(messages));
  });
  return new Promise((resolve) => server.listen(port, host, resolve));
}
