// A healthy connection system with one deadline per connection. Tests plant bugs by editing single lines.
import { once } from 'node:events';
import { connect, createServer } from 'node:net';

export const settings = { interval: 250, timeout: 1000 };

export async function server(context, options) {
  const listener = createServer((socket) => watch(socket, context, options));
  await once(listener.listen(context.port, context.host), 'listening');
}

export function client(context, options) {
  const socket = connect(context.port, context.host);
  watch(socket, context, options);
  socket.on('close', () => setTimeout(client, 200, context, options));
}

function watch(socket, { up, down }, { interval, timeout }) {
  let isOverdue = false;
  const send = (text) => socket.write(`${text}\n`);
  const beats = setInterval(() => send('beat'), interval);
  const deadline = setTimeout(expire, interval + timeout);

  function expire() {
    isOverdue = true;
    setImmediate(giveUp);
  }

  function giveUp() {
    if (isOverdue) socket.destroy();
  }

  function hear() {
    isOverdue = false;
    deadline.refresh();
  }

  send('hello');
  socket.once('data', () => up(socket, send));
  socket.on('data', hear);
  socket.on('error', () => {});
  socket.on('close', () => {
    clearInterval(beats);
    clearTimeout(deadline);
    down(socket, 'closed');
  });
}
