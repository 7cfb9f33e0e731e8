// rhea: a connection that is closed while it waits to reconnect still reconnects, and then stays open.
// Exits 1 if the bug shows, and 0 if not.
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import rhea from 'rhea';

const sockets = [];
const broker = rhea.create_container();
broker.on('disconnected', () => {});
const server = broker.listen({ host: '127.0.0.1', port: 0 });
server.on('connection', (socket) => sockets.push(socket));
await once(server, 'listening');

const connection = rhea.create_container().connect({ host: '127.0.0.1', port: server.address().port });
await once(connection, 'connection_open');
sockets.pop().destroy();
await once(connection, 'disconnected');

// The first retry comes after 100 ms.
connection.close();
await sleep(5000);

const hasBug = sockets.length > 0;
const openCount = sockets.filter((socket) => !socket.destroyed).length;
console.log(
  `${hasBug ? 'BUG' : 'OK'}: new connections within 5 s of close(): ${sockets.length}, still open: ${openCount}`,
);
process.exit(hasBug ? 1 : 0);
