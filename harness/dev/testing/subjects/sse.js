// Correct server-sent events: the server sends comments, and the client has a watchdog.
import { once } from 'node:events';
import { createServer, get } from 'node:http';

export const settings = { interval: 2000, timeout: 2000 };
export const watchers = ['client'];

export async function server({ host, port }, { interval }) {
  const http = createServer((_request, response) => {
    response.writeHead(200, { 'content-type': 'text/event-stream' }).write(':\n\n');
    const comments = setInterval(() => response.write(':\n\n'), interval);
    response.on('close', () => clearInterval(comments));
  });
  await once(http.listen(port, host), 'listening');
}

export function client(context, options) {
  const { host, port, up, down } = context;
  let isOverdue = false;
  const request = get({ host, port, agent: false }, (response) => {
    up(request);
    response.on('error', () => {});
    response.on('data', () => {
      isOverdue = false;
      watchdog.refresh();
    });
  });
  const watchdog = setTimeout(() => {
    isOverdue = true;
    setImmediate(() => isOverdue && request.destroy());
  }, options.interval + options.timeout);
  request.on('error', () => {});
  request.on('close', () => {
    clearTimeout(watchdog);
    down(request, 'closed');
    setTimeout(client, 300 * (0.5 + Math.random()), context, options);
  });
}
