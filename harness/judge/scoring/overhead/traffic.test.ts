import { describe, expect, test } from 'vitest';
import type { Link, Transport } from '../../../base/model/cluster.ts';
import {
  buildLiteralTrial,
  N1_TO_OBSERVER_LINK,
  N2_TO_OBSERVER_LINK,
} from '../../../dev/testing/literal-trials.ts';
import type { ClusterEvidence } from '../totals/cluster.ts';
import { poolTraffic } from '../totals/figures.ts';
import {
  computeTrafficPerNode,
  computeTrafficRates,
  estimateTrafficPerNode,
  getTrialTraffic,
  TrafficTally,
} from './traffic.ts';

const cluster = (traffic: ClusterEvidence['traffic'], upSeconds: number) =>
  ({ traffic, upSeconds }) as ClusterEvidence;

const TRAFFIC = {
  ping: { messages: 30, bytes: 900 },
  ack: { messages: 10, bytes: 100 },
  application: { messages: 500, bytes: 70_000 },
};

test('traffic per node and second leaves out messages of the application', () => {
  expect(computeTrafficPerNode(cluster(TRAFFIC, 8), 'messages')).toEqual({ value: 40 / 8 });
  expect(computeTrafficPerNode(cluster(TRAFFIC, 8), 'bytes')).toEqual({ value: 1000 / 8 });
});

test('traffic has no value if it was not counted, or if no node was up', () => {
  expect(computeTrafficPerNode(cluster({}, 8), 'messages')).toEqual({ value: null });
  expect(computeTrafficPerNode(cluster(TRAFFIC, 0), 'messages')).toEqual({ value: null });
});

describe('without a pattern', () => {
  const ratesOf = (links: readonly Link[], messages: number, transport: Transport = 'oneshot') => {
    const trial = buildLiteralTrial({}, { traffic: { heartbeat: { messages, bytes: 64 * messages } } });
    const { scenario } = trial.plan;
    const heartbeat = { ...scenario.heartbeat, transport };
    const tally = new TrafficTally();
    tally.add({ ...trial, plan: { ...trial.plan, links, scenario: { ...scenario, heartbeat } } });
    return {
      perLink: computeTrafficRates(tally.sent()),
      perNode: computeTrafficPerNode(tally.sent(), 'wireBytes').value,
    };
  };

  test('wire bytes depend on the transport', () => {
    // Two links for 3 s each give 6 link-seconds.
    expect(ratesOf([N1_TO_OBSERVER_LINK, N2_TO_OBSERVER_LINK], 60)).toEqual({
      perLink: { per: 'link', messages: 10, bytes: 640, wireBytes: 4960, seconds: 6 },
      perNode: 4960,
    });
    expect(ratesOf([N1_TO_OBSERVER_LINK, N2_TO_OBSERVER_LINK], 60, 'stream').perLink?.wireBytes).toBe(1680);
  });

  test('a node with two observers sends twice the traffic of a link', () => {
    expect(ratesOf([N1_TO_OBSERVER_LINK, { from: 'n1', to: 'n2' }], 60)).toMatchObject({
      perLink: { messages: 10, wireBytes: 4960 },
      perNode: 2 * 4960,
    });
  });
});

test('a pattern has traffic per node, and a model has none', () => {
  const traffic = {
    ping: { messages: 8, bytes: 800, wireBytes: 4000 },
    application: { messages: 500, bytes: 70_000, wireBytes: 286_000 },
  };
  expect(computeTrafficRates(cluster(traffic, 8))).toEqual({
    per: 'node',
    messages: 1,
    bytes: 100,
    wireBytes: 500,
    seconds: 8,
  });
  expect(computeTrafficRates(cluster({}, 8))).toBeUndefined();
  expect(computeTrafficPerNode(cluster({}, 8), 'wireBytes')).toEqual({ value: null });
});

describe('the traffic of a real system', () => {
  const sent = (messages: number, upSeconds: number) => ({
    traffic: { system: { messages, bytes: 0, wireBytes: 0 } },
    upSeconds,
  });
  /** Estimates the message rate of trials of 10 s each. */
  const estimate = (...counts: number[]) =>
    estimateTrafficPerNode(
      {
        ...sent(
          counts.reduce((a, b) => a + b),
          10 * counts.length,
        ),
        perTrial: counts.map((messages) => sent(messages, 10)),
      },
      'messages',
    );

  test('has no confidence interval after one trial', () => {
    expect(estimate(1000)).toEqual({ value: 100, low: null, high: null, n: 1 });
  });

  test('has the interval of Student’s t over its trials', () => {
    // 4.303 × 10 / √3
    expect(estimate(900, 1000, 1100)).toEqual({
      value: 100,
      low: expect.closeTo(75.16, 2),
      high: expect.closeTo(124.84, 2),
      n: 3,
    });
  });

  test('stays uncertain if trials with few messages agree', () => {
    // 1.96 × 0.8 / √16
    expect(estimate(8, 8)).toMatchObject({ value: 0.8, high: expect.closeTo(1.192, 3) });
  });
});

test('recorded wire bytes count, and a trace without them has those of its mean message', () => {
  const traffic = { mixed: { messages: 2, bytes: 2960, wireBytes: 3876 }, old: { messages: 2, bytes: 200 } };
  const sent = getTrialTraffic(buildLiteralTrial({}, { traffic }));
  expect(sent['mixed']?.wireBytes).toBe(3876);
  expect(sent['old']?.wireBytes).toBe(2 * 532);
});

describe('over several scenarios', () => {
  const short = { per: 'link', messages: 10, bytes: 640, wireBytes: 4960, seconds: 10 } as const;
  const long = { per: 'link', messages: 10, bytes: 640, wireBytes: 1680, seconds: 30 } as const;

  test('traffic is weighted by time', () => {
    expect(poolTraffic([short, long])).toEqual({ ...short, wireBytes: 2500, seconds: 40 });
  });

  test('there is none if a scenario has none, or if links and nodes would be mixed', () => {
    expect(poolTraffic([short, undefined])).toBeUndefined();
    expect(poolTraffic([short, { ...long, per: 'node' }])).toBeUndefined();
    expect(poolTraffic([])).toBeUndefined();
  });
});
