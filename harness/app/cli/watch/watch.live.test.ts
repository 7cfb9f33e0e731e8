/**
 * Tests `flatline watch` with real senders. The tests check output and files but no durations, which depend
 * on the machine.
 */
import { createSocket } from 'node:dgram';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { spawnFlatline } from '../../../dev/testing/cli.ts';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import { writeSimulatedWatchFolder } from '../../../dev/testing/watched.ts';
import { readWatchEvents } from '../../../trace/watch/events.ts';

const WATCH = ['watch', '-d', 'fixed:timeout=1s', '--flush', '100ms', '--udp', '0', '-o', 'rec'];

/** Starts `flatline watch`, and returns the process with the address on which it listens. */
async function watching(cwd: string, ...flags: string[]) {
  const run = spawnFlatline([...WATCH, ...flags], { cwd });
  let said = '';
  run.stderr!.on('data', (text: Buffer) => (said += text.toString()));
  const place = () => /udp (127\.0\.0\.1:\d+)/.exec(said)?.[1];
  await expect.poll(place).toBeDefined();
  return { run, address: place()! };
}

test('a dead peer stays suspected when the watch was killed, and whoever is alive is not', async () => {
  const cwd = createTestFolder();
  const eventsOf = (peer: string) =>
    readWatchEvents(join(cwd, 'rec')).flatMap((event) => (event.peer === peer ? event.what : []));
  const first = await watching(cwd);
  const send = (address: string, ...flags: string[]) =>
    spawnFlatline(['trace', 'send', address, '--interval', '50ms', ...flags], { cwd });
  await send(first.address, '--peer', 'db2', '--count', '40');
  await expect.poll(() => eventsOf('db2')).toEqual(['suspected']);
  first.run.kill('SIGKILL');
  await first.run;
  expect(existsSync(join(cwd, 'rec', 'watch.lock'))).toBe(true);

  const second = await watching(cwd);
  // The second watch remembers db2 from the first, so it reports a restart instead of a new peer.
  await send(second.address, '--peer', 'db2', '--count', '5');
  await expect.poll(() => eventsOf('db2').length).toBeGreaterThan(1);
  expect(eventsOf('db2')[1]).toBe('restarted');
  // Without a terminal, as under nohup, the watch survives SIGHUP.
  second.run.kill('SIGHUP');
  await send(second.address, '--peer', 'db3', '--count', '20');
  await expect.poll(() => eventsOf('db3')).toEqual(['suspected']);
  second.run.kill('SIGINT');
  expect((await second.run).exitCode).toBe(0);
  expect(existsSync(join(cwd, 'rec', 'watch.lock'))).toBe(false);

  // A peer that is removed from --peers is reported as gone, and is not treated as dead.
  writeFileSync(join(cwd, 'peers.txt'), 'db2\n');
  const third = await watching(cwd, '--peers', 'peers.txt');
  await expect.poll(() => eventsOf('db3')).toEqual(['suspected', 'gone']);
  third.run.kill('SIGINT');
  await third.run;
});

test('the time that it takes to recall a recording does not put the clock of a watch back', async () => {
  const cwd = createTestFolder();
  const peers = Array.from({ length: 100 }, (_, i) => `db${i}`);
  writeSimulatedWatchFolder(join(cwd, 'rec'), {
    peers,
    length: 1_200_000,
    startedAt: Date.now() - 1_260_000,
  });
  const { run, address } = await watching(cwd, '--peers', '192.0.2.0/24');
  const socket = createSocket('udp4');
  onTestFinished(() => void socket.close());
  const sentAt = Date.now();
  for (const seq of [0, 1, 2]) socket.send(`new ${seq}`, Number(address.split(':')[1]), '127.0.0.1');
  const notes = () => readWatchEvents(join(cwd, 'rec')).filter(({ text }) => text?.startsWith('ignores'));
  await expect.poll(notes).toHaveLength(1);
  // Allow a few ms of tolerance, because event times are rounded to whole milliseconds.
  expect(notes()[0]!.at).toBeGreaterThanOrEqual(sentAt - 5);
  run.kill('SIGINT');
  await run;
});
