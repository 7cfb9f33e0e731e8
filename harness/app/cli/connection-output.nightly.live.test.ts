/** Tests what only a live run prints about a connection system. */
import { expect, test } from 'vitest';
import {
  DETECTS,
  HEARTBEAT,
  reportScenario,
  SYSTEM,
} from '../../dev/testing/across-tiers/connection-output.ts';
import { flatline } from '../../dev/testing/cli.ts';

test('a pass comes with the detection times and the overhead', async () => {
  const source = HEARTBEAT.replace('timeout: 500', 'timeout: 2000');
  const { exitCode, report, stderr, cwd } = await reportScenario('live', DETECTS, './heartbeat.mjs', source);
  expect(exitCode, stderr).toBe(0);
  expect(report).toMatch(/detection time \w+ [\d.]+ s, \w+ [\d.]+ s overhead .* PASS 1 scenario: 1 passed/);
  expect((await flatline(['report', '--verbose'], { cwd })).stdout).toMatch(/\d B\/s .* \d+ MB/);
  expect(stderr).not.toContain('--settings');
});

test('a repeated trial is reported', async () => {
  const source = `${HEARTBEAT.replace('export function client', 'function connectClient')}
import { existsSync, writeFileSync } from 'node:fs';
export function client(context, options) {
  const marker = new URL('blocked', import.meta.url);
  if (!existsSync(marker)) {
    writeFileSync(marker, '');
    setTimeout(() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 3500), 1500);
  }
  connectClient(context, options);
}`;
  const idle = 'warmup: 500ms\nduration: 8s\nthresholds: { false_positives: <= 0 }';
  const { exitCode, report } = await reportScenario('live', idle, SYSTEM, source);
  expect(exitCode).toBe(0);
  expect(report).toContain('WARNING 1 trial had to be repeated, because timers were');
});
