/**
 * A node of a toy system, which suspects any peer that is silent for 400 ms.
 * Usage: member.ts <own name> <name=address>…
 */
import { createSocket } from 'node:dgram';

const PORT = 7000;
const [self, ...others] = process.argv.slice(2);
const peers = others.map((text) => text.split('=') as [string, string]);
const heard = new Map(peers.map(([name]) => [name, performance.now()]));
const suspected = new Set<string>();
const socket = createSocket('udp4');

socket.on('message', (message) => {
  const peer = String(message);
  heard.set(peer, performance.now());
  if (suspected.delete(peer)) console.log(`trusts ${peer}`);
});
socket.bind(PORT, () => console.log('ready'));
setInterval(() => {
  for (const [name, address] of peers) {
    socket.send(self!, PORT, address);
    if (performance.now() - heard.get(name)! < 400 || suspected.has(name)) continue;
    suspected.add(name);
    console.log(`suspects ${name}`);
  }
}, 50);
