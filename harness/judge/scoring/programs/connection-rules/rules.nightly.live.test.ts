/** The planted defects violate the same rules live as in virtual time. */
import { definePlantedDefectTests } from '../../../../dev/testing/across-tiers/connection-rules.ts';

definePlantedDefectTests('live');
