/** A watch of real senders: what it says and leaves behind, never how long something took. */
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { spawnFlatline } from '../../../dev/testing/cli.ts';
import { temporaryFolder } from '../../../dev/testing/projects.ts';
import { readEvents } from '../../../judge/watch/events.ts';

const WATCH = ['watch', '-d', 'fixed:timeout=1s', '--flush', '100ms', '--udp', '0', '-o', 'rec'];

/** A watch, and where it listens. */
async function watching(cwd: string, ...flags: string[]) {
  const run = spawnFlatline([...WATCH, ...flags], { cwd });
  let said = '';
  run.stderr!.on('data', (text: Buffer) => (said += text.toString()));
  const place = () => /udp (127\.0\.0\.1:\d+)/.exec(said)?.[1];
  await expect.poll(place).toBeDefined();
  return { run, address: place()! };
}

test('a dead peer stays suspected when the watch was killed, and whoever is alive is not', async () => {
  const cwd = temporaryFolder();
  const eventsOf = (peer: string) =>
    readEvents(join(cwd, 'rec')).flatMap((event) => (event.peer === peer ? event.what : []));
  const first = await watching(cwd);
  const send = (address: string, ...flags: string[]) =>
    spawnFlatline(['trace', 'send', address, '--interval', '50ms', ...flags], { cwd });
  await send(first.address, '--peer', 'db2', '--count', '40');
  await expect.poll(() => eventsOf('db2')).toEqual(['suspected']);
  first.run.kill('SIGKILL');
  await first.run;
  expect(existsSync(join(cwd, 'rec', 'watch.lock'))).toBe(true);

  const second = await watching(cwd);
  // it remembers db2, so this is no new peer
  await send(second.address, '--peer', 'db2', '--count', '5');
  await expect.poll(() => eventsOf('db2').length).toBeGreaterThan(1);
  expect(eventsOf('db2')[1]).toBe('restarted');
  // as nohup wants it
  second.run.kill('SIGHUP');
  await send(second.address, '--peer', 'db3', '--count', '20');
  await expect.poll(() => eventsOf('db3')).toEqual(['suspected']);
  second.run.kill('SIGINT');
  expect((await second.run).exitCode).toBe(0);
  expect(existsSync(join(cwd, 'rec', 'watch.lock'))).toBe(false);

  // whoever is taken off the list is not dead
  writeFileSync(join(cwd, 'peers.txt'), 'db2\n');
  const third = await watching(cwd, '--peers', 'peers.txt');
  await expect.poll(() => eventsOf('db3')).toEqual(['suspected', 'gone']);
  third.run.kill('SIGINT');
  await third.run;
});
