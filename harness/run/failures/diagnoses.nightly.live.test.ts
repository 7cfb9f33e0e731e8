/** The planted bugs get the same diagnoses live as in virtual time. */
import { defineDiagnosisTests } from '../../dev/testing/across-tiers/diagnoses.ts';

defineDiagnosisTests('live');
