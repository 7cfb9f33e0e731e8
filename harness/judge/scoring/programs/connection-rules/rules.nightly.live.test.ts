/** The planted defects violate the same rules live as in virtual time. */
import { definePlantedDefectTests } from '../../../../dev/testing/across-tiers/connection-rules.ts';
import { PLANTED_DEFECTS } from '../../../../dev/testing/planted-defects.ts';

definePlantedDefectTests(
  'live',
  PLANTED_DEFECTS.filter(({ isLive }) => isLive),
);
