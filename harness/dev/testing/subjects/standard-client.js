// A client on the standard WebSocket, which is correct unless a setting plants a bug.
export const settings = {
  interval: 25_000,
  timeout: 10_000,
  stopsAfterFirstAttempt: false,
  maxFailures: Infinity,
  lacksTimeout: false,
  lacksConnectDeadline: false,
  cancelsRetryOnSend: false,
  offersRetry: false,
  exitDelay: 0,
};

export function client({ offer }, options) {
  let socket;
  let pings;
  let deadline;
  let retry;
  let wasOpen = false;
  let failures = 0;

  function abandon() {
    clearInterval(pings);
    clearTimeout(deadline);
    clearTimeout(retry);
    for (const handler of ['onopen', 'onmessage', 'onclose', 'onerror']) socket[handler] = null;
    socket.close();
  }
  function reconnect() {
    abandon();
    if ((options.stopsAfterFirstAttempt && !wasOpen) || ++failures > options.maxFailures) return;
    retry = setTimeout(open, 2000 + 2000 * Math.random());
  }
  function ping() {
    if (socket.readyState !== WebSocket.OPEN) return;
    socket.send('ping');
    if (!options.lacksTimeout) deadline = setTimeout(reconnect, options.timeout);
  }
  function open() {
    socket = new WebSocket('ws://localhost:8080');
    if (!options.lacksConnectDeadline) deadline = setTimeout(reconnect, 20_000);
    socket.onopen = () => {
      wasOpen = true;
      failures = 0;
      clearTimeout(deadline);
      pings = setInterval(ping, options.interval);
    };
    socket.onmessage = () => clearTimeout(deadline);
    socket.onclose = reconnect;
    socket.onerror = reconnect;
  }

  open();
  offer({
    // The name says nothing: this function only sends.
    connect() {
      if (socket.readyState === WebSocket.OPEN) socket.send('note');
      else if (options.cancelsRetryOnSend) clearTimeout(retry);
    },
  });
  if (options.offersRetry) offer({ retry: () => socket.readyState === WebSocket.CLOSED && open() });
  return () => {
    abandon();
    setTimeout(() => {}, options.exitDelay);
  };
}
