// A correct heartbeat on plain TCP. With `staleIn`, the client has one more time limit, which it forgets to
// clear if the connection ends first. The limit then closes whatever connection the client has by then.
import { once } from 'node:events';
import { connect, createServer } from 'node:net';

const STALE_IN = ['nowhere', 'handshake', 'heartbeat', 'reconnect'];
const RECONNECT_DELAY_MS = 100;

export const settings = {
  interval: 10_000,
  timeout: 10_000,
  // An index into STALE_IN.
  staleIn: 0,
  limit: 30_000,
  // The limit is a stored time that the heartbeat checks, with no timer of its own.
  isStored: false,
  // That time counts heartbeats, so the client does not read a clock either.
  countsTicks: false,
};
export const watchers = ['client'];

export async function server({ host, port }) {
  const listener = createServer((socket) => socket.on('error', () => {}).pipe(socket));
  await once(listener.listen(port, host), 'listening');
}

export function client({ host, port, up, down }, options) {
  const deadlines = new Set();
  let current;
  let ticks = 0;
  const now = () => (options.countsTicks ? ticks * options.interval : performance.now());

  /** Returns a function that clears the limit. */
  function startLimit(place) {
    if (place !== STALE_IN[options.staleIn]) return () => {};
    if (options.isStored) {
      const deadline = { at: now() + options.limit };
      deadlines.add(deadline);
      return () => deadlines.delete(deadline);
    }
    const timer = setTimeout(() => current.destroy(), options.limit);
    return () => clearTimeout(timer);
  }

  function open(clearReconnectLimit = () => {}) {
    const socket = connect(port, host);
    const clearHandshakeLimit = startLimit('handshake');
    const silence = setTimeout(() => socket.destroy(), options.interval + options.timeout);
    let clearHeartbeatLimit = () => {};
    let isUp = false;
    const pings = setInterval(() => {
      ticks++;
      for (const deadline of deadlines)
        if (deadline.at < now() && deadlines.delete(deadline)) socket.destroy();
      clearHeartbeatLimit = startLimit('heartbeat');
      socket.write('ping');
    }, options.interval);
    current = socket;
    socket.write('hello');
    socket.once('data', () => {
      isUp = true;
      clearHandshakeLimit();
      clearReconnectLimit();
      up(socket);
    });
    socket.on('data', () => {
      clearHeartbeatLimit();
      silence.refresh();
    });
    socket.on('error', () => {});
    socket.on('close', () => {
      clearInterval(pings);
      clearTimeout(silence);
      if (isUp) down(socket);
      setTimeout(open, RECONNECT_DELAY_MS, isUp ? startLimit('reconnect') : undefined);
    });
  }
  open();
}
