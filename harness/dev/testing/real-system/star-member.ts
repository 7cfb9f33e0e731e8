/**
 * Runs either a server that suspects silent clients, or a client that sends it heartbeats.
 * Usage: star-member.ts server <timeout in ms> | star-member.ts client <own name> <address of the server>
 */
import { createSocket } from 'node:dgram';

const PORT = 7000;
const INTERVAL_MS = 50;
const socket = createSocket('udp4');

function runServer(timeout: number): void {
  const lastHeard = new Map<string, number>();
  socket.on('message', (message) => {
    const client = String(message);
    if (!lastHeard.has(client)) console.log(`trusts ${client}`);
    lastHeard.set(client, performance.now());
  });
  socket.bind(PORT, () => console.log('ready'));
  setInterval(() => {
    for (const [client, at] of lastHeard) {
      if (performance.now() - at < timeout) continue;
      lastHeard.delete(client);
      console.log(`suspects ${client}`);
    }
  }, INTERVAL_MS);
}

function runClient(name: string, server: string): void {
  // Ignore errors, because the server may not be listening yet.
  socket.on('error', () => undefined);
  socket.connect(PORT, server, () => {
    console.log('ready');
    setInterval(() => socket.send(name), INTERVAL_MS);
  });
}

const [role, first, second] = process.argv.slice(2);
if (role === 'server') runServer(Number(first));
else runClient(first!, second!);
