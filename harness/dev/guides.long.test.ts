/**
 * Checks that the output shown in the guides is what the commands print. Covers simulated runs, but not
 * examples that read the logs of other systems. The slowest are in the nightly tier.
 */
import { defineGuideOutputTests } from './testing/guide-output.ts';

defineGuideOutputTests('long');
