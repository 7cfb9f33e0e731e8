/** The planted bugs get the same diagnoses live as in virtual time. */
import { defineDiagnosisTests } from '../../dev/testing/across-tiers/diagnoses.ts';
import { PLANTED_BUGS } from '../../dev/testing/planted-bugs.ts';

defineDiagnosisTests(
  'live',
  PLANTED_BUGS.filter(({ isSimulatedOnly }) => !isSimulatedOnly),
);
