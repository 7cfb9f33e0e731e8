// MQTT.js with the broker Aedes. Neither has a setting for its timeout, so `timeout` only states it: half an
// interval. Before version 5.6, the client waits a whole interval.
import { once } from 'node:events';
import { createServer } from 'node:net';
import { Aedes } from 'aedes';
import mqtt from 'mqtt';

export const settings = { interval: 4000, timeout: 2000, reschedulePings: true };

export async function server({ host, port, up, down }) {
  const broker = await Aedes.createBroker();
  broker.on('clientReady', (peer) => {
    up(peer, (payload) => peer.publish({ topic: 'down', payload, qos: 0 }, () => {}));
  });
  broker.on('keepaliveTimeout', (peer) => down(peer, 'keepalive timeout'));
  broker.on('clientDisconnect', (peer) => down(peer));
  await once(createServer(broker.handle).listen(port, host), 'listening');
}

export function client({ host, port, up, down }, { interval, reschedulePings }) {
  const connection = mqtt.connect(`mqtt://${host}:${port}`, {
    keepalive: interval / 1000,
    reschedulePings,
    reconnectPeriod: 200,
  });
  connection.on('connect', () => up(connection, (text) => connection.publish('up', text)));
  connection.on('error', (error) => down(connection, error));
  connection.on('close', () => down(connection));
}
