// amqp-connection-manager with its default heartbeat. amqplib tolerates two intervals of silence.
import { connect } from 'amqp-connection-manager';

export { server } from './amqp-stub.js';

export const settings = { interval: 5000, timeout: 5000 };
export const watchers = ['client'];

export function client({ host, port, up, down }, { interval, timeout }) {
  const connection = connect([`amqp://${host}:${port}`], {
    heartbeatIntervalInSeconds: interval / 1000,
    connectionOptions: { timeout: interval + timeout },
  });
  const channel = connection.createChannel({
    setup: (amqpChannel) => amqpChannel.consume('in', () => {}, { noAck: true }),
  });
  const send = (text) => channel.sendToQueue('out', Buffer.from(text)).catch(() => {});
  channel.on('error', () => {});
  connection.on('connect', () => up(connection, send));
  connection.on('disconnect', ({ err }) => down(connection, err));
  return () => connection.close();
}
