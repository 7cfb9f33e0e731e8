import { expect, test } from 'vitest';
import { appendLogPath, formatExitWithOutput, omitEarlierOutput, omitLogPath } from './failure-text.ts';

test.each(['n1 exited', 'n1 exited: bad key; see keys.log'])(
  'removes only the log path from "%s"',
  (message) => {
    expect(omitLogPath(appendLogPath(message, 'run 1/n1.log'))).toBe(message);
  },
);

test.each(['n1 exited', 'n1 exited; see the manual', 'cannot open n1.log', 'a; see b\nc.log'])(
  'finds no log path in %j',
  (message) => {
    expect(omitLogPath(message)).toBe(message);
  },
);

test.each([
  [[], []],
  [['boom'], ['boom']],
  [['ready', 'listen(7000): ok', 'boom'], ['boom']],
])('of the output %j, keeps %j', (lines, kept) => {
  expect(omitEarlierOutput(formatExitWithOutput('exit code 1', lines))).toBe(
    formatExitWithOutput('exit code 1', kept),
  );
});

test('leaves a message without output of a process unchanged', () => {
  expect(omitEarlierOutput('no line matched a | b')).toBe('no line matched a | b');
});
