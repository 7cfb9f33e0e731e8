import { expect, test } from 'vitest';
import {
  computeMedianOutage,
  extractTrialFailovers,
  findFirstDetectionTime,
  listWriteDowntimes,
  selectAnyClient,
  selectClientWithTimeout,
  selectFirstClient,
  summarizeWriteDowntimes,
} from './failovers.ts';

const NODES = ['n1', 'n2', 'n3'];
const span = ([from, until]) => ({ from, until });
const crash = (node, others = {}) => ({ fault: 'crash', effect: { kind: 'down', node, ...others } });
const isolation = (node) =>
  NODES.filter((peer) => peer !== node)
    .flatMap((peer) => [
      { from: node, to: peer },
      { from: peer, to: node },
    ])
    .map((link) => ({
      fault: 'partition',
      effect: { kind: 'impairment', links: [link], impairment: { cut: 'drop' } },
    }));

/**
 * Returns the failovers of a 60 s trial in which n1 is the first leader. Each fault is given as [events,
 * start, end].
 */
function failoversAfter(
  faults,
  { failed = [], leaders = [[0, 'n1']], patient = undefined, unwritable = undefined } = {},
) {
  const all = faults.flatMap(([events, from, until, ready = until]) =>
    events.map((event) => ({ event, began: [from, from], ended: [until, ready] })),
  );
  return extractTrialFailovers({
    plan: {
      trialIndex: 0,
      nodes: NODES,
      scenario: { heartbeat: { interval: 100 } },
      faultEvents: all.map(({ event }) => event),
    },
    end: { end: 60_000 },
    faultRecords: all.map(({ began, ended }, faultEvent) => ({
      faultEvent,
      began,
      ended,
      faultLateness: { began: 0, ended: 0 },
    })),
    product: {
      writes: { failed: failed.map(span) },
      leaders: leaders.map(([at, node]) => ({ at, node })),
      unwritable: unwritable?.map(span),
      blind: [],
      patient: patient?.map(([patience, ...gaps]) => ({ patience, writes: { failed: gaps.map(span) } })),
    },
  } as never);
}

test('a killed leader is replaced, and writes work again', () => {
  const [failover] = failoversAfter([[[crash('n1')], 10_000, 20_000]], {
    failed: [[10_000, 13_500]],
    leaders: [
      [0, 'n1'],
      [13_000, 'n2'],
    ],
  });
  expect(failover).toMatchObject({
    kind: 'killed',
    node: 'n1',
    wasLeader: true,
    leader: { node: 'n2', after: 3000 },
    outage: { time: 3500, end: 'took over' },
  });
});

test.each([
  [[crash('n1')], 'killed'],
  [[crash('n1', { silent: true })], 'silent'],
  [[crash('n1', { grace: 30_000 })], 'stopped'],
  [isolation('n1'), 'isolated'],
  [[{ fault: 'pause', effect: { kind: 'paused', node: 'n1' } }], 'paused'],
  [isolation('n1').slice(0, 1), 'other'],
  [[...isolation('n1'), crash('n1')], 'killed'],
])('%j is %s', (events, kind) => {
  expect(failoversAfter([[events, 10_000, 20_000]])).toMatchObject([{ kind }]);
});

test('a kill on a link that has just become lossy is a kill, and is timed by itself', () => {
  const links = [{ from: 'n1', to: 'n2' }];
  const loss = { fault: 'loss', effect: { kind: 'impairment', links, impairment: { loss: 0.1 } } };
  const all = failoversAfter([
    [[loss], 10_000, 30_000],
    [[crash('n1')], 10_080, 20_080],
  ]);
  expect(all).toMatchObject([{ kind: 'killed', fault: 'crash', node: 'n1', at: 10_080, healed: 10_000 }]);
});

test('if nobody takes over before the node is back, nobody knows how long it would have taken', () => {
  const all = failoversAfter([[[crash('n1')], 10_000, 30_000]], { failed: [[10_000, 30_400]] });
  expect(all).toMatchObject([{ outage: { time: 20_400, end: 'healed' } }]);
  expect(listWriteDowntimes(all, selectFirstClient)).toEqual([{ kind: 'censored', time: 20_000 }]);
});

test('a leader that only stood still goes on by itself', () => {
  const pause = { fault: 'pause', effect: { kind: 'paused', node: 'n1' } };
  const all = failoversAfter([[[pause], 10_000, 13_000]], { failed: [[10_000, 13_100]] });
  expect(listWriteDowntimes(all, selectFirstClient)).toEqual([{ kind: 'detected', time: 3100 }]);
});

test('a fault that strikes while another member is still starting does not count', () => {
  const all = failoversAfter([
    [[crash('n1')], 10_000, 20_000, 50_000],
    [[crash('n2')], 30_000, 40_000],
    [[crash('n3')], 55_000, 58_000],
  ]);
  expect(all.map(({ early }) => early)).toEqual([undefined, true, undefined]);
});

test('a patient client has an outage of its own', () => {
  const all = failoversAfter([[[crash('n1')], 10_000, 20_000]], {
    failed: [[10_000, 11_500]],
    patient: [[5000, [10_000, 15_100]]],
  });
  expect(all).toMatchObject([{ outage: { time: 1500 }, patient: [{ patience: 5000, time: 5100 }] }]);
});

const TWO_CRASHES = [
  [[crash('n1')], 10_000, 20_000],
  [[crash('n2')], 30_000, 40_000],
];

test('a fault during an outage is left out, but only for the client that was still blocked', () => {
  const all = failoversAfter(TWO_CRASHES, {
    unwritable: [
      [10_000, 11_000],
      [30_000, 32_000],
    ],
    failed: [[10_000, 11_500]],
    patient: [[900_000, [10_000, 60_000]]],
  });
  const summarize = (select) => summarizeWriteDowntimes(all, select);
  const complete = { unended: [], faults: 2, unreplaced: 0, early: 0, duringOutage: 0 };
  expect(summarize(selectAnyClient)).toEqual({ ...complete, failed: [1000, 2000] });
  expect(summarize(selectFirstClient)).toEqual({ ...complete, failed: [1500] });
  expect(summarize(selectClientWithTimeout(900_000))).toEqual({
    failed: [50_000],
    unended: [50_000],
    faults: 1,
    unreplaced: 0,
    early: 0,
    duringOutage: 1,
  });
});

test.each([
  ['ends as the next fault strikes', [10_000, 30_000], [{ time: 20_000 }, { time: 0 }], undefined],
  ['ends just after the next fault', [10_000, 30_001], [{ time: 20_001 }, { time: 0 }], true],
  ['begins with the repair of a fault', [20_000, 35_000], [{ time: 15_000 }, { time: 0 }], true],
  ['begins 3 s before a fault, on a busy host', [27_000, 35_000], [{ time: 0 }, { time: 5000 }], undefined],
])('an outage that %s', (_, gap, downtimes, duringOutage) => {
  const all = failoversAfter(TWO_CRASHES, { unwritable: [gap] });
  expect(all.map(({ downtime }) => downtime)).toMatchObject(downtimes);
  expect(all.map(({ downtime }) => downtime!.duringOutage)).toEqual([undefined, duringOutage]);
});

test('a fault that is both early and during an outage is left out once', () => {
  const faults = [[[crash('n1')], 10_000, 20_000, 50_000], TWO_CRASHES[1]];
  const all = failoversAfter(faults, { failed: [[10_000, 35_000]] });
  expect(summarizeWriteDowntimes(all, selectFirstClient)).toMatchObject({
    faults: 1,
    early: 1,
    duringOutage: 0,
  });
});

test('a trace of an earlier version has no downtime of all clients, rather than one of zero', () => {
  const all = failoversAfter(TWO_CRASHES, { failed: [[10_000, 11_500]] });
  expect(summarizeWriteDowntimes(all, selectAnyClient)).toBeUndefined();
});

test('whoever suspected the member before has noticed nothing', () => {
  const opinion = (...from) => ({ spans: () => from.map((at) => ({ from: at, until: at + 1 })) });
  const fault = { at: 10_000, healed: 20_000 };
  expect(
    findFirstDetectionTime(fault as never, [opinion(9000), opinion(12_000), opinion(11_500)] as never),
  ).toBe(1500);
  expect(findFirstDetectionTime(fault as never, [opinion(9000)] as never)).toBeUndefined();
});

test.each([
  [[3000, 5000, 9000], [9000], { typical: 5000 }],
  [[3000, 5000, 9000], [3000], { typical: 5000, isLonger: true }],
  [[9000], [9000], { typical: 9000, isLonger: true }],
  [[], [], { typical: null }],
])('of outages of %j, of which %j went on, the typical one', (failed, unended, typical) => {
  expect(computeMedianOutage({ failed, unended, faults: 3, lost: 0 })).toEqual(typical);
});
