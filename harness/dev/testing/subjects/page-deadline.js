// A healthy client in a page, which ignores the page's events. Tests plant bugs by editing single lines.
export const environment = 'browser';
export const settings = { interval: 15_000, timeout: 10_000 };

export function client({ up, down, offer }) {
  let socket;
  let pings;
  let deadline;
  let retry;

  function open() {
    socket = new WebSocket('ws://example.com/live');
    const own = socket;
    deadline = setTimeout(reconnect, 8000);
    socket.onopen = () => {
      up(own);
      clearTimeout(deadline);
      pings = setInterval(ping, settings.interval);
    };
    socket.onmessage = () => clearTimeout(deadline);
    socket.onclose = reconnect;
  }

  function ping() {
    if (socket?.readyState !== WebSocket.OPEN) return;
    socket.send('ping');
    deadline = setTimeout(reconnect, settings.timeout);
  }

  function giveUp() {
    clearInterval(pings);
    clearTimeout(deadline);
    if (!socket) return;
    socket.onopen = socket.onmessage = socket.onclose = null;
    socket.close();
    down(socket);
    socket = undefined;
  }

  function reconnect() {
    giveUp();
    retry = setTimeout(open, 1000 + 1000 * Math.random());
  }

  function connect() {
    if (socket) return;
    clearTimeout(retry);
    open();
  }

  offer({ connect });
  open();
  return function close() {
    clearTimeout(retry);
    giveUp();
  };
}
