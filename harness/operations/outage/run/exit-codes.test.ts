import { expect, test } from 'vitest';
import { getFailureOutputPattern } from './exit-codes.ts';

test.each([
  // Even after an error, redis-cli exits with 0.
  ['redis-cli incr n', '42', true],
  ['redis-cli set n 1', 'OK', true],
  ['redis-cli incr n', 'READONLY You can’t write against a replica.', false],
  ['kubectl exec r -- redis-cli incr n', '(error) CLUSTERDOWN The cluster is down', false],
  ['psql -c "insert into t values ({n})"', 'INSERT 0 1', true],
  [
    'psql -f insert.sql',
    'psql:insert.sql:1: ERROR:  cannot execute INSERT in a read-only transaction',
    false,
  ],
])('%s, which ends with 0 and “%s”: %s', (command, output, isStored) => {
  expect(getFailureOutputPattern(command)?.test(output) ?? false).toBe(!isStored);
});

test('asks for --ok where nobody can tell whether a write has failed', () => {
  expect(getFailureOutputPattern('curl -sf http://shop.example/write')).toBeUndefined();
  for (const command of ['curl -s http://shop.example/write', './write.sh {n}'])
    expect(() => getFailureOutputPattern(command)).toThrow(
      expect.objectContaining({ code: 'invalid-value' }),
    );
});
