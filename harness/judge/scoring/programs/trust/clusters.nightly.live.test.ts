/** A cluster that stays split fails live as it does in virtual time. */
import { defineSplitClusterTest } from '../../../../dev/testing/across-tiers/split-cluster.ts';

defineSplitClusterTest('live');
