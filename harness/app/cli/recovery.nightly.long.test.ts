import { defineOneSeatTests } from '../../dev/testing/across-tiers/one-seat.ts';

defineOneSeatTests('nightly');
