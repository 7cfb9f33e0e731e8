// rhea at both ends. It sends a frame after half of `idle_time_out`, and gives up after twice that setting, so
// `timeout` must be three times `interval`.
import { once } from 'node:events';
import rhea from 'rhea';

export const settings = { interval: 5000, timeout: 15_000 };

function createContainer({ up, down }) {
  const container = rhea.create_container();
  container.on('connection_open', ({ connection }) => up(connection));
  for (const event of ['disconnected', 'connection_close']) {
    container.on(event, ({ connection }) => down(connection, event));
  }
  container.on('error', () => {});
  return container;
}

export async function server(context, { interval }) {
  const { host, port } = context;
  await once(createContainer(context).listen({ host, port, idle_time_out: 2 * interval }), 'listening');
}

export function client(context, { interval }) {
  const { host, port } = context;
  const connection = createContainer(context).connect({ host, port, idle_time_out: 2 * interval });
  return () => connection.close();
}
