import { describe, expect, test } from 'vitest';
import { parseCauseEntry } from '../../base/result/cause-entries.ts';
import { PAGE, simulatePage, writePinger } from '../../dev/testing/across-tiers/habits.ts';
import { findLine, simulateSource } from '../../dev/testing/page-project.ts';

const listEntries = ({ checks }) => [
  ...new Set(checks.flatMap(({ causes }) => causes).map((entry) => parseCauseEntry(entry).cause)),
];

test('a page may keep an unrelated timer after close(), but not that of its pings', async () => {
  const { result, stdout } = await simulatePage('clock+late-timer', 'client-close');
  expect(new Set(result.scenarios[0].checks.map(({ verdict }) => verdict)), stdout).toEqual(
    new Set(['pass']),
  );

  const { exitCode, failures } = await simulatePage('clock+leaks-pings', 'client-close');
  expect(exitCode).toBe(1);
  expect(failures[0]).toMatchObject({
    diagnosis: { rule: 'timer-after-close' },
    location: { line: findLine(PAGE, 'setInterval(ping') },
  });
});

describe('advice', () => {
  const suite = '--suite connection --grep ^(idle|offline)$';

  test('takes one line, and keeps its level', async () => {
    const { exitCode, stdout, failures } = await simulatePage('none', suite);
    expect(exitCode).toBe(0);
    expect(failures).toMatchObject([{ level: 'warn', diagnosis: { rule: 'offline-ignored' } }]);
    expect(stdout).toContain('--verbose shows 1 piece of advice');
    expect(stdout).not.toContain(failures[0].diagnosis.cause);
  });

  test.each([
    ['offline', 0],
    [`${suite} --verbose`, 0],
    [`${suite} --fail-on-warnings offline`, 1],
  ])('is shown in full with %s', async (words, expected) => {
    const { exitCode, stdout, failures } = await simulatePage('none', words);
    expect(exitCode).toBe(expected);
    expect(stdout).toContain(failures[0].diagnosis.cause);
    expect(stdout).not.toContain('piece of advice');
  });
});

test.each([
  [10, 0],
  [Infinity, 1],
])('a client that bears %d missed pongs a minute apart exits %d', async (misses, exitCode) => {
  expect(await simulateSource(writePinger({ misses }), 'silent')).toMatchObject({ exitCode });
});

describe('a client that stops after a failed attempt', () => {
  const source = writePinger({ onClose: 'if (!failure) setTimeout(client, 1000)' });
  const scenarios = 'server-restart deployment after-recovery';

  test('does not pass after-recovery', async () => {
    const { failures } = await simulateSource(source, 'after-recovery');
    expect(failures).toMatchObject([{ level: 'warn', scenario: 'after-recovery' }]);
  });

  test('has one finding with one entry, which leaves no warning', async () => {
    const { failures } = await simulateSource(source, scenarios);
    expect(failures.map(listEntries)).toEqual([['client:no-further-attempt:subject.mjs:no-recovery']]);
    const accepted = await simulateSource(
      source,
      `${scenarios} --known-failures ${listEntries(failures[0])}`,
    );
    expect(accepted).toMatchObject({ exitCode: 0, failures: [] });
  });

  test.each(['client:no-further-attempt:subject.mjs', 'deployment/recovery'])(
    'is also accepted by %s',
    async (entry) => {
      expect(await simulateSource(source, `deployment --known-failures ${entry}`)).toMatchObject({
        exitCode: 0,
        failures: [],
      });
    },
  );

  test('keeps the HTTP error as its cause if it retries after other errors', async () => {
    const picky = writePinger({ onClose: 'if (!/502/.test(failure)) setTimeout(client, 1000)' });
    const { failures } = await simulateSource(picky, scenarios);
    expect(failures.map(listEntries)).toEqual([['client:stops-after-http-error:subject.mjs:no-recovery']]);
  });
});

test('a first connect() that rejects is left to the file, in one finding', async () => {
  const more =
    "return new Promise((resolve, reject) => { socket.onopen = resolve; socket.onerror = () => reject({ type: 'error' }); });";
  const { failures, stdout } = await simulateSource(writePinger({ more }), 'handshake-steps --trials 1');
  expect(failures.map(listEntries)).toEqual([['client:first-connect-uncaught']]);
  expect(stdout).toContain('an object with type "error"');
});

test('a client that drops every connection while it is measured gets its line, and `answer` as the alternative', async () => {
  const source = writePinger({ more: 'setTimeout(() => socket.terminate(), 10_000);' });
  const { exitCode, stderr } = await simulateSource(source, 'idle');
  expect(exitCode).toBe(64);
  expect(stderr).toContain(`subject.mjs:${findLine(source, 'socket.terminate(), 10_000')}`);
  expect(stderr).toContain('it lacks an answer');
});
