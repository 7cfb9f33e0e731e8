/**
 * n1 is a registry whose entries expire, and the other nodes renew theirs over UDP. With BUG=registers-once, a
 * worker ignores that the registry does not know it. With BUG=restores, the registry keeps its entries in a file.
 * With BUG=greets, a worker logs the registry as up, and only with BUG=monitors also as down.
 */
import { createSocket } from 'node:dgram';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';

const PORT = 7000;
const INTERVAL_MS = 100;
const SAVED = 'entries.json';
const { BUG, TIMEOUT_MS } = process.env;
const self = process.argv[2];
const socket = createSocket('udp4');
const entries = new Map();

function addEntry(worker) {
  const expire = () => {
    entries.delete(worker);
    console.log(`suspects ${worker}`);
  };
  entries.set(worker, setTimeout(expire, Number(TIMEOUT_MS)));
  if (BUG === 'restores') writeFileSync(SAVED, JSON.stringify([...entries.keys()]));
}

function runRegistry() {
  if (existsSync(SAVED)) for (const worker of JSON.parse(readFileSync(SAVED, 'utf8'))) addEntry(worker);
  socket.on('message', (message) => {
    const [verb, worker] = String(message).split(' ');
    if (verb === 'register' && !entries.has(worker)) {
      addEntry(worker);
      console.log(`trusts ${worker}`);
    }
    entries.get(worker)?.refresh();
    socket.send(entries.has(worker) ? 'ok' : 'unknown', PORT, worker);
  });
}

function monitorRegistry() {
  let timer;
  socket.on('message', () => {
    console.log('trusts n1');
    clearTimeout(timer);
    if (BUG === 'monitors') timer = setTimeout(() => console.log('suspects n1'), Number(TIMEOUT_MS));
  });
}

function runWorker() {
  if (BUG === 'greets' || BUG === 'monitors') monitorRegistry();
  let isKnown = false;
  socket.on('message', (message) => {
    isKnown = String(message) === 'ok' || BUG === 'registers-once';
  });
  setInterval(() => socket.send(`${isKnown ? 'renew' : 'register'} ${self}`, PORT, 'n1'), INTERVAL_MS);
}

if (self === 'n1') runRegistry();
else runWorker();
socket.bind(PORT, () => console.log('ready'));
