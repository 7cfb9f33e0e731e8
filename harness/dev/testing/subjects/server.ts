/** A server that monitors its clients through their UDP heartbeats. Usage: server.ts <bug> */
import { createSocket } from 'node:dgram';

const [bug] = process.argv.slice(2);
const PORT = 7000;
const TIMEOUT_MS = bug === 'too-slow' ? 3000 : 600;

interface Client {
  readonly pid: string;
  readonly heardAt: number;
}

const clients = new Map<string, Client>();
const trusted = new Set<string>();
const banned = new Set<string>();
let suspicions = 0;

/**
 * Returns whether the planted bug `flaps` makes the server suspect all clients right now. The bug does so 40%
 * of the time, in periods of 1 s, which are too few to exceed the limit on the false-positive rate.
 */
function isFlapping(): boolean {
  return bug === 'flaps' && performance.now() % 2500 > 1500;
}

function hear(name: string, pid: string): void {
  const previous = clients.get(name);
  const hasRestarted = previous !== undefined && previous.pid !== pid;
  if (bug === 'grudge-after-restart' && hasRestarted) banned.add(name);
  if (bug === 'grudge-after-partition' && previous && !hasRestarted && !trusted.has(name)) banned.add(name);
  clients.set(name, { pid, heardAt: performance.now() });
  if (trusted.has(name) || banned.has(name) || isFlapping()) return;
  trusted.add(name);
  console.log(`client ${name} connected`);
}

function checkClients(): void {
  if (bug === 'never-suspects' || (bug === 'stops-suspecting' && suspicions > 0)) return;
  for (const name of trusted) {
    if (bug === 'always-suspects') banned.add(name);
    const isSilent = performance.now() - clients.get(name)!.heardAt >= TIMEOUT_MS;
    if (!isSilent && !banned.has(name) && !isFlapping()) continue;
    trusted.delete(name);
    suspicions++;
    console.log(`client ${name} gone`);
  }
}

const socket = createSocket('udp4', (message) => hear(...(String(message).split(' ') as [string, string])));
socket.bind(PORT, () => console.log('listening'));
// Defer the check, so that heartbeats queued during a stall of this process are read first.
setInterval(() => setImmediate(checkClients), 50);
