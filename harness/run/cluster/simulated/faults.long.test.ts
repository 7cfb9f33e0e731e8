import { defineFaultTests } from '../../../dev/testing/clusters.ts';

defineFaultTests('simulated', 'models of links');
