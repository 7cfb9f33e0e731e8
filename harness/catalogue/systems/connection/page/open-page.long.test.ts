/** A page behaves as in a browser in virtual time. */
import { definePageProbeTest } from '../../../../dev/testing/across-tiers/open-page.ts';

definePageProbeTest('simulated');
