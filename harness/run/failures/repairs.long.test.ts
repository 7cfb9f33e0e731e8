import { defineAdviceTests } from '../../dev/testing/across-tiers/advice.ts';
import { PLANTED_PAGE_BUGS } from '../../dev/testing/planted-page-bugs.ts';

defineAdviceTests(
  'page-deadline.js',
  PLANTED_PAGE_BUGS.filter(({ rule }) => rule === 'stale-timer' || rule === 'stale-handler'),
);
