/**
 * Tests `compare` on runs whose heartbeat traffic differs. A change that sends more traffic must fail, and a
 * harmless change must pass.
 */
import { expect, test } from 'vitest';
import { CRASH, createProject } from '../../dev/testing/compared-runs.ts';

test('ten times the heartbeats fail, a tenth passes, and every format has the row', async () => {
  const { scenario, run, compare, read } = createProject();
  await run('before');
  await run('same');
  scenario('heartbeat: { interval: 10ms }');
  await run('after');

  const same = await compare('before', 'same', '--strict', '--verbose');
  expect(same.exitCode).toBe(0);
  expect(same.stdout).toMatch(/traffic per node, over UDP +920 B\/s +920 B\/s /);
  expect((await compare('after', 'before')).exitCode).toBe(0);

  const { exitCode, stdout, json } = await compare('before', 'after');
  expect(exitCode).toBe(1);
  expect(stdout).toMatch(/^before → after: .*unpaired, heartbeat interval 100 ms → 10 ms$/m);
  expect(stdout).toMatch(/^traffic per node, over UDP +920 B\/s +9\.2 kB\/s +×10 +worse$/m);
  expect(json()).toMatchObject({ paired: false, scenarios: [{ changes: { interval: { a: 100, b: 10 } } }] });
  expect(stdout).toMatch(/^messages per node +10 msg\/s +100 msg\/s +×10 +worse/m);
  for (const file of ['compare.md', 'compare.html'])
    expect(read(`.flatline/compare/${file}`)).toContain('100 msg/s');
});

test('ten times the size fails against a baseline, on the same trials', async () => {
  const { scenario, run, compare } = createProject();
  await run('before', '--update-baseline');
  scenario('heartbeat: { bytes: 68 }');
  await run('healthy');
  expect((await compare('healthy', '--baseline', '--strict')).exitCode).toBe(0);

  scenario('heartbeat: { bytes: 640 }');
  await run('broken');
  const { exitCode, stdout, json } = await compare('broken', '--baseline');
  expect(exitCode).toBe(1);
  expect(stdout).toMatch(
    /^traffic per node, over UDP +920 B\/s +6\.7 kB\/s +×7\.26 +worse\nbytes per node .* ×10 +worse\n\nFAIL {2}2 worse/m,
  );
  expect(json()).toMatchObject({ paired: true, scenarios: [{ changes: { bytes: { a: 64, b: 640 } } }] });
});

test('other faults stay an error at another interval', async () => {
  const { scenario, run, compare } = createProject();
  await run('before');
  scenario('heartbeat: { interval: 50ms }', CRASH.replace('4s', '5s'));
  await run('edited');
  scenario('', CRASH.replace('4s', '5s'));
  await run('lengthened', '--interval', '1s');
  for (const name of ['edited', 'lengthened']) {
    const { exitCode, stderr } = await compare('before', name);
    expect([exitCode, stderr]).toEqual([64, expect.stringContaining('differ in phases')]);
  }
});

test('a sweep is a reproducible baseline, and is compared at common intervals', async () => {
  const { run, compare, read } = createProject();
  await run('first', '--interval', '50ms|100ms', '--update-baseline');
  const baseline = read('flatline-baseline.json');
  await run('again', '--interval', '50ms|100ms', '--update-baseline');
  expect(read('flatline-baseline.json')).toBe(baseline);
  const same = await compare('again', '--baseline', '--strict');
  expect([same.exitCode, same.json().paired, same.json().scenarios.length]).toEqual([0, true, 2]);

  await run('other', '--interval', '100ms|500ms');
  const other = await compare('other', '--baseline');
  expect(other.exitCode, 'the old side has another interval too').toBe(1);
  expect(other.json()).toMatchObject({
    scenarios: [{ name: 'mine, every 100 ms', paired: false }],
    onlyA: ['mine, every 50 ms'],
    onlyB: ['mine, every 500 ms'],
  });
});
