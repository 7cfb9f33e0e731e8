import { defineHalfEventTests, HALF_EVENT_CASES } from '../../../dev/testing/across-tiers/half-event.ts';

// Only a replay in virtual time tells a client that never reconnects from one that stops at this fault.
defineHalfEventTests(
  'live',
  HALF_EVENT_CASES.filter(({ onError }) => onError === undefined),
);
