/** For each rule of diagnosis, a planted bug gets that diagnosis in virtual time. */
import { defineDiagnosisTests, listSimulatedBugs } from '../../dev/testing/across-tiers/diagnoses.ts';

defineDiagnosisTests('simulated', listSimulatedBugs('long'));
