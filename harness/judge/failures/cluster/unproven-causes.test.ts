/** A cause that the events do not prove is not stated. */
import { expect, test } from 'vitest';
import {
  buildClusterContext,
  cutDuring,
  freezeDuring,
  leadDuring,
  logOpinion,
  talkDuring,
} from '../../../dev/testing/literal-cluster-logs.ts';
import { diagnoseCluster } from './diagnose.ts';

const defect = { kind: 'defect', description: '', node: 'n2', peer: 'n3' } as const;
const noLeader = { ...defect, defect: 'no-leader', since: 10_000, at: 30_000 } as const;
const twoLeaders = { ...defect, defect: 'several-leaders', since: 14_000, at: 15_000 } as const;
const faults = [freezeDuring('n3', 10_000, 40_000)];
const term = leadDuring('n3', 1000);
const takeover = [...leadDuring('n2', 14_000), ...talkDuring('n1', 'n2', 0)];

test.for([
  [
    'needs-absent-node',
    noLeader,
    { faults, events: [term, talkDuring('n1', 'n2', 11_000), leadDuring('n1', 40_600)] },
  ],
  [
    'store-not-contacted',
    noLeader,
    { stores: ['n1'], faults, events: [term, talkDuring('n2', 'n1', 1000, 2000)] },
  ],
  [
    'renewals-stopped',
    twoLeaders,
    { stores: ['n1'], events: [term, takeover, talkDuring('n3', 'n1', 0, 1000)] },
  ],
  [
    'elected-without-majority',
    { ...twoLeaders, peer: 'n1' },
    {
      size: 2,
      faults: [cutDuring(['n1'], ['n2'], 10_000, 40_000)],
      events: [leadDuring('n1', 1000), takeover],
    },
  ],
  [
    'own-pause-blamed',
    { kind: 'false-positive', node: 'n3', peer: 'n1', since: 40_001, at: 40_001 },
    {
      faults,
      events: [
        talkDuring('n1', 'n3', 0, 12_000),
        logOpinion(12_000, 'n1', 'suspects', 'n3'),
        logOpinion(40_001, 'n3', 'suspects', 'n1'),
      ],
    },
  ],
] as const)('an unproven %s is not stated', ([rule, symptom, cluster]) => {
  const finding = diagnoseCluster(buildClusterContext(cluster), symptom);
  expect(finding?.diagnosis?.rule).not.toBe(rule);
});
