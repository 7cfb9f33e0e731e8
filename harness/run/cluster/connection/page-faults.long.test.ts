/** Tests the faults of a page in virtual time. */

import { definePageFaultTests } from '../../../dev/testing/across-tiers/page-faults.ts';
import { SINGLE_JOB_FLAGS } from '../../../dev/testing/cli.ts';

definePageFaultTests(['--simulate', ...SINGLE_JOB_FLAGS]);
