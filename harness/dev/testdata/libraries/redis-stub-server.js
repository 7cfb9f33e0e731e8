// A stub of Redis in Node.js, so that a client of Redis can run in virtual time.
import { once } from 'node:events';
import { createServer } from 'node:net';

const INFO = 'loading:0\r\n';
const REPLIES = {
  hello: "-ERR unknown command 'HELLO'\r\n",
  info: `$${INFO.length}\r\n${INFO}\r\n`,
  ping: '+PONG\r\n',
};

/** Answers each command. The parser expects arrays of bulk strings that contain no line ends. */
function serve(socket) {
  let unread = '';
  socket.on('error', () => {});
  socket.on('data', (data) => {
    const lines = (unread + data).split('\r\n');
    for (;;) {
      // A command has a line with the number of its arguments, and two lines for each argument.
      const lineCount = 1 + 2 * Number(lines[0].slice(1));
      if (lines.length <= lineCount) break;
      const name = lines.splice(0, lineCount)[2].toLowerCase();
      socket.write(REPLIES[name] ?? '+OK\r\n');
    }
    unread = lines.join('\r\n');
  });
}

export async function server({ host, port }) {
  await once(createServer(serve).listen(port, host), 'listening');
}
