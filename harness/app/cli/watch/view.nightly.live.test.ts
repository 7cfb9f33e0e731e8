/** Tests the interactive view in unusual terminals, and during a live run. */
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { inTerminal, LEAVE, onScreen } from '../../../dev/testing/across-tiers/watch-view.ts';
import { JSON_REPORTER_ONLY_FLAGS, readLatestResult, spawnFlatline } from '../../../dev/testing/cli.ts';
import { buildLiveScenarioYaml } from '../../../dev/testing/live-runs.ts';
import { listDescendantProcesses } from '../../../dev/testing/processes.ts';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import { listRecordedSuspicions, readSingleLiveTrial } from '../../../dev/testing/suspicions.ts';
import { readWatchEvents } from '../../../trace/watch/events.ts';

const ENTER = '\x1b[?1049h';

inTerminal('a terminal without cursor movement gets lines', async () => {
  const { run, text, press } = onScreen('watch -d fixed --udp 0 -o rec', createTestFolder(), {
    TERM: 'dumb',
  });
  await expect.poll(text).toContain('watching');
  press('\x03');
  await run;
  expect(text()).not.toContain('\x1b');
});

inTerminal('run --watch shows a live trial, and reaches the same result', async () => {
  const cwd = createTestFolder();
  writeFileSync(join(cwd, 'long.yaml'), buildLiveScenarioYaml('5s'));
  const { run, text } = onScreen(`run long.yaml --watch -o out ${JSON_REPORTER_ONLY_FLAGS.join(' ')}`, cwd);
  const { exitCode } = await run;
  const parts = text().split(ENTER);
  expect(parts).toHaveLength(2);
  const [view = '', after = ''] = parts[1]!.split(LEAVE);
  expect(view).toMatch(/flatline run: 2 peers/);
  expect(view).toMatch(/fault: n2 is paused/);
  expect(view).toMatch(/n2 SUSPECTED after/);
  expect(after).toMatch(/✓ long/);
  const [row] = readLatestResult(cwd).scenarios[0]!.rows;
  const suspicions = listRecordedSuspicions(readSingleLiveTrial(cwd));
  expect(suspicions.map(({ peer }) => peer)).toContain('n2');
  expect(row!.metrics['false_positives']!.value).toBe(suspicions.length);
  expect(exitCode).toBe(0);
});

inTerminal('a terminal that hangs stops neither the recording nor its end', async () => {
  const cwd = createTestFolder();
  const { run, text, press } = onScreen('watch -d fixed:timeout=300ms --udp 0 -o rec', cwd);
  const events = () => readWatchEvents(join(cwd, 'rec')).map(({ what }) => what);
  await expect.poll(text).toMatch(/udp 127\.0\.0\.1:\d+\D/);
  const [, port] = /udp 127\.0\.0\.1:(\d+)/.exec(text())!;
  run.stdout.pause();
  // Each key press draws a whole page, so the unread output fills the terminal's buffer.
  press('?'.repeat(1000));
  const send = () =>
    spawnFlatline([
      'trace',
      'send',
      `127.0.0.1:${port}`,
      '--peer',
      'db1',
      '--count',
      '30',
      '--interval',
      '50ms',
    ]);
  await send();
  await expect.poll(events).toContain('suspected');
  const watch = (await listDescendantProcesses(run.pid!)).find(({ command }) => command.includes(' watch '))!;
  process.kill(watch.pid, 'SIGTERM');
  const complete = () => readdirSync(join(cwd, 'rec')).filter((name) => name.endsWith('.fltrace'));
  await expect.poll(complete).toHaveLength(1);
  run.kill('SIGKILL');
  run.stdout.resume();
  await run;
});
