/**
 * Stores numbers in a file shared by all nodes, so that any node can take over.
 * Usage: store.ts <bug> <own name> <file>
 */
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';

const [bug, name, file] = process.argv.slice(2) as [string, string, string];
const PORT = 7001;

const hasRestarted = existsSync('started');
writeFileSync('started', '');
appendFileSync(file, '');
if (bug === 'loses-data' && hasRestarted) writeFileSync(file, '');
const isReadOnly = bug === 'never-recovers' && (name !== 'n1' || hasRestarted);

function answer(request: string): string {
  if (request === 'read') return readFileSync(file, 'utf8');
  if (isReadOnly) return 'read-only';
  appendFileSync(file, `${Number(request)}\n`);
  return 'ok';
}

createServer((socket) => {
  socket.on('error', () => socket.destroy());
  socket.once('data', (request) => socket.end(answer(String(request).trim())));
}).listen(PORT, () => console.log('listening'));
