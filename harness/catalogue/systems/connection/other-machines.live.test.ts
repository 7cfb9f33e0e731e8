/** The programs resolve the name of another machine themselves, to mocks on loopback. */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { readLatestResult, spawnFlatline } from '../../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../../dev/testing/projects.ts';

const SYSTEM = `import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { callOut } from './call-out.mjs';
export const settings = { interval: 500, timeout: 20_000 };
export const watchers = ['client'];
export async function server({ host, port }) {
  await callOut('function');
  await once(createServer((socket) => socket.on('error', () => {})).listen(port, host), 'listening');
}
export const client = { command: 'node client.mjs {host} {port}', up: /^up/, down: /^down/ };`;
const CLIENT = `import { connect } from 'node:net';
import { callOut } from './call-out.mjs';
await callOut('command');
connect(process.argv[3], process.argv[2], () => console.log('up')).on('error', () => {});`;

async function createProject(system: string) {
  const reached = new Set<string>();
  const tcp = createServer((socket) => socket.on('data', (who) => reached.add(`TCP ${who}`)).end());
  await once(tcp.listen(0, '127.0.0.1'), 'listening');
  const udp = createSocket('udp4', (who) => reached.add(`UDP ${who}`));
  await once(udp.bind(0, '127.0.0.1'), 'listening');
  onTestFinished(() => {
    tcp.close();
    udp.close();
  });
  const cwd = createTestFolder();
  writeTestFiles(cwd, {
    'it.yaml': 'warmup: 100ms\nduration: 1s\nstretch: false\n',
    'it.mjs': system,
    'client.mjs': CLIENT,
    'call-out.mjs': `import { createSocket } from 'node:dgram';
      import { once } from 'node:events';
      import { connect } from 'node:net';
      const lookup = (_name, _options, done) => done(null, '127.0.0.1', 4);
      export function reach(who) {
        createSocket({ type: 'udp4', lookup }).send(who, ${udp.address().port}, who + '.invalid');
        const options = { host: who + '.invalid', port: ${tcp.address().port}, lookup, family: 4 };
        return once(connect(options).end(who).resume(), 'close');
      }
      export const callOut = (who) => reach(who).catch(() => {});`,
  });
  const run = (allowed: string) =>
    spawnFlatline(['run', './it.yaml', '--system', './it.mjs', '--out', 'out'], {
      cwd,
      env: { FLATLINE_ALLOW_HOSTS: allowed },
    });
  return { cwd, reached, run };
}

test.each([
  ['function', 'command'],
  ['command', 'function'],
])('a live %s reaches an allowed host, and a %s no other', async (allowed, refused) => {
  const { cwd, reached, run } = await createProject(SYSTEM);
  const { stderr } = await run(`db.invalid, ${allowed}.invalid`);
  expect([...reached].toSorted(), String(stderr)).toEqual([`TCP ${allowed}`, `UDP ${allowed}`]);
  const warning = readLatestResult(cwd).scenarios[0].warnings.find(({ id }) => id === 'kept-on-machine');
  expect(warning?.subjects).toEqual(Array(2).fill(expect.stringContaining(`${refused}.invalid`)));
});

test('an import that needs another machine fails with its line', async () => {
  const { reached, run } = await createProject(
    `${SYSTEM}\nawait (await import('./call-out.mjs')).reach('import');`,
  );
  const { exitCode, stderr } = await run('');
  expect([exitCode, reached.size]).toEqual([64, 0]);
  expect(stderr).toMatch(/import\.invalid.*call-out\.mjs:6.*FLATLINE_ALLOW_HOSTS/s);
});
