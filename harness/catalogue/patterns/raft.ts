import type { Ms, OpinionState } from '../../base/model/cluster.ts';
import { defineIntegerParam, defineParam, definePositiveParam } from '../../base/util/params.ts';
import { defaultAllowance, definePattern, type NodeNumber } from './define.ts';
import {
  DYNATUNE_EXTRA_BYTES,
  type DynatuneHeartbeat,
  type DynatuneReply,
  FollowerNetworkStats,
  HeartbeatPacer,
} from './dynatune.ts';

const TERM_BYTES = 8;
/**
 * The number of elections that the allowance leaves time for, because votes can split. The value is a
 * judgement call: a smaller one would count more slow elections as false positives.
 */
const ELECTION_ROUNDS = 4;

/**
 * Models Raft leader election as in the paper. PreVote is used only with Dynatune, and a node's log is
 * reduced to its length.
 * Only opinions of the initial leader are scored. A follower suspects that leader when its election timeout
 * expires, and a new leader declares it dead. Later leaders tell their followers whether the initial leader
 * replies, because followers cannot observe that.
 * A restarted node forgets its vote, which real implementations keep on disk.
 */
export default definePattern({
  name: 'raft',
  description:
    'the leader sends heartbeats to all followers, which elect a new leader if the heartbeats stop',
  cite: 'Ongaro and Ousterhout, USENIX ATC 2014; etcd’s defaults, with its tick of 100 ms as the interval',
  counts: 'suspect',
  watches: (_, peer) => peer === INITIAL_LEADER,
  params: {
    heartbeat: definePositiveParam(1, 'Time between the leader’s heartbeats, in intervals.'),
    timeout: definePositiveParam(10, 'Minimum election timeout, in intervals.'),
    spread: defineParam('100%', 'Maximum random extension of the election timeout.'),
    write: defineParam('0ms', 'Time that a node needs to persist its vote before sending it.'),
    behind: defineIntegerParam(
      0,
      'Number of nodes with incomplete logs. These are the last nodes, and each is further behind than the previous one. They can vote, but rarely win an election.',
      0,
    ),
    dynatune: defineParam(
      false,
      'Use Dynatune (arXiv 2507.15154), which adapts etcd to the network. Followers derive the election timeout and the heartbeat interval from measured round-trip times and loss. `timeout` and `heartbeat` apply until they have enough samples. With round-trip times of a few milliseconds, Dynatune often suspects a healthy leader. An election starts only if a majority has lost the leader. The model omits leaders that step down without a quorum, and the separate timeout after a lost election.',
    ),
    safety: defineIntegerParam(
      2,
      'With `dynatune`: the number of standard deviations added to the mean round-trip time. Dynatune’s manual specifies 2, but its code uses 3.',
      0,
    ),
    reach: defineParam(
      '99.9%',
      'With `dynatune`: the target probability that at least one heartbeat arrives before the timeout. Dynatune’s manual specifies 99.9%, but its code uses 99%.',
    ),
  },
  // Followers learn from the current leader that the initial leader is back. Electing the current leader can
  // take several rounds, because votes can split.
  allowance: ({ heartbeat, timeout, spread }, cluster) =>
    (heartbeat + ELECTION_ROUNDS * timeout * (1 + spread)) * cluster.interval + defaultAllowance(cluster),
  create({ heartbeat, timeout, spread, write, behind, dynatune, safety, reach }, node) {
    const { self, size, interval } = node;
    const log = Math.min(0, size - 1 - behind - self);
    let term = 0;
    let vote: NodeNumber | undefined;
    let votes = new Set<NodeNumber>();
    let leader = node.incarnation === 0 ? INITIAL_LEADER : undefined;
    let leaderHeardAt = node.now();
    let isPreVoting = false;
    let measurements = new FollowerNetworkStats(safety, reach);
    const pacers = new Map<NodeNumber, HeartbeatPacer>();
    let initialLeaderState: OpinionState = 'trust';
    let initialLeaderHeardAt = node.now();
    let cancel = (): void => undefined;

    const resetTimer = (delay: Ms, call: () => void): void => {
      cancel();
      cancel = node.after(delay, call);
    };
    const broadcast = (kind: string, payload: unknown): void => {
      for (let peer = 0; peer < size; peer++) if (peer !== self) node.send(peer, kind, payload, TERM_BYTES);
    };
    const setInitialLeaderState = (state: OpinionState): void => {
      initialLeaderState = state;
      if (self !== INITIAL_LEADER) node.think(INITIAL_LEADER, state);
    };
    /** Restarts the election timer, and returns the randomized timeout. */
    const resetElectionTimer = (minTimeout = interval * timeout): Ms => {
      const time = minTimeout * (1 + spread * node.random());
      resetTimer(time, onElectionTimeout);
      return time;
    };
    const forgetLeader = (): void => {
      leader = undefined;
      isPreVoting = false;
      measurements = new FollowerNetworkStats(safety, reach);
    };
    const onElectionTimeout = (): void => {
      if (leader === INITIAL_LEADER) setInitialLeaderState('suspect');
      forgetLeader();
      if (dynatune) startPreVote();
      else startElection();
    };
    const startPreVote = (): void => {
      isPreVoting = true;
      votes = new Set([self]);
      resetElectionTimer();
      broadcast('ask', { term: term + 1, log } satisfies VoteRequest);
    };
    const startElection = (): void => {
      isPreVoting = false;
      term++;
      vote = self;
      votes = new Set([self]);
      resetElectionTimer();
      broadcast('elect', { term, log } satisfies VoteRequest);
    };
    const lead = (): void => {
      if (self !== INITIAL_LEADER && node.now() - initialLeaderHeardAt > interval * timeout)
        setInitialLeaderState('dead');
      if (!dynatune) broadcast('heartbeat', { term, first: initialLeaderState } satisfies Heartbeat);
      resetTimer(interval * heartbeat, lead);
    };
    const startLeading = (): void => {
      for (const pacer of pacers.values()) pacer.start();
      lead();
    };
    const sendPacedHeartbeat = (peer: NodeNumber, measured: DynatuneHeartbeat): boolean => {
      if (leader !== self) return false;
      node.send(
        peer,
        'heartbeat',
        { term, first: initialLeaderState, measured } satisfies Heartbeat,
        TERM_BYTES + DYNATUNE_EXTRA_BYTES,
      );
      return true;
    };
    /**
     * Returns whether this node is the leader or has recently heard from one, and therefore ignores
     * elections. Always false without Dynatune.
     */
    const hasLiveLeader = (): boolean =>
      dynatune &&
      (leader === self || (leader !== undefined && node.now() - leaderHeardAt < interval * timeout));
    /**
     * Handles the sender and term of a received message. Any message from the initial leader shows that it is
     * alive. A newer term clears this node's vote and makes a leader step down.
     */
    const observeTerm = (from: NodeNumber, messageTerm: number): void => {
      if (from === INITIAL_LEADER) {
        initialLeaderHeardAt = node.now();
        setInitialLeaderState('trust');
      }
      if (messageTerm <= term) return;
      term = messageTerm;
      vote = undefined;
      if (leader === self) resetElectionTimer();
      forgetLeader();
    };

    for (let peer = 0; dynatune && peer < size; peer++) {
      if (peer !== self)
        pacers.set(
          peer,
          new HeartbeatPacer(node, interval * heartbeat, (measured) => sendPacedHeartbeat(peer, measured)),
        );
    }
    if (leader === self) {
      startLeading();
      resetTimer(interval * heartbeat * node.random(), lead);
    } else resetElectionTimer();
    return {
      heartbeat(from, message: Heartbeat) {
        observeTerm(from, message.term);
        const { measured } = message;
        let dynatuneReply: DynatuneReply | undefined;
        if (message.term === term) {
          leader = from;
          leaderHeardAt = node.now();
          isPreVoting = false;
          if (from !== INITIAL_LEADER) setInitialLeaderState(message.first);
          const time = resetElectionTimer(measured && measurements.timeout(measured.trip));
          if (measured) dynatuneReply = { sent: measured.sent, pace: measurements.pace(measured.beat, time) };
        }
        const bytes = TERM_BYTES + (dynatuneReply ? DYNATUNE_EXTRA_BYTES : 0);
        node.send(
          from,
          'answer',
          { term, vote: false, ...(dynatuneReply && { wish: dynatuneReply }) } satisfies Answer,
          bytes,
        );
      },
      ask(from, request: VoteRequest) {
        observeTerm(from, 0);
        const isNew = request.term > term;
        if (isNew && hasLiveLeader()) return;
        if (isNew && request.log >= log) node.send(from, 'agree', request.term, TERM_BYTES);
        else node.send(from, 'answer', { term, vote: false } satisfies Answer, TERM_BYTES);
      },
      agree(from, proposedTerm: number) {
        observeTerm(from, 0);
        if (!isPreVoting || proposedTerm !== term + 1) return;
        votes.add(from);
        if (votes.size > size / 2) startElection();
      },
      elect(from, request: VoteRequest) {
        if (request.term > term && hasLiveLeader()) return;
        observeTerm(from, request.term);
        const grantsVote = request.term === term && (vote ?? from) === from && request.log >= log;
        if (grantsVote) {
          vote = from;
          resetElectionTimer();
        }
        const answer: Answer = { term, vote: grantsVote };
        node.after(write, () => node.send(from, 'answer', answer, TERM_BYTES));
      },
      answer(from, answer: Answer) {
        observeTerm(from, answer.term);
        if (answer.wish && leader === self) pacers.get(from)!.answered(answer.wish);
        if (!answer.vote || answer.term !== term || leader === self) return;
        votes.add(from);
        if (votes.size <= size / 2) return;
        leader = self;
        startLeading();
      },
    };
  },
});

/** The node that leads when the trial starts. */
const INITIAL_LEADER = 0;

interface Heartbeat {
  readonly term: number;
  /** The sender's opinion of the initial leader. */
  readonly first: OpinionState;
  /**
   * The sequence number and timestamps from which the follower measures loss and round-trip times. Present
   * only with Dynatune.
   */
  readonly measured?: DynatuneHeartbeat;
}

interface VoteRequest {
  readonly term: number;
  /** The length of the sender's log relative to a complete log: 0 if complete, and negative if behind. */
  readonly log: number;
}

interface Answer {
  readonly term: number;
  readonly vote: boolean;
  /**
   * The heartbeat interval that the follower requests. Present only with Dynatune, in the reply to a
   * heartbeat.
   */
  readonly wish?: DynatuneReply;
}
