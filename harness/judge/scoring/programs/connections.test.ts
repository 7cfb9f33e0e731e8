import { expect, test } from 'vitest';
import { buildTestConnectionSystem } from '../../../dev/testing/literal-patterns.ts';
import {
  buildLiteralObservation,
  buildLiteralTrial,
  buildTestFaultEvent,
  buildTestFaultRecord,
} from '../../../dev/testing/literal-trials.ts';
import { findAccountableSpans } from './connections.ts';

const LINK = { from: 'n1', to: 'observer' };

/** Whether an end answers for losing a connection, if a reset took from 200 ms to 320 ms. */
function isAccountable(connectedAt: number, lostAt: number): boolean {
  const changes = [
    { state: 'trust', at: connectedAt },
    { state: 'suspect', at: lostAt },
  ];
  const observation = { ...buildLiteralObservation(LINK, []), opinions: [changes] };
  const reset = { kind: 'impairment', links: [LINK], impairment: { reset: true } };
  const trial = buildLiteralTrial(
    {
      faultEvents: [buildTestFaultEvent(reset, 200, 201)],
      pattern: buildTestConnectionSystem({ timeout: 500 }),
    },
    { observations: [observation], faultRecords: [buildTestFaultRecord(0, [200, 320], [320, 320])] },
  );
  return findAccountableSpans(trial, observation).some(({ from, until }) => from <= lostAt && lostAt < until);
}

test.each([
  ['was lost before the reset', 0, 150, true],
  ['the reset closed', 0, 210, false],
  ['the reset closed, which the end saw late', 0, 2000, false],
  ['came up just before the reset took effect', 205, 215, false],
  ['came up just before the reset was confirmed, and survived it', 310, 2000, true],
  ['came up after the reset', 400, 450, true],
])('a connection that %s', (_, connectedAt, lostAt, expected) => {
  expect(isAccountable(connectedAt, lostAt)).toBe(expected);
});

test('if both ends give up at the same instant, only the client is accountable', () => {
  const opinions = [
    [
      { state: 'trust', at: 0 },
      { state: 'suspect', at: 700 },
    ],
  ];
  const observations = [
    { from: 'server', to: 'client' },
    { from: 'client', to: 'server' },
  ].map((link) => ({ ...buildLiteralObservation(link, []), opinions }));
  const nodes = ['server', 'client'].map((id) => ({ id, offset: 0 }));
  const trial = buildLiteralTrial({ nodes, pattern: buildTestConnectionSystem({}) }, { observations });
  const isAccountableAtDrop = (observation) =>
    findAccountableSpans(trial, observation).some(({ from, until }) => from <= 700 && 700 < until);
  expect(observations.map(isAccountableAtDrop)).toEqual([true, false]);
});
