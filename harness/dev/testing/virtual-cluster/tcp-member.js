/**
 * A node that connects to each peer and expects heartbeats from it. With BUG=close-only, it has no timeout and
 * relies on the connection being closed. Usage: tcp-member.js <own name> <peer>…
 */
import { connect, createServer } from 'node:net';

const PORT = 7000;
const INTERVAL_MS = 100;
const { BUG, TIMEOUT_MS } = process.env;

function watch(peer) {
  const socket = connect(PORT, peer);
  if (BUG !== 'close-only') socket.setTimeout(Number(TIMEOUT_MS), () => socket.destroy());
  socket.once('data', () => console.log(`trusts ${peer}`));
  socket.on('error', ({ code }) => console.error(code));
  socket.on('close', () => {
    console.log(`suspects ${peer}`);
    setTimeout(watch, INTERVAL_MS, peer);
  });
}

createServer((socket) => {
  const timer = setInterval(() => socket.write('.'), INTERVAL_MS);
  socket.on('error', ({ code }) => console.error(code));
  socket.on('close', () => clearInterval(timer));
}).listen(PORT, () => console.log('ready'));
for (const peer of process.argv.slice(3)) watch(peer);
