import { defineAdviceTests } from '../../dev/testing/across-tiers/advice.ts';
import { PLANTED_BUGS } from '../../dev/testing/planted-bugs.ts';
import { PLANTED_PAGE_BUGS } from '../../dev/testing/planted-page-bugs.ts';

defineAdviceTests('deadline-heartbeat.js', PLANTED_BUGS);
defineAdviceTests('page-deadline.js', PLANTED_PAGE_BUGS);
