import { expect, test } from 'vitest';
import { buildDetectionFacts, buildWriteDowntimeFacts, explainSampleSizeDifference } from './system-facts.ts';

const failed = [2070, 2310, 2500, 3290];
const anyClient = { failed, unended: [], faults: 4, unreplaced: 0, early: 0, duringOutage: 0 };
const crashes = {
  kind: 'killed',
  faults: 4,
  noticed: 2200,
  led: 2220,
  unreplaced: 0,
  forgotten: 0,
  writes: { failed, unended: [] },
  patient: [{ patience: 5000, typical: 5030, isLonger: true }],
};
const writesWith = (changes = {}) =>
  ({
    candidate: 'etcd',
    typical: 2310,
    failed,
    unended: [],
    faults: 4,
    lost: 0,
    acknowledged: 2400,
    anyClient,
    after: [crashes],
    ...changes,
  }) as never;

test('every time of a failover has a label and a statistic', () => {
  expect(buildWriteDowntimeFacts(writesWith())).toEqual([
    ['Write downtime', 'p50 2.31 s (range 2.07–3.29 s; 4 of 4 faults interrupted writes)'],
    ['Client downtime', 'p50 2.31 s for the first client (write_outage)'],
    ['Client downtime', 'p50 over 5.03 s with a 5 s request timeout'],
    ['First suspicion', 'p50 2.20 s'],
    ['New leader after', 'p50 2.22 s'],
    ['Lost writes', 'none of 2400 acknowledged writes'],
  ]);
});

test('a missing failover, a split brain and an outage without an end are named', () => {
  const after = [
    { ...crashes, unreplaced: 1, patient: [] },
    { ...crashes, kind: 'isolated', forgotten: 16_300, patient: [] },
  ];
  expect(
    buildWriteDowntimeFacts(
      writesWith({ after, anyClient: { ...anyClient, unended: [2500, 3290] }, lost: 872 }),
    ).slice(1),
  ).toEqual([
    ['Client downtime', 'p50 2.31 s for the first client (write_outage)'],
    ['No failover', '1 of 4 times after a crash (down until the node returned)'],
    ['Split brain', 'p50 16.3 s of acknowledged writes lost per partition'],
    ['No recovery', '1 outage lasted until the trial ended'],
    ['Lost writes', '872 of 2400 acknowledged writes (36.3%)'],
  ]);
});

test('the write downtime is that of any client, and the first client has its own line', () => {
  const sooner = { ...anyClient, failed: [1200], faults: 1, early: 1, duringOutage: 2 };
  const after = [{ ...crashes, anyClient: sooner, unreplaced: 1, patient: [] }];
  expect(buildWriteDowntimeFacts(writesWith({ anyClient: sooner, after }))).toEqual([
    ['Write downtime', '1.20 s (1 of 1 fault interrupted writes)'],
    ['Left out', '2 faults during an earlier outage, 1 fault while a node was still starting'],
    ['Client downtime', 'p50 2.31 s for the first client (write_outage)'],
    ['First suspicion', 'p50 2.20 s'],
    ['New leader after', 'p50 2.22 s'],
    ['Lost writes', 'none of 2400 acknowledged writes'],
  ]);
});

test('a result of an earlier version says that its downtime is that of one client', () => {
  expect(buildWriteDowntimeFacts(writesWith({ anyClient: undefined }))[0]).toEqual([
    'Write downtime',
    'p50 2.31 s (range 2.07–3.29 s; 4 of 4 faults interrupted the first client)',
  ]);
});

test('zero false positives come with their upper bound', () => {
  const figures = {
    crashes: 3,
    unnoticed: 0,
    typical: 2200,
    slowest: 3150,
    falsePositives: 0,
    observedTime: 174_000,
    perHour: { value: 0, high: 62 },
  };
  expect(buildDetectionFacts(figures as never, 'hour')).toEqual([
    ['Detection time', 'p50 2.20 s, max 3.15 s (3 of 3 crashes detected)'],
    ['False positives', '0 in 2.9 link-minutes (95% upper bound: 62 per link-hour)'],
  ]);
});

test.each([
  ['could not be timed precisely (busy host)', { crashes_discarded: { value: 1 } }, [crashes]],
  ['hit a node that no observer had heard from', { crashes_unobserved: { value: 1 } }, [crashes]],
  ['hit a node that no other node monitors', {}, [crashes]],
  ['did not crash a node', {}, [crashes, { kind: 'isolated', faults: 1 }]],
  ['hit a node that left gracefully or that no other node monitors', {}, [{ kind: 'stopped', faults: 4 }]],
])('4 faults but 3 crashes: one %s', (reason, metrics, after) => {
  const row = { metrics, figures: { crashes: 3 } } as never;
  expect(explainSampleSizeDifference(writesWith({ after }), row)).toBe(
    `Detection time covers 3 of the 4 faults: 1 fault ${reason}.`,
  );
});

test('equal sample sizes need no note', () => {
  expect(
    explainSampleSizeDifference(writesWith(), { metrics: {}, figures: { crashes: 4 } } as never),
  ).toBeUndefined();
});
