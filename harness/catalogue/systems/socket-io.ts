import { defineSystem, milliseconds } from './model/define.ts';

const ABOUT = { version: 'socketio/engine.io@0898a49', source: 'packages/engine.io/lib/server.ts l.184–185' };

/** `onHandshake` in socket.js of engine.io-client 6.6.9; client.py l.227 of python-engineio 4.16.0. */
const FROM_SERVER = 'a Socket.IO client gets pingInterval and pingTimeout from its server';

const CLIENT =
  /\b(?:socket|engine)\.io-client\b|\bsocket\.io(?:\.min)?\.js\b|\bsocket_io_client\b|\bio\.socket\.client\b|\bsocketio\.(?:Async)?(?:Simple)?Client\(/;
const SERVER =
  /["'](?:socket|engine)\.io["']|\bnew Server\b|\bsocketio\.(?:Async)?Server\(|\bflask_socketio\b|@WebSocketGateway\b/;
const ONLY_CLIENT = String.raw`^(?![\s\S]*(?:${SERVER.source}))[\s\S]*(?:${CLIENT.source})`;

/** `io('https://…', { pingTimeout })`, also in a file that starts a server. A server takes no URL. */
const OPTION_OF_CLIENT =
  /\b(?:io\.connect\(|(?:io|ioc|ioClient|Client)\(\s*(?:["'`]|[\w.]{0,50}(?:url|Url|URL)\b))[^;()]{0,1000}\bping(?:Interval|Timeout)\b/;

export default defineSystem({
  title: 'Socket.IO, Engine.IO',
  ...ABOUT,
  verified: 'source',
  protocol: 'probe',
  transport: 'stream',
  crash: { who: 'a client', next: 'its connection is closed' },
  settings: {
    pingTimeout: milliseconds('20s', 'Time to wait for a ping response before closing the connection.', {
      tune: ['2s', '5s', '10s', '20s', '30s', '60s'],
    }),
    pingInterval: milliseconds('25s', 'Time between pings.', {
      tune: ['2s', '5s', '10s', '15s', '25s', '45s'],
    }),
  },
  model: ({ pingInterval, pingTimeout }) => ({
    interval: pingInterval,
    use: 'fixed',
    with: { timeout: pingInterval + pingTimeout, answerTimeout: pingTimeout },
  }),
  limits: 'none',
  libraries: [
    {
      used: new RegExp(`${ONLY_CLIENT}|${OPTION_OF_CLIENT.source}`),
      ignores: { pingTimeout: FROM_SERVER, pingInterval: FROM_SERVER },
      client: {
        ...ABOUT,
        besides: `This file configures a client, and ${FROM_SERVER}. Check the server’s options.`,
      },
    },
    // Python counts in seconds
    { used: /\bping_(?:interval|timeout)["']?\s*[=:]/, bare: 's' },
  ],
});
