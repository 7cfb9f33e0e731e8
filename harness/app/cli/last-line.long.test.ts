/** What the end of a run says about scaled models, inconclusive checks and the cluster. */
import { expect, test } from 'vitest';
import { flatline } from '../../dev/testing/cli.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';

async function run(command) {
  const args = ['run', ...command, '--jobs', '1', '--reporter', 'terminal'];
  const { exitCode, stdout } = await flatline(args, { cwd: createTestFolder() });
  return { exitCode, text: stdout.replace(/\s+/g, ' ') };
}

const PAUSES = ['--simulate', '1s', '--fault', 'pause:for=2s', '--threshold', 'false_positives <= 0'];

test.each([
  ['frr', 1],
  ['hazelcast', 0],
])('system:%s meets a pause of 2 s with its real timeouts, and exits %i', async (name, expected) => {
  const { exitCode, text } = await run([...PAUSES, '-d', `system:${name}`]);
  expect(text).not.toContain('scaled');
  expect(exitCode).toBe(expected);
});

test('a model detects crashes although its real timeout is beyond the ceiling', async () => {
  // The store is down 30 minutes after its last heartbeat, which was sent up to 10 s before the crash.
  const model = ['--nodes', '6', '--simulate', '1s', '-d', 'system:tikv:store-down'];
  const { exitCode, text } = await run([...model, '--threshold', 'detection_time p(50) < 31m']);
  expect(text).toContain('PASS 1 check');
  expect(exitCode).toBe(0);
});

test('an inconclusive check is named, with its reason and what would decide it', async () => {
  const threshold = ['--trials', '1', '--threshold', 'missed <= 9', 'detection_time p(99) < 2s'];
  const { exitCode, text } = await run(['crash-after-heal', '--simulate', '-d', 'fixed:1s', ...threshold]);
  expect(exitCode).toBe(2);
  expect(text).toMatch(
    /INCONCLUSIVE crash-after-heal › fixed 1s: detection_time p\(99\) < 2s .* takes at least 299 events/,
  );
  expect(text).toMatch(/to decide rerun with --simulate \S+/);
  const tolerated = await run([
    'crash-after-heal',
    '--simulate',
    '-d',
    'fixed:1s',
    '--inconclusive',
    'warn',
    ...threshold,
  ]);
  expect(tolerated.exitCode).toBe(0);
  expect(tolerated.text).toMatch(
    /INCONCLUSIVE crash-after-heal › fixed 1s: detection_time .* PASS 2 checks \(1 inconclusive\)/,
  );
});

test('a pause of the observer is one incident in the cluster', async () => {
  const faults = ['--fault', 'pause:for=1m,node=observer,every=1h', '--nodes', '10', '--interval', '10s'];
  const { text } = await run([...faults, '--simulate', '10h', '-d', 'fixed:30s', '--verbose']);
  expect(text).toMatch(/ 100 one in (60 min|1 h) /);
});

test('a false positive in the backoff after a partition is not said to come while the link was down', async () => {
  const faults = ['--transport', 'stream', '--fault', 'partition:for=15s,every=5m', '--nodes', '1'];
  const { text } = await run([...faults, '--simulate', '1s', '-d', 'fixed:20s']);
  expect(text).toContain('Partitions caused every false positive.');
});
