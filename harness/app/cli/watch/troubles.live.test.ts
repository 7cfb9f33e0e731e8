/**
 * Checks that `flatline watch` reports problems of its own machine, such as a full disk, and leaves its files
 * intact.
 */
import { createSocket } from 'node:dgram';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { waitForWatchPorts } from '../../../dev/testing/printed-ports.ts';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import { mountSmallDisk } from '../../../dev/testing/small-disk.ts';

const bin = fileURLToPath(new URL('../bin.ts', import.meta.url));

test('on a full disk, which has its log too, it goes on, says so to Prometheus, and loses no event', async ({
  skip,
}) => {
  const disk = join(createTestFolder(), 'disk');
  await mountSmallDisk(disk, '8m', skip);
  const flags = '-d fixed:timeout=300ms --interval 50ms --flush 100ms --udp 0 --metrics 0 -o rec --json';
  const command = `exec "$0" --conditions=flatline-source "$1" watch ${flags} > log`;
  const run = execa('sh', ['-c', command, process.execPath, bin], { cwd: disk, reject: false });
  onTestFinished(() => void run.kill('SIGKILL'));
  const { udp, metrics } = await waitForWatchPorts(run.stderr);
  const sum = async (name: string) => {
    const text = await fetch(`http://127.0.0.1:${metrics}/metrics`).then(
      (answer) => answer.text(),
      () => '',
    );
    const rows = [...text.matchAll(new RegExp(`^${name}\\{.*\\} (\\d+)$`, 'gm'))];
    return rows.length === 0 ? undefined : rows.reduce((all, [, value]) => all + Number(value), 0);
  };
  const socket = createSocket('udp4');
  let peers = Array.from({ length: 100 }, (_, i) => `db${i}`);
  let seq = 0;
  const sending = setInterval(() => {
    seq++;
    for (const peer of peers) socket.send(`${peer} ${seq}`, udp, '127.0.0.1');
  }, 50);
  onTestFinished(() => {
    clearInterval(sending);
    socket.close();
  });
  await expect.poll(() => sum('flatline_heartbeat_gap_seconds_count')).toBeGreaterThan(2000);
  expect(await sum('flatline_recording')).toBe(1);

  expect(() => writeFileSync(join(disk, 'ballast'), Buffer.alloc(9_000_000))).toThrow(/ENOSPC/);
  await expect.poll(() => sum('flatline_recording')).toBe(0);
  // Stop all senders but one. Their suspicion events are too many to fit in the disk blocks that the files
  // already have.
  peers = ['db0'];
  await expect.poll(() => sum('flatline_suspected')).toBe(99);
  const linesOf = (file: string) =>
    readFileSync(join(disk, file), 'utf8')
      .split('\n')
      .slice(0, -1)
      .map((line) => JSON.parse(line));
  await expect.poll(() => readFileSync(join(disk, 'rec/events.jsonl'), 'utf8')).toMatch(/(^|\n)$/);

  rmSync(join(disk, 'ballast'));
  await expect.poll(() => sum('flatline_recording')).toBe(1);
  run.kill('SIGINT');
  expect((await run).exitCode).toBe(0);
  const events = linesOf('rec/events.jsonl');
  expect(
    new Set(events.flatMap(({ event, peer }) => (event === 'suspected' ? peer : []))).size,
  ).toBeGreaterThanOrEqual(99);
  expect(linesOf('log')).toEqual(events);
});
