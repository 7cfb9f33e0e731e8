import Hapi from '@hapi/hapi';
import Nes from '@hapi/nes';

export const settings = { interval: 15000, timeout: 5000 };

export async function server({ host, port, up, down }, { interval, timeout }) {
  const hapi = Hapi.server({ host, port });
  const onConnection = (socket) => up(socket, (text) => socket.send(text).catch(() => {}));
  const options = { heartbeat: { interval, timeout }, onConnection, onDisconnection: (socket) => down(socket), onMessage: () => 'ok' };
  await hapi.register({ plugin: Nes, options });
  await hapi.start();
}

export function client({ host, port, up, down }) {
  const nes = new Nes.Client(`ws://${host}:${port}`);
  nes.onConnect = () => up(nes, (text) => nes.message(text).catch(() => {}));
  nes.onDisconnect = (_, log) => down(nes, log.explanation);
  nes.onError = () => {};
  nes.connect({ timeout: 5000, retries: 12 }).catch(() => {});
  return () => nes.disconnect();
}
