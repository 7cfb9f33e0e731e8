import { defineSetupErrorTests } from '../../../dev/testing/across-tiers/setup-errors.ts';

defineSetupErrorTests('long');
