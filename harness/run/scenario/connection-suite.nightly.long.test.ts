import { defineReconnectBugTests } from '../../dev/testing/across-tiers/reconnect-bugs.ts';

defineReconnectBugTests('nightly');
