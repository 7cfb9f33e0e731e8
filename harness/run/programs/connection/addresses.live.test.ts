/** Tests programs with hard-coded addresses through Toxiproxy. */
import { defineAddressTest } from '../../../dev/testing/across-tiers/addresses.ts';

defineAddressTest('live');
