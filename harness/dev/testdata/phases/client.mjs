// A correct ping and pong client. flatline supplies the server.
export const settings = { interval: 25_000, timeout: 10_000, retry: 500 };

export function client({ host, port }, { interval, timeout, retry }) {
  function open() {
    const socket = new WebSocket(`ws://${host}:${port}`);
    let timer = setTimeout(drop, 20_000);
    function drop() {
      clearTimeout(timer);
      socket.onopen = socket.onmessage = socket.onclose = null;
      socket.close();
      setTimeout(open, retry + 1000 * Math.random());
    }
    function ping() {
      socket.send('ping');
      timer = setTimeout(drop, timeout);
    }
    socket.onopen = socket.onmessage = () => {
      clearTimeout(timer);
      timer = setTimeout(ping, interval);
    };
    socket.onclose = drop;
  }
  open();
}
