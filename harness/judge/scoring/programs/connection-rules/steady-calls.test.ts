import { expect, test } from 'vitest';
import { connectAt, judgeLiteralTrial } from '../../../../dev/testing/connection-trials.ts';

const phases = [
  { name: 'before', score: true, from: 0, until: 1000 },
  { name: 'after', score: true, from: 2000, until: 3000 },
];
const STOPPED = { name: 'show', frame: { file: 'app.mjs', line: 1, column: 1 }, calls: [20, 0] };
const STEADY = {
  end: 3000,
  plan: { phases, scenario: { warmup: 0, phases, adapt: ['counted-calls'] } },
  events: [...connectAt(0, 1), ...connectAt(1500, 2)],
  calls: { hasMessages: true, changed: [] },
};

test.each([
  ['steady calls', {}, 'held'],
  ['a function that stopped', { calls: { hasMessages: false, changed: [STOPPED] } }, 'violated'],
  ['no message', { calls: { hasMessages: false, changed: [] } }, 'not judged: listeners-not-reached'],
  ['no reconnect', { events: connectAt(0, 1) }, 'not judged: unsteady-connection'],
  ['a window without a connection', { calls: undefined }, 'not judged: unsteady-connection'],
  ['another scenario', { plan: {} }, 'not judged: calls-not-counted'],
])('%s', (_, changes, outcome) => {
  expect(judgeLiteralTrial('steady-calls', { ...STEADY, ...changes })).toContain(outcome);
});
