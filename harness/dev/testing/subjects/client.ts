/** Sends heartbeats to `server.ts`. Usage: client.ts <own name> <address of the server> */
import { createSocket } from 'node:dgram';

const [name, server] = process.argv.slice(2);
const PORT = 7000;
const socket = createSocket('udp4');

// Sending fails with ECONNREFUSED while the server is down.
socket.on('error', (error) => console.log(error.message));
socket.connect(PORT, server, () => {
  setInterval(() => socket.send(`${name} ${process.pid}`), 100);
  console.log('started');
});
