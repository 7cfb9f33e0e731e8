/** A live run delivers each fault of a page. */
import { definePageFaultTests } from '../../../dev/testing/across-tiers/page-faults.ts';

definePageFaultTests([]);
