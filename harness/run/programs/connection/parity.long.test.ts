/** Runs all parity cases in virtual time. */
import { defineParityTests } from '../../../dev/testing/across-tiers/connection-parity.ts';

defineParityTests('simulated');
