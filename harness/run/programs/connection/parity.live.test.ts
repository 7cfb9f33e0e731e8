/** Toxiproxy delivers each kind of fault, with the events of virtual time. The kernel network runs nightly. */
import { expect, test } from 'vitest';
import { defineParityTests } from '../../../dev/testing/across-tiers/connection-parity.ts';
import { PARITY_CASES } from '../../../dev/testing/parity-cases.ts';

/** For each kind of fault, a case whose events would differ without the fault. */
const CASE_NAMES = [
  'drop-correct',
  'hold-correct',
  'total-loss-broken',
  'refuse-correct',
  'reset-correct',
  'close-correct',
  'hang-broken',
  'nat-broken',
  'idle-timeout-broken',
  'truncated-handshake-correct',
  'server-crash-correct',
  'shutdown-correct',
  'host-failure-correct',
  'restarted-host',
  'pause-correct',
  'stall-broken',
  'latency-broken',
  'bandwidth-broken',
  'clock-jump-broken',
];
const SAMPLE = PARITY_CASES.filter(({ name }) => CASE_NAMES.includes(name));

test('the sample has each kind of fault', () => {
  const listFaults = (cases) => new Set(JSON.stringify(cases).match(/(?<="fault":")[^"]+/g));
  expect(SAMPLE).toHaveLength(CASE_NAMES.length);
  expect(listFaults(SAMPLE), 'add a case of the new fault to CASE_NAMES').toEqual(listFaults(PARITY_CASES));
});

defineParityTests('live', SAMPLE);
