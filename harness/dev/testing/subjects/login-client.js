// A TCP client that logs in and then exchanges heartbeats with its server. All its times follow from its settings.
import { once } from 'node:events';
import { connect, createServer } from 'node:net';

export const settings = {
  interval: 10_000,
  timeout: 10_000,
  // One of watches-once, stale-login, uncleared-login, leaks-heartbeat and gives-up.
  bug: 'none',
  // Neither of these changes what the client does on its connection.
  timers: 'direct',
  noise: 'none',
};
export const watchers = ['client'];

const SETTERS = {
  direct: () => setTimeout,
  helper: () => (action, delay) => setTimeout(action, delay),
  closure: () => (action, delay) => setTimeout(() => action(), delay),
  promise: () => (action, delay) => {
    let timer;
    void new Promise((resolve) => {
      timer = setTimeout(resolve, delay);
    }).then(action);
    return timer;
  },
};

export async function server({ host, port }, { interval, timeout }) {
  const listener = createServer((socket) => {
    socket.setTimeout(2 * (interval + timeout), () => socket.destroy());
    socket.on('error', () => {});
    socket.on('data', () => socket.write('ok'));
  });
  await once(listener.listen(port, host), 'listening');
}

export function client({ host, port, up, down }, { interval, timeout, bug, timers, noise }) {
  const later = SETTERS[timers]();
  let socket;
  let connectDeadline;
  let loginDeadline;
  let logins = 0;
  let failures = 0;

  function dial() {
    if (noise === 'log') console.log('dialling');
    const own = connect(port, host);
    socket = own;
    connectDeadline = later(retry, 0.4 * timeout);
    own.on('error', () => {});
    own.on('close', retry);
    own.on('connect', () => {
      clearTimeout(connectDeadline);
      clearTimeout(loginDeadline);
      own.write('login');
      loginDeadline = later(retry, 0.6 * timeout);
    });
    own.once('data', () => {
      if (bug !== 'uncleared-login') clearTimeout(loginDeadline);
      failures = 0;
      exchangeHeartbeats(own, logins++ === 0 || bug !== 'watches-once');
      up(own);
    });
  }

  function exchangeHeartbeats(own, watches) {
    let heartbeat;
    let silence;
    function beat() {
      if (!own.destroyed) own.write('.');
      heartbeat = later(beat, interval);
    }
    function watch() {
      clearTimeout(silence);
      if (watches) silence = later(() => own.destroy(), interval + timeout);
    }
    own.on('data', watch);
    own.on('close', () => {
      if (bug !== 'leaks-heartbeat') clearTimeout(heartbeat);
      clearTimeout(silence);
    });
    beat();
    watch();
  }

  function retry() {
    clearTimeout(connectDeadline);
    if (bug !== 'stale-login') clearTimeout(loginDeadline);
    socket.off('close', retry).destroy();
    down(socket);
    if (bug === 'gives-up' && failures++ > 0) return;
    later(dial, 0.5 * interval * (1 + 0.2 * Math.random()));
  }

  function tick() {
    later(tick, 0.73 * interval);
  }

  if (noise === 'timer') tick();
  dial();
}
