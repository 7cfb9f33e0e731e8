/** Each planted bug gets its diagnosis in virtual time. */
import { defineDiagnosisTests } from '../../dev/testing/across-tiers/diagnoses.ts';

defineDiagnosisTests('simulated');
