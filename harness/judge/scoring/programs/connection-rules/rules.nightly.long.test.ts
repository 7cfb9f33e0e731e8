import {
  definePlantedDefectTests,
  listSimulatedDefects,
} from '../../../../dev/testing/across-tiers/connection-rules.ts';

definePlantedDefectTests('simulated', listSimulatedDefects('nightly'));
