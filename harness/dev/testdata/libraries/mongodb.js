// The server monitor of the MongoDB driver. mongod keeps its data in the directory of this file.
import { MongoClient } from 'mongodb';

export const settings = { interval: 500, timeout: 4000 };
export const watchers = ['client'];

export const server = {
  command: ['mongod', '--bind_ip', '{host}', '--port', '{port}', '--nounixsocket', '--dbpath', '.'],
};

export async function client({ host, port, up, down }, { interval, timeout }) {
  const mongo = new MongoClient(`mongodb://${host}:${port}`, {
    // Discovery would find the server's own address, and bypass the proxy.
    directConnection: true,
    heartbeatFrequencyMS: interval,
    connectTimeoutMS: timeout,
  });
  mongo.on('serverHeartbeatSucceeded', () => up(mongo));
  mongo.on('serverHeartbeatFailed', ({ failure }) => down(mongo, failure));
  await mongo.connect();
}
