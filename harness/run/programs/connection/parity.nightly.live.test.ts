/** Runs all parity cases through Toxiproxy and on the kernel network. */
import { defineParityTests } from '../../../dev/testing/across-tiers/connection-parity.ts';

defineParityTests('live');
defineParityTests('kernel');
