import { expect, test } from 'vitest';
import { buildConnectionTrial, connectAt, stallNodeDuring } from '../../../dev/testing/connection-trials.ts';
import { buildLiteralObservation, buildLiteralScenario } from '../../../dev/testing/literal-trials.ts';
import { findAccountableSpans } from './connections.ts';

const SERVER = { node: 'server', peer: 'client' };
const CLIENT = { node: 'client', peer: 'server' };
const CLOSED_AT = 7000;
const LOST_AT = 8000;

/** By default, the client stalls from 5 s, is dropped at 7 s and sees that at 8 s. Its promise is 2 s. */
function isClientAccountable({
  stall = stallNodeDuring(5000, LOST_AT),
  quietFrom = 5000,
  closer = SERVER,
  closedConnection = 2,
  paused = 'suspect',
}): boolean {
  const trial = buildConnectionTrial({
    end: 10_000,
    plan: { scenario: buildLiteralScenario({ warmup: 0, truth: { paused, partitioned: 'trust' } }) },
    faults: [stall],
    events: [
      ...connectAt(0, 1),
      ...connectAt(1000, 2),
      { kind: 'quiet', ...SERVER, at: quietFrom },
      { kind: 'closed-first', ...closer, connection: closedConnection, at: CLOSED_AT },
    ],
  });
  const changes = [
    { state: 'trust', at: 0 },
    { state: 'suspect', at: LOST_AT },
  ];
  const observation = buildLiteralObservation({ from: 'server', to: 'client' }, [], {
    until: trial.end.end,
    opinions: [changes],
  });
  return findAccountableSpans(trial, observation).some(
    ({ from, until }) => from <= LOST_AT && LOST_AT < until,
  );
}

test.each([
  ['only during its stall', {}],
  ['for its stall and exactly its promise', { quietFrom: 3000 }],
])('a dropped client is excused if it was silent %s', (_, changes) => {
  expect(isClientAccountable(changes)).toBe(false);
});

test.each([
  ['it was silent for 1 ms more than its stall and its promise', { quietFrom: 2999 }],
  ['it stayed mute after its stall', { stall: stallNodeDuring(2000, 4000), quietFrom: 2000 }],
  ['it was heard after its stall', { stall: stallNodeDuring(2000, 4000) }],
  ['it closed first', { closer: CLIENT }],
  ['the server closed an earlier connection', { closedConnection: 1 }],
  ['the scenario demands trust in a stalled end', { paused: 'trust' }],
])('a stalled client answers for its lost connection if %s', (_, changes) => {
  expect(isClientAccountable(changes)).toBe(true);
});
