import { defineSystem, millisecondsSetting } from './model/define.ts';

const ABOUT = { version: 'engine.io 6.6.13', source: 'server.js; socket.js schedulePing, resetPingTimeout' };

/**
 * The message that explains why the ping options have no effect in a Socket.IO client. Sources: `onHandshake`
 * in socket.js of engine.io-client 6.6.9, and client.py l.227 of python-engineio 4.16.0.
 */
const SET_BY_SERVER_REASON = 'a Socket.IO client gets pingInterval and pingTimeout from its server';

const CLIENT =
  /\b(?:socket|engine)\.io-client\b|\bsocket\.io(?:\.min)?\.js\b|\bsocket_io_client\b|\bio\.socket\.client\b|\bsocketio\.(?:Async)?(?:Simple)?Client\(/;
const SERVER =
  /["'](?:socket|engine)\.io["']|\bnew Server\b|\bsocketio\.(?:Async)?Server\(|\bflask_socketio\b|@WebSocketGateway\b/;
const ONLY_CLIENT = String.raw`^(?![\s\S]*(?:${SERVER.source}))[\s\S]*(?:${CLIENT.source})`;

/**
 * Matches ping options that are passed to a client, as in `io('https://…', { pingTimeout })`, even in a file
 * that also starts a server. The URL identifies a client, because a server takes no URL.
 */
const CLIENT_OPTION =
  /\b(?:io\.connect\(|(?:io|ioc|ioClient|Client)\(\s*(?:["'`]|[\w.]{0,50}(?:url|Url|URL)\b))[^;()]{0,1000}\bping(?:Interval|Timeout)\b/;

export default defineSystem({
  title: 'Socket.IO, Engine.IO',
  ...ABOUT,
  verified: 'source',
  protocol: 'probe',
  transport: 'stream',
  crash: { who: 'a client', watcher: 'the server', next: 'its connection is closed' },
  settings: {
    pingTimeout: millisecondsSetting(
      '20s',
      'Time to wait for a ping response before closing the connection.',
      {
        tune: ['2s', '5s', '10s', '20s', '30s', '60s'],
      },
    ),
    pingInterval: millisecondsSetting('25s', 'Time between pings.', {
      tune: ['2s', '5s', '10s', '15s', '25s', '45s'],
    }),
  },
  model: ({ pingInterval, pingTimeout }) => ({
    interval: pingInterval,
    deadlineFrom: 'probe',
    waits: 'fixed-delay',
    use: 'fixed',
    with: { timeout: pingInterval + pingTimeout, answerTimeout: pingTimeout },
  }),
  limits: 'none',
  libraries: [
    {
      used: new RegExp(`${ONLY_CLIENT}|${CLIENT_OPTION.source}`),
      ignores: { pingTimeout: SET_BY_SERVER_REASON, pingInterval: SET_BY_SERVER_REASON },
      client: {
        ...ABOUT,
        besides: `This file configures a client, and ${SET_BY_SERVER_REASON}. Check the server’s options.`,
      },
    },
    // The Python packages take these values in seconds.
    { used: /\bping_(?:interval|timeout)["']?\s*[=:]/, bare: 's' },
  ],
});
