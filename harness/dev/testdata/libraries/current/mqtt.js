// MQTT.js with the broker Aedes, and the default keepalive. Neither has a setting for its timeout, so `timeout`
// only states it: half an interval.
import { once } from 'node:events';
import { createServer } from 'node:net';
import { Aedes } from 'aedes';
import mqtt from 'mqtt';

export const settings = { interval: 60_000, timeout: 30_000 };

export async function server({ host, port, up, down }) {
  const broker = await Aedes.createBroker();
  broker.on('clientReady', (peer) => {
    up(peer, (payload) => peer.publish({ topic: 'down', payload, qos: 0 }, () => {}));
  });
  broker.on('keepaliveTimeout', (peer) => down(peer, 'keepalive timeout'));
  broker.on('clientDisconnect', (peer) => down(peer));
  const listener = createServer(broker.handle);
  await once(listener.listen(port, host), 'listening');
  return () => {
    listener.close();
    broker.close();
  };
}

export function client({ host, port, up, down }, { interval }) {
  const connection = mqtt.connect(`mqtt://${host}:${port}`, { keepalive: interval / 1000 });
  connection.on('connect', () => up(connection, (text) => connection.publish('up', text)));
  connection.on('error', (error) => down(connection, error));
  connection.on('close', () => down(connection));
  return () => connection.end();
}
