import { defineCloseWaitTests } from '../../../../dev/testing/across-tiers/close-wait.ts';

defineCloseWaitTests('nightly');
