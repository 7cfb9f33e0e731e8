import { expect, test } from 'vitest';
import { buildConnectionTrial } from '../../../dev/testing/connection-trials.ts';
import { buildLiteralObservation, buildLiteralScenario } from '../../../dev/testing/literal-trials.ts';
import { OpinionTimeline } from '../../../trace/timeline.ts';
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

test.each([
  ['pings at once', [1000], ['offline-ping'], 'held'],
  ['pings at the deadline', [2000], ['offline-ping'], 'held'],
  ['pings too late', [2001], ['offline-ping'], 'violated'],
  ['pinged only in an earlier phase', [999], ['offline-ping'], 'violated'],
  ['never pings', [], ['offline-ping'], 'violated'],
  ['pings where the scenario does not accept that', [1000], [], 'violated'],
])('an offline page that keeps its connection and %s', (_, pingTimes, adapt, expected) => {
  const trial = buildConnectionTrial({
    end: 3000,
    plan: {
      scenario: buildLiteralScenario({ adapt }),
      phases: [{ name: 'offline', from: 1000, until: 3000, score: true }],
    },
    events: pingTimes.map((at) => ({ kind: 'pinged-on-offline', node: 'client', at })),
  });
  const pair = {
    observation: buildLiteralObservation({ from: 'server', to: 'client' }, []),
    truth: { observed: { from: 0, until: 3000 } },
  };
  const detection = {
    phase: 'offline',
    from: 2000,
    until: 3000,
    nodes: ['server'],
    opinion: 'suspect',
    by: 'all',
    level: 'fail',
  };
  expect(judgeExpectation(detection, trial, [pair], [new OpinionTimeline('trust')]).kind).toBe(expected);
});
