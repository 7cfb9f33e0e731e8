import { defineWrappedContractTests } from '../../dev/testing/across-tiers/wrapped-contracts.ts';

defineWrappedContractTests('nightly');
