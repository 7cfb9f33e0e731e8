/** A page behaves as in a browser on real sockets. */
import { definePageProbeTest } from '../../../../dev/testing/across-tiers/open-page.ts';

definePageProbeTest('live');
definePageProbeTest('kernel');
