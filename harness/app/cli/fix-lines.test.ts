import { expect, test } from 'vitest';
import { FlatlineError } from '../../base/util/errors.ts';
import { flatline } from '../../dev/testing/cli.ts';
import { formatFixLines } from './fix-lines.ts';
import { Terminal } from './terminal.ts';

const LONG = 'start the worker with --trust, but only if you trust everyone who can reach the queue';

function printedError(isTTY: boolean): string {
  const printed: string[] = [];
  const output = { write: (text: string) => printed.push(text), isTTY, columns: 60 };
  new Terminal({ stdout: output, stderr: output, env: {} }).fail(
    new FlatlineError('unsupported', 'refused', { fix: LONG }),
  );
  return printed.join('');
}

test('a long fix wraps in a terminal, and stays on one line in a log', () => {
  expect(printedError(true).split('\n').slice(1)).toEqual([
    '  fix: start the worker with --trust, but only if you trust',
    '       everyone who can reach the queue',
    '',
  ]);
  expect(printedError(false)).toContain(`  fix: ${LONG}\n`);
});

test('a command is never broken', () => {
  const command = "npx flatline outage --fault 'docker kill a; sleep 1' --write 'redis-cli set a 1'";
  expect(formatFixLines(`run it again: ${command}`, 40)).toEqual([
    '  fix: run it again:',
    `       ${command}`,
  ]);
  expect(formatFixLines(`try ${command}`, 40)).toEqual([`  fix: try ${command}`]);
});

test('further lines are aligned, unless they are already indented', () => {
  expect(formatFixLines('one\ntwo\n  three', undefined)).toEqual(['  fix: one', '       two', '  three']);
});

test('a second reporter after a space is not taken for a scenario', async () => {
  const { stderr, exitCode } = await flatline(['run', 'crash', '--reporter', 'html', 'csv']);
  expect(stderr).toContain('--reporter "html,csv"');
  expect(exitCode).toBe(64);
});

test('an unknown scenario gets a suggestion and a pointer to the list, not every name', async () => {
  const { stderr } = await flatline(['run', 'crsh']);
  expect(stderr.split('\n')).toEqual([
    'error: unknown scenario "crsh"; did you mean "crash"? [unknown-name]',
    '  fix: run `flatline list scenarios` to see the built-in scenarios, or pass the path of a file: ./crsh.yaml',
  ]);
});

test('the name of a suite in place of a scenario points to --suite', async () => {
  const { stderr } = await flatline(['run', 'connection']);
  expect(stderr.split('\n')).toEqual([
    'error: "connection" is a suite, not a scenario [unknown-name]',
    "  fix: use --suite connection (in a config file or run(): suite: 'connection')",
  ]);
});
