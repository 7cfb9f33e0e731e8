/** Tests the interactive view of `flatline watch` in a real terminal, which the `script` program provides. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { inTerminal, LEAVE, onScreen } from '../../../dev/testing/across-tiers/watch-view.ts';
import { spawnFlatline } from '../../../dev/testing/cli.ts';
import { findSurvivingProcesses, listDescendantProcesses } from '../../../dev/testing/processes.ts';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import { readWatchEvents } from '../../../trace/watch/events.ts';

inTerminal('ends when its terminal is closed, says so, and frees its folder', async () => {
  const cwd = createTestFolder();
  const { run, text } = onScreen('watch -d fixed:timeout=1s --udp 0 -o rec', cwd);
  await expect.poll(text).toMatch(/udp 127\.0\.0\.1:\d+/);
  const children = await listDescendantProcesses(run.pid!);
  run.kill('SIGKILL');
  expect(await findSurvivingProcesses(children)).toEqual([]);
  expect(readdirSync(join(cwd, 'rec')).sort()).toEqual(['events.jsonl', 'watch.running']);
  expect(readWatchEvents(join(cwd, 'rec')).at(-1)!.text).toContain('terminal');
});

inTerminal('under npm, names the closed terminal also if it loses its parent before any SIGHUP', async () => {
  const cwd = createTestFolder();
  // The outer shell leads the session, and ignores the SIGHUP. The inner one stands for npm.
  const launch = (flatline: string) => `trap '' HUP; sh -c '${flatline}; :'; exec sleep 120`;
  const env = { npm_lifecycle_event: 'watch' };
  const { run, text } = onScreen('watch -d fixed:timeout=1s --udp 0 -o rec', cwd, env, launch);
  await expect.poll(text).toMatch(/udp 127\.0\.0\.1:\d+/);
  const [leader, npm, watch] = await listDescendantProcesses(run.pid!);
  onTestFinished(() => void process.kill(leader!.pid, 'SIGKILL'));
  run.kill('SIGKILL');
  await run;
  process.kill(npm!.pid, 'SIGKILL');
  expect(await findSurvivingProcesses([watch!])).toEqual([]);
  expect(readWatchEvents(join(cwd, 'rec')).at(-1)?.text).toContain('terminal');
});

inTerminal('shows who is suspected, answers keys, and leaves its last view', async () => {
  const cwd = createTestFolder();
  const { run, text, press } = onScreen('watch -d fixed:timeout=300ms --interval 100ms --udp 0 -o rec', cwd);
  await expect.poll(text).toMatch(/udp 127\.0\.0\.1:\d+/);
  const [, port] = /udp 127\.0\.0\.1:(\d+)/.exec(text())!;
  const sender = spawnFlatline(['trace', 'send', `127.0.0.1:${port}`, '--peer', 'db1', '--count', '15']);
  await expect.poll(text).toContain('SUSPECTED: db1');
  await sender;
  press('?');
  await expect.poll(text).toContain('suspected: the peer has exceeded');
  press('?');
  press('\r');
  await expect.poll(text).toMatch(/flatline explain rec --peer db1[\s\S]*heartbeats from db1/);
  press('q');
  const { exitCode } = await run;
  expect(exitCode).toBe(0);
  const last = text().slice(text().lastIndexOf(LEAVE));
  expect(last).toMatch(/flatline watch: 1 peer[\s\S]*SUSPECTED: db1[\s\S]*!>db1/);
  expect(readWatchEvents(join(cwd, 'rec')).map(({ what }) => what)).toContain('suspected');
  expect(readdirSync(join(cwd, 'rec')).filter((name) => name.endsWith('.part'))).toEqual([]);
});
