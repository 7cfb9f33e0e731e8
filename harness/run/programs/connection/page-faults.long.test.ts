/** Tests the faults of a page in virtual time. */

import { definePageFaultTests } from '../../../dev/testing/across-tiers/page-faults.ts';

definePageFaultTests(['--simulate']);
