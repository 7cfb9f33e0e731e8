import { expect, test } from 'vitest';
import { setProgressLogger, withLoadingScope } from '../../../base/util/loading/loading-scope.ts';
import { logEarlyWarnings, logRestartCost } from './early-warnings.ts';

test('a name from a program cannot start a line of output', async () => {
  const lines = [];
  const log = (line) => lines.push(line);
  await withLoadingScope(async () => {
    logRestartCost('the constant global a\nb', 500);
    logEarlyWarnings(['client defines the constant global a\nb'], log);
  }, log);
  expect(lines).toEqual(Array(2).fill(expect.stringContaining('global a\\u000ab')));
});

test('the cost of a restart goes to the progress display', async () => {
  const receivers = [];
  await withLoadingScope(
    async () => {
      setProgressLogger(() => receivers.push('progress'));
      logRestartCost('console.count', 500);
    },
    () => receivers.push('terminal'),
  );
  expect(receivers).toEqual(['progress']);
});
