/** The further planted bugs of each rule get their diagnoses in virtual time. */
import { defineDiagnosisTests, listSimulatedBugs } from '../../dev/testing/across-tiers/diagnoses.ts';

defineDiagnosisTests('simulated', listSimulatedBugs('nightly'));
