/**
 * The second process of a node. It appends each start to a file, shuts down in 300 ms, and announces its node as
 * the leader when it receives `lead`.
 */
import { appendFileSync, readFileSync } from 'node:fs';
import { createServer } from 'node:net';

appendFileSync('starts', '.');
process.on('SIGTERM', () => {
  setTimeout(() => {
    console.log('stopped gracefully');
    process.exit();
  }, 300);
});
createServer((socket) => {
  socket.once('data', (request) => {
    if (String(request) === 'lead') console.log('leading');
    socket.end('ok');
  });
}).listen(7001, () => console.log(`ready after start ${readFileSync('starts').length}`));
