/** Runs a user's observer on the engine for protocols, over the links of its scenario. */
import type { ObserverConfiguration } from '../../base/model/candidate.ts';
import type { Ms, NodeId, OpinionState } from '../../base/model/cluster.ts';
import type { ObserverOutput, RunningObserver } from '../../candidates/observers/host.ts';
import {
  definePattern,
  type Handlers,
  type NodeNumber,
  type Pattern,
  type PatternNode,
} from '../../catalogue/patterns/define.ts';
import type { ObserverRole, SendSchedule } from './observer-role.ts';
import { createHeartbeatScheduler, type HeartbeatScheduler } from './push.ts';

/** A node that also records the signs of life which an observer's opinions are explained by. */
export interface RecordingNode extends PatternNode {
  /** Records that a heartbeat or a ping leaves, and returns the true time, which a node's clock may not show. */
  recordSent(observer: NodeNumber, peer: NodeNumber, seq: number): Ms;
  recordHeard(peer: NodeNumber, seq: number, incarnation: number, sentAt: Ms): void;
  /** Unlike `think`, this does not take a new node to trust all others. */
  recordOpinion(peer: NodeNumber, state: OpinionState): void;
}

export interface ObserverSetup {
  readonly configuration: ObserverConfiguration;
  readonly nodes: readonly NodeId[];
  getRole(node: NodeId): ObserverRole;
  /** Starts one life of the observer, with real or virtual timers. */
  start(node: PatternNode, output: ObserverOutput): RunningObserver;
}

/** `clock` is the send time by the sender's clock. */
type Heartbeat = readonly [seq: number, incarnation: number, sentAt: Ms, clock: Ms];
/** A reply may arrive in a later `life` of the observer than its ping. */
type Ping = readonly [life: number, id: number, seq: number, sentAt: Ms];
type Reply = readonly [...Ping, incarnation: number];

export function createObserverPattern(setup: ObserverSetup): Pattern {
  const { configuration, nodes } = setup;
  const numbers = new Map(nodes.map((id, i) => [id, i]));
  return definePattern({
    name: configuration.name,
    counts: 'suspect',
    watches: (node, peer) => setup.getRole(nodes[node]!).peers.includes(nodes[peer]!),
    create: (_, node) => createHandlers(setup, numbers, node as RecordingNode),
  });
}

function createHandlers(
  { configuration, nodes, getRole, start }: ObserverSetup,
  numbers: ReadonlyMap<NodeId, NodeNumber>,
  node: RecordingNode,
): Handlers {
  const { self, incarnation } = node;
  const { peers, schedules, startsAt } = getRole(nodes[self]!);
  // An observer that takes heartbeats may ping too, but only one kind of message can number a link's rows.
  const recordsReplies = !configuration.traits.takesHeartbeats;
  const pingCounts = new Map<NodeNumber, number>();
  const output: ObserverOutput = {
    think: (peer, opinion) => node.recordOpinion(numbers.get(peer)!, opinion),
    sendPing(peer, id) {
      const to = numbers.get(peer)!;
      const seq = pingCounts.get(to) ?? 0;
      pingCounts.set(to, seq + 1);
      const sentAt = recordsReplies ? node.recordSent(self, to, seq) : 0;
      node.send(to, 'ping', [incarnation, id, seq, sentAt] satisfies Ping);
    },
  };
  let observer: RunningObserver | undefined;
  if (peers.length > 0)
    node.after(incarnation === 0 ? startsAt : 0, () => {
      observer = start(node, output);
    });
  for (const schedule of schedules)
    followSchedule(
      node,
      schedule,
      schedule.to.map((id) => numbers.get(id)!),
    );
  return {
    heartbeat(from, [seq, life, sentAt, clock]: Heartbeat) {
      node.recordHeard(from, seq, life, sentAt);
      observer?.heartbeat(nodes[from]!, { seq, incarnation: life, delay: node.now() - clock });
    },
    poll(from, [seq, , sentAt, clock]: Heartbeat) {
      node.send(from, 'heartbeat', [seq, incarnation, sentAt, clock] satisfies Heartbeat);
    },
    ping(from, [life, id, seq, sentAt]: Ping) {
      node.send(from, 'reply', [life, id, seq, sentAt, incarnation] satisfies Reply);
    },
    reply(from, [life, id, seq, sentAt, ofPeer]: Reply) {
      if (life !== incarnation) return;
      if (recordsReplies) node.recordHeard(from, seq, ofPeer, sentAt);
      observer?.reply(nodes[from]!, id);
    },
  };
}

function followSchedule(node: RecordingNode, schedule: SendSchedule, receivers: readonly NodeNumber[]): void {
  const { kind, offset, jitter } = schedule;
  const { self, interval, incarnation } = node;
  let due: Ms = 0;
  const timer = node.timer(() => scheduler.woken(Math.max(due, node.now())));
  const wake = (at: Ms): void => {
    due = at;
    timer.set(Math.max(0, at - node.now()));
  };
  const send = (seq: number): void => {
    for (const to of receivers) {
      const sentAt = kind === 'poll' ? node.recordSent(self, to, seq) : node.recordSent(to, self, seq);
      node.send(to, kind, [seq, incarnation, sentAt, node.now()] satisfies Heartbeat);
    }
  };
  const scheduler: HeartbeatScheduler = createHeartbeatScheduler({ interval, offset, wake, send }, jitter);
  scheduler.start(node.now());
}
