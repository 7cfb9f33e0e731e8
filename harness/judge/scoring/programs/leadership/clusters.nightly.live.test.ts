/** The rules for leadership give the same verdicts live as in virtual time. */
import { defineIsolatedLeaderTest } from '../../../../dev/testing/across-tiers/leadership.ts';

defineIsolatedLeaderTest('live');
