/** Tests programs with hard-coded addresses on the kernel network. */
import { defineAddressTest } from '../../../dev/testing/across-tiers/addresses.ts';

defineAddressTest('kernel');
