/**
 * A node that sends UDP heartbeats, and leads while it has the lowest name among the nodes that it trusts.
 * With BUG=no-reelection, only n1 ever leads. With BUG=all-lead, every node leads. With BUG=never-yields, a
 * leader never steps down. With BUG=wall-clock, a node takes over only if `Date` shows that it has waited.
 * With BUG=quorum, which is correct, a node leads only while it trusts a majority. With BUG=only-joins, a restarted
 * node never leads.
 */
import { createSocket } from 'node:dgram';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';

const PORT = 7000;
const INTERVAL_MS = Number(process.env.INTERVAL_MS ?? 100);
const { BUG, TIMEOUT_MS } = process.env;
const peers = JSON.parse(readFileSync('peers.json', 'utf8'));
const self = process.argv[2];
const suspected = new Set();
const timers = new Map(peers.map((peer) => [peer, setTimeout(suspect, Number(TIMEOUT_MS), peer)]));
const socket = createSocket('udp4');
let isLeader = false;
let ledAt = 0;
const onlyJoins = BUG === 'only-joins' && existsSync('has-run');
if (BUG === 'only-joins') writeFileSync('has-run', '');

function suspect(peer) {
  suspected.add(peer);
  console.log(`suspects ${peer}`);
}

function shouldLead() {
  if (onlyJoins || (BUG === 'quorum' && 2 * suspected.size > peers.length)) return false;
  if (BUG === 'all-lead' || (BUG === 'never-yields' && isLeader)) return true;
  if (BUG === 'wall-clock' && !isLeader && Date.now() - ledAt < Number(TIMEOUT_MS)) return false;
  if (BUG === 'no-reelection') return self === 'n1';
  return peers.every((peer) => peer > self || suspected.has(peer));
}

socket.on('message', (message) => {
  const sender = String(message);
  timers.get(sender).refresh();
  if (sender < self) ledAt = Date.now();
  if (suspected.delete(sender)) console.log(`trusts ${sender}`);
});
socket.bind(PORT, () => console.log('ready'));
setInterval(() => {
  for (const peer of peers) socket.send(self, PORT, peer);
  if (shouldLead() === isLeader) return;
  isLeader = !isLeader;
  console.log(isLeader ? 'leading' : 'following');
}, INTERVAL_MS);
