// amqplib: after a heartbeat timeout, the socket stays open until the dead broker closes it.
// Exits 1 if the bug shows, and 0 if not.
import { once } from 'node:events';
import { createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import amqp from 'amqplib';

/** Returns a frame on channel 0 with a method of the class `connection`. */
function encodeMethod(methodId, fields) {
  const payload = [0, 10, 0, methodId, ...fields];
  return Buffer.from([1, 0, 0, 0, 0, 0, payload.length, ...payload, 0xce]);
}

const encodeLongString = (text) => [0, 0, 0, text.length, ...Buffer.from(text)];
const VERSION = [0, 9];
const EMPTY_TABLE = [0, 0, 0, 0];
const START = encodeMethod(10, [
  ...VERSION,
  ...EMPTY_TABLE,
  ...encodeLongString('PLAIN'),
  ...encodeLongString('en_US'),
]);
const TUNE_WITHOUT_LIMITS = encodeMethod(30, Array(8).fill(0));
const OPEN_OK = encodeMethod(41, [0]);

// The broker completes the handshake, and then freezes: it stops answering, and leaves its socket open.
const broker = createServer({ allowHalfOpen: true }, (socket) => {
  const answers = [START, TUNE_WITHOUT_LIMITS, OPEN_OK];
  socket.on('data', () => {
    if (answers.length > 0) socket.write(answers.shift());
  });
});
await once(broker.listen(0, '127.0.0.1'), 'listening');

const model = await amqp.connect(`amqp://127.0.0.1:${broker.address().port}?heartbeat=1`);
const [error] = await once(model, 'error', { signal: AbortSignal.timeout(10_000) });
console.log(`the connection failed: ${error.message}`);
await sleep(35_000);

const hasBug = !model.connection.stream.destroyed;
console.log(hasBug ? 'BUG: the socket is still open 35 s later' : 'OK: the socket is closed');
process.exit(hasBug ? 1 : 0);
