/** The rules for leases give the same verdicts live as in virtual time. */
import { defineLeaseOwnerTests } from '../../../../dev/testing/across-tiers/leases.ts';

defineLeaseOwnerTests('live');
