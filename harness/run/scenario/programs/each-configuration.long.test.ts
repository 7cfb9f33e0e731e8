import { expect, test } from 'vitest';
import { answer, describePlan, plan } from '../../../dev/laws/answers.ts';
import { PAGE_WITHOUT_HEARTBEAT, writeSubject } from '../../../dev/laws/questions.ts';

const writeClient = (bug, timeout) => writeSubject({ kind: 'connection', bug, timeout }, 5000);
const ask = (scenario, ...subjects) => ({ kind: 'connection', scenario, subjects, seed: 1 });

test('a broken client fails beside a slower one, which has fewer checks and passes', async () => {
  const { rows, checks } = await answer(
    ask('reconnect', writeClient('none', 12), writeClient('watches-once', 1)),
  );
  expect(checks.filter(({ verdict }) => verdict !== 'pass')).toMatchObject([
    { row: rows[1].label, name: 'detection@silent-again', verdict: 'fail' },
  ]);
});

test('a system that lacks what a scenario needs is skipped, and its neighbour runs', async () => {
  expect(await answer(ask('jitter', PAGE_WITHOUT_HEARTBEAT, writeClient('none', 1)))).toMatchObject({
    skippedRows: [{ row: 'page-without-heartbeat', reason: expect.stringContaining('tests the timeout') }],
    checks: [{ name: 'false_positives', verdict: 'pass' }],
    trialCount: { planned: 1, completed: 1 },
  });
});

test.each([
  [undefined, 10_000],
  [['recovery-limit'], 300_000],
])('a scenario of the user with adapt: %j waits %i ms for a reconnect', async (adapt, length) => {
  const scenario = { adapt, duration: '10s', expect: [{ trusted: { nodes: 'all' } }] };
  const planned = await plan(ask(scenario, writeClient('none', 1)));
  expect(planned.scenario.phases[0].for).toBe(length);
});

test('an unknown prerequisite is an error', async () => {
  await expect(
    plan(ask({ duration: '1s', buildsOn: ['idel'] }, writeClient('none', 1))),
  ).rejects.toMatchObject({
    code: 'invalid-scenario',
    message: expect.stringContaining('unknown scenario "idel"'),
  });
});

test('a long interval beside a long timeout skips no scenario that each runs alone', async () => {
  const scenario = { warmup: '1s', duration: '100 promise', thresholds: { false_positives: '<= 0' } };
  const rare = writeSubject({ kind: 'connection', bug: 'none', timeout: 0.01 }, 600_000);
  const pair = [rare, writeClient('none', 120)];
  const together = await plan(ask(scenario, ...pair));
  for (const subject of pair) {
    const alone = await plan(ask(scenario, subject));
    const { label } = alone.candidates[0];
    expect(describePlan(together, label)).toEqual(describePlan(alone, label));
  }
});
