import { expect, test } from 'vitest';
import { buildConnectionTrial } from '../../../dev/testing/connection-trials.ts';
import { judgeExpectation } from './judge-expectation.ts';

test.each([
  [false, { kind: 'held' }],
  [true, { kind: 'not-judged', reason: 'awaits-login' }],
])('a detection proves nothing if the client awaits a login: %s', (ignoresFirstMessage, expected) => {
  const trial = buildConnectionTrial({
    end: 10_000,
    system: { params: {}, setup: { measured: { kind: 'no-ping' }, protocol: { ignoresFirstMessage } } },
    events: [],
  });
  const [{ name: phase, from, until }] = trial.plan.phases;
  const met = { phase, from, until, nodes: [], opinion: 'suspect', by: 'all', level: 'fail' };
  expect(judgeExpectation(met, trial, [], [])).toMatchObject(expected);
});
