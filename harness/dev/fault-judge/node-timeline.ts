/** Finds when a node is down, paused or overloaded, as docs/reference/faults.md describes its faults. */
import type { Ms, NodeId } from '../../base/model/cluster.ts';
import { findMin } from '../../base/stats/arrays.ts';
import type { TrialEvidence } from './evidence.ts';
import type { FaultJudgement } from './judgement.ts';
import { listOccurrences } from './occurrences.ts';
import type { WrittenScenario, WrittenSpan } from './written-scenario.ts';

export interface NodeTimeline {
  readonly crashes: readonly WrittenSpan[];
  /** The pauses and stalls, in order. */
  readonly pauses: readonly WrittenSpan[];
  /** The periods in which the node can be late by any amount. */
  readonly overloads: readonly WrittenSpan[];
  /** Whether a fault moves the clock by which the node sends its heartbeats. */
  readonly hasClockFault: boolean;
}

const CRASHES = ['crash', 'shutdown'];
const PAUSES = ['pause', 'stall'];
const OVERLOADS = ['slow', 'busy'];
const CLOCK_FAULTS = ['clock-drift', 'clock-jump'];

/** The faults that leave the links alone. `traffic` only adds messages that the judge does not see. */
export const NODE_FAULT_NAMES: readonly string[] = [
  ...CRASHES,
  ...PAUSES,
  ...OVERLOADS,
  ...CLOCK_FAULTS,
  'traffic',
  'call',
  'cut-event',
];

export function buildNodeTimeline(
  node: NodeId,
  scenario: WrittenScenario,
  evidence: TrialEvidence,
  judgement: FaultJudgement,
): NodeTimeline {
  const listSpans = (names: readonly string[]): WrittenSpan[] =>
    scenario.faults
      .filter((fault) => names.includes(fault.name) && (fault.name === 'busy' || fault.targetsNode(node)))
      .flatMap((fault) =>
        listOccurrences({
          fault,
          label: `${fault.name} of ${node}`,
          traced: evidence.faults.filter((traced) => traced.name === fault.name && traced.node === node),
          interval: scenario.interval,
          hasPrograms: evidence.sender === 'program',
          judgement,
        }),
      )
      .sort((a, b) => a.from - b.from);

  const crashes = listSpans(CRASHES);
  const pauses = listSpans(PAUSES);
  if (evidence.isLive && crashes.length + pauses.length > 0)
    throw new Error('the judge has no rule for crashes and pauses of live nodes');
  const findNextCrash = (time: Ms): Ms =>
    findMin([Infinity, ...crashes.map(({ from }) => from).filter((from) => from >= time)]);
  return {
    crashes,
    // A node that crashes during a pause restarts unpaused.
    pauses: pauses.map(({ from, until }) => ({ from, until: Math.min(until, findNextCrash(from)) })),
    // A judgement call: a node works off its backlog in as much time as the overload took.
    overloads: listSpans(OVERLOADS).map(({ from, until }) => ({ from, until: until + (until - from) })),
    hasClockFault: listSpans(CLOCK_FAULTS).length > 0,
  };
}

/** Returns when a node handles something that is due at `time`: at once, or after its pauses. */
export function postponeByPauses({ pauses }: NodeTimeline, time: Ms): Ms {
  return pauses.reduce((due, { from, until }) => (from <= due && due < until ? until : due), time);
}

export function overlapsAny(spans: readonly WrittenSpan[], from: Ms, until: Ms): boolean {
  return spans.some((span) => span.from <= until && from <= span.until);
}
