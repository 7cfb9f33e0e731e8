// A correct client in a page. The setting `habits` adds harmless habits and bugs, joined by `+`.
export const environment = 'browser';
export const settings = { interval: 25_000, timeout: 10_000, habits: 'none' };
export const watchers = ['client'];

export async function server({ port }, { interval, timeout, habits }) {
  const { WebSocketServer } = await import('ws');
  new WebSocketServer({ port }).on('connection', (socket) => {
    socket.on('error', () => undefined).on('message', () => socket.send('pong'));
    if (!habits.includes('strict-server')) return;
    const patience = habits.includes('mute-after-stall') ? 3 : 1;
    const limit = setTimeout(() => socket.close(), patience * (interval + timeout));
    socket.on('message', () => limit.refresh()).on('close', () => clearTimeout(limit));
  });
}

export function client(_context, { interval, timeout, habits }) {
  const has = (habit) => habits.split('+').includes(habit);
  let socket;
  let pings;
  let deadline;
  let retry;
  let attempts = 0;
  let isMute = false;

  function ping() {
    if (isMute || (!has('unguarded') && socket?.readyState !== WebSocket.OPEN)) return;
    socket.send('ping');
    deadline = setTimeout(reconnect, timeout);
  }

  function release() {
    clearTimeout(deadline);
    clearTimeout(retry);
    if (!has('leaks-pings')) clearInterval(pings);
    if (!socket) return;
    Object.assign(socket, { onopen: null, onmessage: null, onclose: null });
    if (!has('keeps-socket')) socket.close();
    socket = undefined;
  }

  function reconnect() {
    release();
    retry = setTimeout(connect, 500 + 1000 * Math.random());
  }

  function probe() {
    const other = new WebSocket('wss://status.example.org');
    other.onopen = () => other.close();
  }

  function connect() {
    const host = has('rotates-hosts') ? `node${attempts}.example.com` : 'example.com';
    if (attempts++ > 0 && has('probes')) probe();
    socket = new WebSocket(`wss://${host}`);
    deadline = setTimeout(reconnect, timeout);
    socket.onclose = reconnect;
    socket.onmessage = () => clearTimeout(deadline);
    socket.onopen = () => {
      clearTimeout(deadline);
      pings = setInterval(ping, interval);
    };
  }

  if (has('clock') || has('mute-after-stall')) {
    let tickedAt = Date.now();
    setInterval(() => {
      isMute ||= has('mute-after-stall') && Date.now() - tickedAt > timeout;
      tickedAt = Date.now();
      document.title = String(tickedAt);
    }, 1000);
  }
  if (has('pings-on-offline')) addEventListener('offline', ping);
  connect();
  return () => {
    const last = socket;
    release();
    if (has('late-timer')) setTimeout(() => undefined, 5000);
    if (has('late-send')) setTimeout(() => last.send('late'), 5000);
  };
}
