import { execa } from 'execa';
import { expect, test } from 'vitest';

/** A server loses its first client, reads from its second in the same turn, and then closes that too. */
const buildProgram = (loseFirst) => `
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { LiveProbe } from ${JSON.stringify(import.meta.resolve('./role-probe.ts'))};

const { probe } = new LiveProbe(() => {});
const server = createServer().listen(0, '127.0.0.1');
await once(server, 'listening');
async function open() {
  const client = connect(server.address().port, '127.0.0.1');
  const [[socket]] = await Promise.all([once(server, 'connection'), once(client, 'connect')]);
  return { client, socket: socket.resume().on('error', () => {}), port: client.localPort };
}
const first = await open();
const second = await open();
first.socket.on('close', () => {
  console.log([first, second].map(({ port }) => probe.trigger.ports.includes(port)).join());
  process.exit();
});
setImmediate(() => {
  first.client.${loseFirst}();
  second.client.write('heartbeat');
});`;

test.each(['destroy', 'resetAndDestroy'])(
  'after %s of a client, the close event has its connection as the trigger, not the one that was read last',
  async (loseFirst) => {
    const { stdout } = await execa(process.execPath, ['--input-type=module'], {
      input: buildProgram(loseFirst),
    });
    expect(stdout).toBe('true,false');
  },
);
