import { once } from 'node:events';
import rhea from 'rhea';

// rhea sends a frame every idle_time_out / 2, and gives up after idle_time_out.
export const settings = { interval: 5000, timeout: 5000 };

export async function server({ host, port, up, down }, { interval, timeout }) {
  const container = rhea.create_container();
  container.on('connection_open', ({ connection }) => up(connection));
  for (const event of ['disconnected', 'connection_close']) container.on(event, ({ connection }) => down(connection, event));
  container.on('error', () => {});
  await once(container.listen({ host, port, idle_time_out: interval + timeout }), 'listening');
}

export function client({ host, port, up, down }, { interval, timeout }) {
  const container = rhea.create_container();
  container.on('connection_open', ({ connection }) => up(connection));
  for (const event of ['disconnected', 'connection_close']) container.on(event, ({ connection }) => down(connection, event));
  container.on('error', () => {});
  const connection = container.connect({ host, port, idle_time_out: interval + timeout, max_reconnect_delay: 2000 });
  return () => connection.close();
}
