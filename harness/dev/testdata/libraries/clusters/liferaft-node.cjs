// Each packet is one datagram. The log is the library's own, in memory, as in its tests.
const { createSocket } = require('node:dgram');
const Raft = require('liferaft');
const Log = require('liferaft/log');
const memdown = require('memdown');

const PORT = 7000;
const [settings, me, ...peers] = process.argv.slice(2);
const { heartbeat, electionMin, electionMax } = JSON.parse(settings);
const socket = createSocket('udp4');

class UdpRaft extends Raft {
  write(packet) {
    socket.send(JSON.stringify({ packet, isReply: false }), PORT, this.address);
  }
}

const raft = new UdpRaft(me, {
  heartbeat,
  'election min': electionMin,
  'election max': electionMax,
  Log,
  adapter: memdown,
});
for (const peer of peers) raft.join(peer);

const suspected = new Set(peers);
socket.on('message', (message, { address }) => {
  const { packet, isReply } = JSON.parse(message);
  if (suspected.delete(address)) console.log(address, 'is up');
  raft.emit('data', packet, async (answer) => {
    // For a stale term, the library passes a promise of the reply.
    const reply = await answer;
    if (reply && !isReply) socket.send(JSON.stringify({ packet: reply, isReply: true }), PORT, address);
  });
});

// A follower gives up its leader after a timeout, or when another node begins a newer term.
raft.on('leader change', (_, previous) => {
  if (!previous || previous === me) return;
  suspected.add(previous);
  console.log(previous, 'is down');
});
raft.on('state change', (state) => console.log('state', Raft.states[state], 'in term', raft.term));
raft.on('error', () => {});
socket.bind(PORT, me, () => console.log('ready'));
