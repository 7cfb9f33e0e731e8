/**
 * A node that pings its peers over UDP, and suspects one that has missed five pings in a row. With BUG=no-reset, a
 * reply does not reset that count. BUG=window and BUG=hasty are correct: they count the misses of the last 100
 * pings, and suspect at the first.
 */
import { createSocket } from 'node:dgram';

const PORT = 7000;
const INTERVAL_MS = 100;
const { BUG } = process.env;
const MAX_MISSES = BUG === 'hasty' ? 1 : 5;
const [self, ...names] = process.argv.slice(2);
const peers = new Map(names.map((name) => [name, { misses: [], hasReplied: true, isSuspected: false }]));
const socket = createSocket('udp4');
let round = 0;

socket.on('message', (message) => {
  const [kind, sender] = String(message).split(' ');
  if (kind === 'ping') return socket.send(`pong ${self}`, PORT, sender);
  const peer = peers.get(sender);
  peer.hasReplied = true;
  if (BUG !== 'no-reset' && BUG !== 'window') peer.misses = [];
  if (peer.isSuspected) console.log(`trusts ${sender}`);
  peer.isSuspected = false;
});
socket.bind(PORT, () => console.log('ready'));

setInterval(() => {
  round++;
  for (const [name, peer] of peers) {
    if (BUG === 'window') peer.misses = peer.misses.filter((missed) => missed > round - 100);
    if (!peer.hasReplied && peer.misses.push(round) >= MAX_MISSES && !peer.isSuspected) {
      peer.isSuspected = true;
      console.log(`suspects ${name}`);
    }
    peer.hasReplied = false;
    socket.send(`ping ${self}`, PORT, name);
  }
}, INTERVAL_MS);
