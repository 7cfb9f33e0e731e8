// nes with its default heartbeat.
import Hapi from '@hapi/hapi';
import Nes from '@hapi/nes';

export const settings = { interval: 15_000, timeout: 5000 };

export async function server({ host, port, up, down }, { interval, timeout }) {
  const hapi = Hapi.server({ host, port });
  await hapi.register({
    plugin: Nes,
    options: {
      heartbeat: { interval, timeout },
      onConnection: (socket) => up(socket, (text) => socket.send(text).catch(() => {})),
      onDisconnection: (socket) => down(socket),
      onMessage: () => 'ok',
    },
  });
  await hapi.start();
  return () => hapi.stop();
}

export function client({ host, port, up, down }, { interval, timeout }) {
  const nes = new Nes.Client(`ws://${host}:${port}`, { timeout: interval + timeout });
  nes.onConnect = () => up(nes, (text) => nes.message(text).catch(() => {}));
  nes.onDisconnect = (_willReconnect, { explanation }) => down(nes, explanation);
  nes.onError = () => {};
  nes.connect({ timeout: interval + timeout }).catch(() => {});
  return () => nes.disconnect();
}
