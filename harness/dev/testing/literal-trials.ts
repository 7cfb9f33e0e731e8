/**
 * Builds recorded trials from plain data, for tests whose expected metrics are computed by hand. Nothing is
 * planned, simulated or read from disk.
 * By default, n1 and n2 send to an observer every 100 ms. The first second is the warm-up, and the next two
 * are scored.
 */

import type { Link, Ms, NodeId } from '../../base/model/cluster.ts';
import type { FaultEffect, FaultEvent } from '../../base/model/fault.ts';
import type { Scenario } from '../../base/model/scenario.ts';
import type { TrialPlan } from '../../base/model/trial-plan.ts';
import type {
  ActualFaultTiming,
  NodeHistory,
  NodeIncarnation,
  Observation,
  RecordedTrial,
} from '../../trace/trace.ts';

const END_MS: Ms = 3000;

export const N1_TO_OBSERVER_LINK: Link = { from: 'n1', to: 'observer' };
export const N2_TO_OBSERVER_LINK: Link = { from: 'n2', to: 'observer' };

export function buildLiteralScenario(overrides: Partial<Scenario> = {}): Scenario {
  return {
    name: 'test',
    file: 'test.yaml',
    description: 'a test',
    topology: { shape: 'star', senders: 2 },
    groups: {},
    heartbeat: { interval: 100, pattern: [], transport: 'oneshot', bytes: 64 },
    truth: { paused: 'trust', partitioned: 'trust' },
    warmup: 1000,
    background: [],
    phases: [{ name: 'only', for: 2000, score: true, faults: [], expect: [] }],
    trials: 1,
    thresholds: {},
    simulated: { delay: '0ms', lag: '0ms', restart: '0ms' },
    seed: 42,
    lateness: 0.1,
    delivery: { tolerance: 0.1 },
    ...overrides,
  };
}

export function buildLiteralTrialPlan(overrides: Partial<TrialPlan> = {}): TrialPlan {
  return {
    scenario: buildLiteralScenario(),
    trialIndex: 0,
    seed: 42,
    nodes: ['n1', 'n2', 'observer'].map((id) => ({ id, offset: 0 })),
    links: [N1_TO_OBSERVER_LINK, N2_TO_OBSERVER_LINK],
    phases: [
      { name: 'warmup', from: 0, until: 1000, score: false },
      { name: 'only', from: 1000, until: END_MS, score: true },
    ],
    faultEvents: [],
    end: END_MS,
    ...overrides,
  };
}

/**
 * Builds a recorded trial. By default, all nodes stay up, faults happen exactly as planned, and no heartbeat
 * arrives.
 */
export function buildLiteralTrial(
  planOverrides: Partial<TrialPlan> = {},
  overrides: Partial<RecordedTrial> = {},
): RecordedTrial {
  const plan = buildLiteralTrialPlan(planOverrides);
  return {
    cluster: 'live',
    plan,
    end: { end: plan.end, how: 'complete', detectorFailures: [] },
    faultRecords: plan.faultEvents.map(({ from, until }, i) =>
      buildTestFaultRecord(i, [from, from], [until, until]),
    ),
    nodes: plan.nodes.map(({ id }) => buildTestNodeHistory(id)),
    observations: plan.links.map((link) => buildLiteralObservation(link, [])),
    truth: [],
    marks: [],
    harnessLags: [],
    unheard: [],
    traffic: {},
    opened: {},
    ...overrides,
  };
}

export function buildTestFaultEvent(effect: FaultEffect, from: Ms, until: Ms): FaultEvent {
  return { fault: effect.kind, effect, from, until };
}

export function buildPartitionEffect(
  ...links: readonly Link[]
): Extract<FaultEffect, { kind: 'impairment' }> {
  return { kind: 'impairment', links, impairment: { cut: 'drop' } };
}

/**
 * Builds the record of when a fault began and ended.
 * @param index the position of the fault event in the plan
 */
export function buildTestFaultRecord(
  index: number,
  began: ActualFaultTiming['began'],
  ended: ActualFaultTiming['ended'],
  late: Ms = 0,
): ActualFaultTiming {
  return { faultEvent: index, began, ended, faultLateness: { began: late, ended: 0 } };
}

export function buildTestNodeLife(
  from: Ms,
  until: Ms,
  overrides: Partial<NodeIncarnation> = {},
): NodeIncarnation {
  return { incarnation: 0, from, until, crashed: false, bracket: 0, ...overrides };
}

export function buildTestNodeHistory(id: NodeId, overrides: Partial<NodeHistory> = {}): NodeHistory {
  return { id, lives: [buildTestNodeLife(0, END_MS)], stalls: [], lags: [], usage: [], ...overrides };
}

/**
 * Builds the arrays of arrival times, send times and sequence numbers for the given send times. A heartbeat's
 * sequence number is its send time divided by 100 ms.
 */
export function buildHeartbeatColumns(sentAt: readonly Ms[], delay: Ms = 0): Observation['heard'] {
  return {
    at: Float64Array.from(sentAt, (time) => time + delay),
    sentAt: Float64Array.from(sentAt),
    seq: Uint32Array.from(sentAt, (time) => time / 100),
  };
}

/**
 * Builds the observation of one link.
 * @param sentAt the send times of the heartbeats that arrived, all with zero delay
 */
export function buildLiteralObservation(
  link: Link,
  sentAt: readonly Ms[],
  overrides: Partial<Observation> = {},
): Observation {
  return {
    link,
    life: 0,
    from: 0,
    until: END_MS,
    heard: buildHeartbeatColumns(sentAt),
    lost: buildHeartbeatColumns([]),
    stalls: [],
    opinions: [],
    ...overrides,
  };
}
