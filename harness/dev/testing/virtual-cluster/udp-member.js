/**
 * A node that sends UDP heartbeats to its peers, which it reads from `peers.json` in its working directory.
 * With BUG=any-sender, every heartbeat counts for all peers. With BUG=wrong-port, the node sends to a port
 * that no peer binds, and suspects nobody, as if no peer had joined. With BUG=gives-up, it sends nothing to a
 * peer that it suspects.
 */
import { createSocket } from 'node:dgram';
import { readFileSync } from 'node:fs';

const PORT = 7000;
const INTERVAL_MS = Number(process.env.INTERVAL_MS ?? 100);
const { BUG, TIMEOUT_MS } = process.env;
const peers = JSON.parse(readFileSync('peers.json', 'utf8'));
const self = process.argv[2];
const suspected = new Set();
const watched = BUG === 'wrong-port' ? [] : peers;
const timers = new Map(watched.map((peer) => [peer, setTimeout(suspect, Number(TIMEOUT_MS), peer)]));
const socket = createSocket('udp4');

function suspect(peer) {
  suspected.add(peer);
  console.log(`suspects ${peer}`);
}

socket.on('message', (message) => {
  const sender = String(message);
  for (const peer of BUG === 'any-sender' ? peers : [sender]) timers.get(peer).refresh();
  if (suspected.delete(sender)) console.log(`trusts ${sender}`);
});
socket.bind(PORT, () => console.log('ready'));
setInterval(() => {
  const targets = peers.filter((peer) => BUG !== 'gives-up' || !suspected.has(peer));
  for (const peer of targets) socket.send(self, BUG === 'wrong-port' ? PORT + 1 : PORT, peer);
}, INTERVAL_MS);
