/** Common slips get an error that names what the user meant. */
import { expect, test } from 'vitest';
import { flatline } from '../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';

test.each([
  ['run crash --list --fail-on-warnings -o out', '--fail-on-warnings needs a value'],
  ['run crash --list --seed --out=x', '--seed needs a value'],
  ['run crash --list -d --simulate', '--detector needs a value'],
  ['run --loss 2%', 'run --fault loss:2%'],
  ['run crash --list -d fixed-timeout', 'did you mean "fixed"'],
  ['validate nodes.yaml', '"topology.nodes"'],
  ['validate interval.yaml', '"heartbeat.interval"'],
  ['validate max.yaml', 'write p(99)'],
])('flatline %s', async (command, hint) => {
  const cwd = createTestFolder();
  writeTestFiles(cwd, {
    'nodes.yaml': 'duration: 1m\nnodes: 5',
    'interval.yaml': 'duration: 1m\ninterval: 1s',
    'max.yaml': 'duration: 1m\nthresholds: { detection_time: max < 1s }',
  });
  const { exitCode, stdout, stderr } = await flatline(command.split(' '), { cwd });
  expect(stdout + stderr).toContain(hint);
  expect(exitCode).toBe(64);
});

test.each(['--grep-invert=-o', '--grep-invert -link'])(
  'a value may start with a dash, as in %s',
  async (flags) => {
    const { exitCode } = await flatline(['run', 'crash', '--list', ...flags.split(' ')], {
      cwd: createTestFolder(),
    });
    expect(exitCode).toBe(0);
  },
);
