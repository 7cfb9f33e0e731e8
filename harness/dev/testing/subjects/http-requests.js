// Correct heartbeats that are HTTP requests on a pool of connections: a lease that the client renews, or long polls.
import { once } from 'node:events';
import { Agent, createServer, get } from 'node:http';

export const settings = {
  interval: 2000,
  timeout: 2000,
  // The server holds each request for an interval, and the client then asks again.
  longPolling: false,
  // With more than one, the application makes requests too, and the pool grows while answers are late.
  maxSockets: 1,
};
export const watchers = ['client'];

export async function server({ host, port }, { interval, longPolling }) {
  const http = createServer({ keepAliveTimeout: 0 }, (request, response) => {
    const answer = setTimeout(
      () => response.end('ok'),
      longPolling && request.url === '/poll' ? interval : 0,
    );
    response.on('close', () => clearTimeout(answer));
  });
  await once(http.listen(port, host), 'listening');
}

export function client({ host, port, up, down }, { interval, timeout, longPolling, maxSockets }) {
  const agent = new Agent({ keepAlive: true, maxSockets, scheduling: 'fifo' });
  const session = {};

  /** Resolves to whether the server has answered in time. */
  function ask(path, limit) {
    return new Promise((resolve) => {
      const request = get({ host, port, path, agent }, (response) => {
        response.on('error', () => {}).on('end', () => resolve(response.statusCode === 200));
        response.resume();
      });
      // After a stall, timers run before sockets are read.
      const deadline = setTimeout(() => setImmediate(() => request.destroy()), limit);
      request.on('error', () => {});
      request.on('close', () => {
        clearTimeout(deadline);
        resolve(false);
      });
    });
  }

  async function renew(isUp) {
    const isAnswered = await ask(isUp ? '/poll' : '/open', interval + timeout);
    if (isAnswered) up(session);
    else {
      down(session, 'no answer');
      // The other idle connections are most likely dead too.
      for (const socket of Object.values(agent.freeSockets).flat()) socket.destroy();
    }
    const pause = longPolling ? 0 : interval / 2;
    setTimeout(() => void renew(isAnswered), isAnswered ? pause : 300 * (0.5 + Math.random()));
  }

  void renew(false);
  if (maxSockets > 1) setInterval(() => void ask('/work', interval), interval / 2);
}
