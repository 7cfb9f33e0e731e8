import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { flatline } from '../../../dev/testing/cli.ts';
import { generatePatroniLog } from '../../../dev/testing/patroni-log.ts';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import type { SystemRecommendationResult } from '../../../judge/tuning/result.ts';

const HOUR = 3_600_000;

test('a log with a line for each heartbeat is enough for advice', async () => {
  const cwd = createTestFolder();
  const lines = [
    ...generatePatroniLog({
      seed: 1,
      start: '2026-12-01T00:00:00Z',
      length: 48 * HOUR,
      // Three renewals take 8 s. With a retry_timeout of 5 s, the leader would have given up in each of them.
      late: [10, 20, 40].map((hour) => ({ at: hour * HOUR, needed: 8000 })),
      restarts: [{ at: 25 * HOUR, away: 95_000 }],
      failover: { at: 30 * HOUR, lasted: 45_000 },
    }),
  ];
  const half = Math.floor(lines.length / 2);
  writeFileSync(join(cwd, 'patroni.log'), lines.slice(half).join(''));
  writeFileSync(join(cwd, 'patroni.log.1.gz'), gzipSync(lines.slice(0, half).join('')));
  const { exitCode, stdout, stderr } = await flatline(
    ['tune', '--system', 'patroni', 'patroni.log', 'patroni.log.1.gz', '--json'],
    { cwd },
  );
  expect(exitCode, stderr).toBe(0);
  const { decision, options, log } = JSON.parse(stdout) as SystemRecommendationResult;
  expect(decision).toBe('keep');
  const falsePositives = options.map(({ values, figures }) => [
    values['retry_timeout']! / 1000,
    Math.round(figures.falsePositives),
  ]);
  expect(falsePositives).toContainEqual([5, 4]);
  expect(falsePositives).toContainEqual([10, 1]);
  expect(falsePositives.at(-1)).toEqual([45, 0]);
  expect(log!.suspicions).toMatchObject([{ peer: 'pg-1', lasted: null }]);
});

test('settings with which the log would be another one are not in force', async () => {
  const cwd = createTestFolder();
  const log = generatePatroniLog({
    seed: 1,
    start: '2026-12-01T00:00:00Z',
    length: HOUR,
    late: [],
    restarts: [],
    failover: { at: 2 * HOUR, lasted: 0 },
  });
  writeFileSync(join(cwd, 'patroni.log'), [...log].join(''));
  const dcs = { ttl: 20, loop_wait: 10, retry_timeout: 10 };
  writeFileSync(join(cwd, 'patroni.yml'), JSON.stringify({ bootstrap: { dcs } }));
  const { exitCode, stderr } = await flatline(
    ['tune', '--system', 'patroni', 'patroni.log', '--settings', 'patroni.yml'],
    { cwd },
  );
  expect(exitCode).toBe(64);
  expect(stderr).toMatch(/\[invalid-file\]\n +at: patroni\.yml\n +fix: .*patronictl show-config/);
});

test('a log in local time needs its zone', async () => {
  const cwd = createTestFolder();
  const times = ['02:59:30', '02:59:40', '02:59:50', '02:00:00', '02:00:10', '02:00:20'];
  const line = (time) => `2026-10-25 ${time},100 INFO: no action. I am (pg-1), the leader with the lock\n`;
  writeFileSync(join(cwd, 'patroni.log'), times.map(line).join(''));
  const run = (...flags) =>
    flatline(['tune', '--system', 'patroni', 'patroni.log', '--json', ...flags], { cwd });
  const refused = await run();
  expect(refused.exitCode).toBe(64);
  expect(refused.stderr).toMatch(/fix: .*--time-zone/);
  const { stdout, stderr } = await run('--time-zone', 'Europe/Berlin');
  expect(JSON.parse(stdout || '{}'), stderr).toMatchObject({ length: 50_000 });
});
