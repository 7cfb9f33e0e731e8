/** Diagnoses a broken cluster from real packets and logs, and redacts those logs. */
import { defineLostContactTest } from '../../../dev/testing/across-tiers/forgetful-cluster.ts';

defineLostContactTest('live');
