/** An entry without a check accepts its cause in every scenario, and no other cause. */
import { expect, test } from 'vitest';
import {
  crashesWith,
  HEALTHY,
  NEW_CRASH,
  OLD_CRASH,
  readAcceptanceOfUntested,
  SCHEDULE_RETRY,
  simulate,
  simulateTwoCrashes,
} from '../../dev/testing/known-causes.ts';

test('one entry accepts a crash in every scenario, also after its line has moved, but no other crash', async () => {
  const crashes = crashesWith("'the old crash'");
  expect(await simulate(crashes, ['silent'])).toMatchObject({
    exitCode: 1,
    entries: `${OLD_CRASH}=silent/no-crash`,
  });

  const args = ['silent', 'reset-mid-ping', '--known-failures', OLD_CRASH];
  const accepted = await simulate(`\n\n${crashes}`, args);
  expect(accepted).toMatchObject({ exitCode: 2, entries: undefined });
  for (const { checks } of accepted.result.scenarios)
    expect(checks).toContainEqual(expect.objectContaining({ known: true, knownCauses: [OLD_CRASH] }));
  expect(accepted.stdout).toContain('Not tested because of an accepted crash: silent (detection)');
  expect((await simulate(crashes, [...args, ...readAcceptanceOfUntested(accepted.stdout)])).exitCode).toBe(0);

  const other = await simulate(crashesWith("'a new crash'"), args);
  expect(other).toMatchObject({ exitCode: 1, causes: NEW_CRASH });

  const fixed = await simulate(HEALTHY, args);
  expect(fixed.exitCode).toBe(0);
  expect(fixed.stdout).toContain(`${OLD_CRASH} matched no failure`);
  expect(fixed.stdout).not.toContain('Not tested');
});

test('an accepted cause hides no other one in a later trial', async () => {
  // Whichever crash the first trial has, one of these two runs accepts it.
  expect(await simulateTwoCrashes(OLD_CRASH)).toMatchObject({ exitCode: 1, causes: NEW_CRASH });
  expect(await simulateTwoCrashes(NEW_CRASH)).toMatchObject({ exitCode: 1, causes: OLD_CRASH });
});

test('a search accepts a cause, and shrinks another one', async () => {
  const args = ['chaos', '--trials', '4', '--known-failures', OLD_CRASH];
  const { stdout } = await simulate(crashesWith("'the old crash'"), args);
  const accepted = await simulate(crashesWith("'the old crash'"), [
    ...args,
    ...readAcceptanceOfUntested(stdout),
  ]);
  expect([accepted.exitCode, accepted.result.shrunk]).toEqual([0, undefined]);
  const other = await simulate(crashesWith("'a new crash'"), args);
  expect(other).toMatchObject({ exitCode: 1, causes: NEW_CRASH });
  expect(other.result.shrunk).toHaveLength(1);
});

test('a search of steps reports what it saw at the steps whose trials it does not keep', async () => {
  const source = HEALTHY.replace(
    SCHEDULE_RETRY,
    `${SCHEDULE_RETRY}
    if (socket.bytesRead === 0 && socket.bytesWritten > 0 && socket.errored?.syscall === 'read') throw new Error('the old crash');
    setTimeout(() => {}, 3_600_000);`,
  );
  const args = ['handshake-steps', '--trials', '1', '--known-failures', OLD_CRASH];
  const { exitCode, result } = await simulate(source, args);
  // The trial that it keeps has crashed, which leaves its other checks untested.
  expect(exitCode).toBe(2);
  const [{ acceptedAtSteps, warnings }] = result.scenarios;
  expect(acceptedAtSteps).toEqual([{ row: 'it', rule: 'no-crash', causes: [OLD_CRASH] }]);
  expect(warnings.map(({ id }) => id)).toEqual(['unfired-timer']);
});

test('the printed entries cover the causes of later steps and trials, each with a finding', async () => {
  const source = crashesWith("socket.errored ? 'the old crash' : 'a new crash'");
  const args = ['heartbeat-steps', '--trials', '2'];
  const { entries, causes, result } = await simulate(source, args);
  expect([causes.split(',').sort(), result.failures.length]).toEqual([[NEW_CRASH, OLD_CRASH], 2]);
  const accepting = [...args, '--known-failures', entries];
  const { exitCode, stdout } = await simulate(source, accepting);
  expect(exitCode).toBe(2);
  expect((await simulate(source, [...accepting, ...readAcceptanceOfUntested(stdout)])).exitCode).toBe(0);
  expect((await simulateTwoCrashes('idle')).causes.split(',').sort()).toEqual([NEW_CRASH, OLD_CRASH]);
});
