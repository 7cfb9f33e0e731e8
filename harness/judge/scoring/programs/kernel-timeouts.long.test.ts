import { expect, test } from 'vitest';
import { flatline, readLatestResult } from '../../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../../dev/testing/projects.ts';

const SUBJECT = `
import { connect, createServer } from 'node:net';
export const settings = { interval: 600_000, timeout: 600_000, keepalive: false, pings: false, checks: false, lag: 0 };
export const watchers = ['client'];
export function server({ host, port }) {
  const listener = createServer((socket) => socket.on('error', () => {}).pipe(socket));
  return new Promise((resolve) => listener.listen(port, host, resolve));
}
export function client(context, options) {
  const socket = connect(context.port, context.host, () => {
    context.up(socket);
    socket.setKeepAlive(options.keepalive, 60_000);
  });
  const pings = setInterval(() => options.pings && socket.write('ping'), 5000);
  const silence = setTimeout(() => options.checks && socket.destroy(), 20_000);
  socket.on('data', () => silence.refresh()).on('error', () => {});
  socket.on('close', () => {
    clearInterval(pings);
    clearTimeout(silence);
    setTimeout(() => context.down(socket), options.lag);
    setTimeout(client, options.lag + 1000, context, options);
  });
}`;

test.each([
  [
    'keepalive=true,lag=2000',
    ["the kernel's TCP keepalive, not the client, detected the silence of connection #1"],
  ],
  [
    'pings=true',
    ["the kernel's retransmission limit, not the client, detected the silence of connection #1"],
  ],
  ['keepalive=true,pings=true,checks=true,interval=5s,timeout=15s', []],
])(
  'a client with %s passes, and the result says if its kernel detected the silence',
  async (settings, said) => {
    const cwd = createTestFolder();
    writeTestFiles(cwd, { 'subject.mjs': SUBJECT });
    const args = ['run', 'silent', '--system', `./subject.mjs:${settings}`, '--simulate', '--out', 'out'];
    const { exitCode, stdout } = await flatline(args, { cwd });
    expect(exitCode, stdout).toBe(0);
    const warnings = readLatestResult(cwd).scenarios[0].warnings.filter(({ id }) => id === 'kernel-timeout');
    expect(warnings.map(({ message }) => message)).toEqual(said.map((text) => expect.stringContaining(text)));
    for (const text of said) expect(stdout.replace(/\s+/g, ' ')).toContain(text);
  },
);
