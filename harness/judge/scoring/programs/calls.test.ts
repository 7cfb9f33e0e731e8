import { expect, test } from 'vitest';
import type { TrialEvent } from '../../../base/event-log.ts';
import {
  attemptAt,
  buildConnectionTrial,
  closeSocketAt,
  connectAt,
  impairAt,
} from '../../../dev/testing/connection-trials.ts';
import { findDutyAfterCalls } from './calls.ts';

const OUTAGE = impairAt({ cut: 'refuse' }, 10_000, 20_000);
const CALL = {
  fault: 'call',
  from: 20_010,
  until: 20_011,
  effect: { kind: 'call', node: 'client', callee: 1 },
} as const;

const callAt = (at: number): TrialEvent => ({ at, kind: 'called', node: 'client', name: 'connect' });
const refusal: TrialEvent = {
  at: 20_010,
  kind: 'call-refused',
  node: 'client',
  name: 'connect',
  message: '',
};
const lastAttemptUntil = (at: number): TrialEvent[] => [attemptAt(15_000, 2), closeSocketAt(at, 2)];

test.each([
  ['a call after the last attempt', [...lastAttemptUntil(15_001), callAt(20_010)], 'connection'],
  [
    'a call during an attempt that the outage has doomed',
    [...lastAttemptUntil(21_000), callAt(20_010)],
    'nothing',
  ],
  ['a call before the link has healed', [callAt(19_999)], 'nothing'],
  ['a refusal', [callAt(20_010), refusal], 'nothing'],
  ['a refusal of a connected client', [...connectAt(20_005, 2), callAt(20_010), refusal], 'connection'],
  ['a call that follows a refusal', [callAt(20_010), refusal, callAt(21_000)], 'connection'],
  ['close()', [{ at: 20_005, kind: 'close-called', node: 'client' }, callAt(20_010)], 'nothing'],
  ['a call that was left out', [], 'unknown'],
])('the duty after %s', (_, events, duty) => {
  const trial = buildConnectionTrial({ end: 60_000, faults: [OUTAGE, CALL], events });
  expect(findDutyAfterCalls(trial)).toBe(duty);
});
