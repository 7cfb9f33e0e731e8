// The NATS client with its default of two unanswered pings. The default interval is two minutes.
import { once } from 'node:events';
import { createServer } from 'node:net';
import { connect } from '@nats-io/transport-node';

export const settings = { interval: 5000, timeout: 10_000 };
export const watchers = ['client'];

const INFO = { server_id: 'stub', version: '2.11.0', proto: 1, headers: true, max_payload: 1_048_576 };

/** A stub of nats-server. Its parser expects payloads that contain no line ends. */
export async function server({ host, port, up, down }) {
  const broker = createServer({ noDelay: true }, (socket) => {
    let unread = '';
    const write = (line) => socket.writable && socket.write(`${line}\r\n`);

    function handleLine(line) {
      const [command, subject, id] = line.split(' ');
      if (command === 'PING') write('PONG');
      if (command === 'SUB') up(socket, (text) => write(`MSG ${subject} ${id} ${text.length}\r\n${text}`));
    }

    socket.on('error', () => {});
    socket.on('close', () => down(socket, 'closed'));
    socket.on('data', (data) => {
      const lines = (unread + data).split('\r\n');
      unread = lines.pop();
      for (const line of lines) handleLine(line);
    });
    write(`INFO ${JSON.stringify(INFO)}`);
  });
  await once(broker.listen(port, host), 'listening');
}

export function client({ host, port, up, down }, { interval, timeout }) {
  let connection;
  let retry;
  let isClosed = false;
  const reportUp = () => up(connection, (text) => connection.publish('out', text));

  async function open() {
    try {
      connection = await connect({
        servers: `${host}:${port}`,
        pingInterval: interval,
        maxPingOut: Math.round(timeout / interval),
        maxReconnectAttempts: -1,
      });
    } catch {
      // `waitOnFirstConnect` would retry too, but leaves the application nothing to close meanwhile.
      if (!isClosed) retry = setTimeout(() => void open(), 2000);
      return;
    }
    if (isClosed) return connection.close();
    connection.subscribe('in', { callback() {} });
    reportUp();
    for await (const { type } of connection.status()) {
      if (type === 'disconnect' || type === 'close') down(connection, type);
      if (type === 'reconnect') reportUp();
    }
  }

  void open();
  return () => {
    isClosed = true;
    clearTimeout(retry);
    return connection?.close();
  };
}
