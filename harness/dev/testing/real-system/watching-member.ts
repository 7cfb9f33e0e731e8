/**
 * Runs either a server that answers pings, or a client that watches it and never names it.
 * Usage: watching-member.ts server | watching-member.ts <logs or exits> <address of the server> <timeout in ms>
 */
import { createSocket } from 'node:dgram';

const PORT = 7000;
const INTERVAL_MS = 50;
const socket = createSocket('udp4');

function runServer(): void {
  socket.on('message', (_, { port, address }) => socket.send('pong', port, address));
  socket.bind(PORT, () => console.log('ready'));
}

function runClient(reaction: string, server: string, timeout: number): void {
  let lastHeard = performance.now();
  let isConnected = false;
  // Ignore errors, because the server may be down.
  socket.on('error', () => undefined);
  socket.on('message', () => {
    if (!isConnected) console.log('connected');
    isConnected = true;
    lastHeard = performance.now();
  });
  socket.connect(PORT, server, () =>
    setInterval(() => {
      socket.send('ping');
      if (performance.now() - lastHeard < timeout) return;
      if (reaction === 'exits') process.exit(1);
      if (isConnected) console.log('connection lost');
      isConnected = false;
    }, INTERVAL_MS),
  );
}

const [role, server, timeout] = process.argv.slice(2);
if (role === 'server') runServer();
else runClient(role!, server!, Number(timeout));
