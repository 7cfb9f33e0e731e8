import { expect, test } from 'vitest';
import type { TrialEvent } from '../../../base/event-log.ts';
import type { FaultEvent } from '../../../base/model/fault.ts';
import { buildConnectionTrial } from '../../../dev/testing/connection-trials.ts';
import {
  listConfigurationCallOutcomes,
  warnOfRefusedFunctions,
  warnOfUnfinishedClose,
} from './call-warnings.ts';

const CALLED: TrialEvent = { at: 2000, kind: 'called', node: 'client', name: 'connect' };
const REFUSED: TrialEvent = { ...CALLED, kind: 'call-refused', message: 'not a function' };
const CLOSED: TrialEvent = { at: 1000, kind: 'close-called', node: 'client' };

function planCall(callee: string, from: number): FaultEvent {
  return { fault: 'call', from, until: from + 1, effect: { kind: 'call', node: 'client', callee } };
}

function listRefusalWarnings(...trials: TrialEvent[][]): string[] {
  const outcomes = trials.flatMap((events) =>
    listConfigurationCallOutcomes(buildConnectionTrial({ end: 9000, events, system: { label: 'app' } })),
  );
  return warnOfRefusedFunctions(outcomes).map(({ message }) => message);
}

test('a function that refuses every call is quoted', () => {
  expect(listRefusalWarnings([CALLED, REFUSED], [CALLED, REFUSED])).toEqual([
    'app: connect() refused every call, with "not a function"',
  ]);
});

test('one accepted call is enough, in any trial', () => {
  expect(listRefusalWarnings([CALLED, REFUSED], [CALLED])).toEqual([]);
  expect(listRefusalWarnings([CALLED, REFUSED, CALLED])).toEqual([]);
});

test.each([
  ['a call that never came', [planCall('connect', 2000)], [CLOSED], 'call-awaits-close'],
  ['a call that came', [planCall('connect', 2000)], [CLOSED, CALLED], undefined],
  ['no planned call', [], [CLOSED], undefined],
])('close() and %s', (_, calls, events, id) => {
  const trial = buildConnectionTrial({ end: 9000, faults: [planCall('close', 1000), ...calls], events });
  expect(warnOfUnfinishedClose(trial)?.id).toBe(id);
});
