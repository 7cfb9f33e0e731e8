import { expect, test } from 'vitest';
import { withLoadingScope } from '../../../base/util/loading/loading-scope.ts';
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
