import type { Ms, OpinionState } from '../../base/model.ts';
import { param, positiveParam, wholeParam } from '../../base/util/params.ts';
import { defaultAllowance, definePattern, type NodeNumber } from './define.ts';
import { MEASURED_BYTES, Measurements, Pacer, type TimedBeat, type Wish } from './dynatune.ts';

const TERM_BYTES = 8;
const ELECTION_ROUNDS = 4;

/**
 * Raft as in the paper, so without PreVote, except with Dynatune. Of their logs, nodes only know how much they have. A follower suspects the
 * leader when it starts an election or asks for one, and the leader that replaces it declares it dead. Later leaders tell the others whether
 * the first node answers, which only they can know. Nodes that restart have lost their vote, which real ones keep on disk.
 */
export default definePattern({
  name: 'raft',
  description:
    'the leader sends heartbeats to all followers, which elect a new leader if the heartbeats stop',
  cite: 'Ongaro and Ousterhout, USENIX ATC 2014; etcd’s defaults, with its tick of 100 ms as the interval',
  counts: 'suspect',
  watches: (_, peer) => peer === FIRST,
  params: {
    heartbeat: positiveParam(1, 'Time between the leader’s heartbeats, in intervals.'),
    timeout: positiveParam(10, 'Minimum election timeout, in intervals.'),
    spread: param('100%', 'Maximum random extension of the election timeout.'),
    write: param('0ms', 'Time that a node needs to persist its vote before sending it.'),
    behind: wholeParam(
      0,
      'Number of nodes with incomplete logs. These are the last nodes, and each is further behind than the previous one. They can vote, but rarely win an election.',
      0,
    ),
    dynatune: param(
      false,
      'Use Dynatune (arXiv 2507.15154), which adapts etcd to the network. Followers derive the election timeout and the heartbeat interval from measured round-trip times and loss. `timeout` and `heartbeat` apply until they have enough samples. With round-trip times of a few milliseconds, Dynatune often suspects a healthy leader. An election starts only if a majority has lost the leader. The model omits leaders that step down without a quorum, and the separate timeout after a lost election.',
    ),
    safety: wholeParam(
      2,
      'With `dynatune`: the number of standard deviations added to the mean round-trip time. Dynatune’s manual specifies 2, but its code uses 3.',
      0,
    ),
    reach: param(
      '99.9%',
      'With `dynatune`: the target probability that at least one heartbeat arrives before the timeout. Dynatune’s manual specifies 99.9%, but its code uses 99%.',
    ),
  },
  // followers learn of the first node from a leader, whose election can split several times
  allowance: ({ heartbeat, timeout, spread }, cluster) =>
    (heartbeat + ELECTION_ROUNDS * timeout * (1 + spread)) * cluster.interval + defaultAllowance(cluster),
  create({ heartbeat, timeout, spread, write, behind, dynatune, safety, reach }, node) {
    const { self, size, interval } = node;
    const log = Math.min(0, size - 1 - behind - self);
    let term = 0;
    let vote: NodeNumber | undefined;
    let votes = new Set<NodeNumber>();
    let leader = node.incarnation === 0 ? FIRST : undefined;
    let leaderHeard = node.now();
    let isAsking = false;
    let measurements = new Measurements(safety, reach);
    const pacers = new Map<NodeNumber, Pacer>();
    let first: OpinionState = 'trust';
    let firstHeard = node.now();
    let cancel = (): void => undefined;

    const next = (delay: Ms, call: () => void): void => {
      cancel();
      cancel = node.after(delay, call);
    };
    const broadcast = (kind: string, payload: unknown): void => {
      for (let peer = 0; peer < size; peer++) if (peer !== self) node.send(peer, kind, payload, TERM_BYTES);
    };
    const judge = (state: OpinionState): void => {
      first = state;
      if (self !== FIRST) node.think(FIRST, state);
    };
    /** Returns how long. */
    const wait = (least = interval * timeout): Ms => {
      const time = least * (1 + spread * node.random());
      next(time, miss);
      return time;
    };
    const forgetLeader = (): void => {
      leader = undefined;
      isAsking = false;
      measurements = new Measurements(safety, reach);
    };
    const miss = (): void => {
      if (leader === FIRST) judge('suspect');
      forgetLeader();
      if (dynatune) ask();
      else elect();
    };
    const ask = (): void => {
      isAsking = true;
      votes = new Set([self]);
      wait();
      broadcast('ask', { term: term + 1, log } satisfies Request);
    };
    const elect = (): void => {
      isAsking = false;
      term++;
      vote = self;
      votes = new Set([self]);
      wait();
      broadcast('elect', { term, log } satisfies Request);
    };
    const lead = (): void => {
      if (self !== FIRST && node.now() - firstHeard > interval * timeout) judge('dead');
      if (!dynatune) broadcast('heartbeat', { term, first } satisfies Heartbeat);
      next(interval * heartbeat, lead);
    };
    const startLeading = (): void => {
      for (const pacer of pacers.values()) pacer.start();
      lead();
    };
    const paced = (peer: NodeNumber, measured: TimedBeat): boolean => {
      if (leader !== self) return false;
      node.send(
        peer,
        'heartbeat',
        { term, first, measured } satisfies Heartbeat,
        TERM_BYTES + MEASURED_BYTES,
      );
      return true;
    };
    /** With Dynatune, whoever has a leader takes no part in elections. */
    const isLoyal = (): boolean =>
      dynatune &&
      (leader === self || (leader !== undefined && node.now() - leaderHeard < interval * timeout));
    /** Whoever hears of a newer term has no vote in it yet, and leads no more. */
    const update = (from: NodeNumber, heard: number): void => {
      if (from === FIRST) {
        firstHeard = node.now();
        judge('trust');
      }
      if (heard <= term) return;
      term = heard;
      vote = undefined;
      if (leader === self) wait();
      forgetLeader();
    };

    for (let peer = 0; dynatune && peer < size; peer++) {
      if (peer !== self)
        pacers.set(peer, new Pacer(node, interval * heartbeat, (measured) => paced(peer, measured)));
    }
    if (leader === self) {
      startLeading();
      next(interval * heartbeat * node.random(), lead);
    } else wait();
    return {
      heartbeat(from, heard: Heartbeat) {
        update(from, heard.term);
        const { measured } = heard;
        let wish: Wish | undefined;
        if (heard.term === term) {
          leader = from;
          leaderHeard = node.now();
          isAsking = false;
          if (from !== FIRST) judge(heard.first);
          const time = wait(measured && measurements.timeout(measured.trip));
          if (measured) wish = { sent: measured.sent, pace: measurements.pace(measured.beat, time) };
        }
        const bytes = TERM_BYTES + (wish ? MEASURED_BYTES : 0);
        node.send(from, 'answer', { term, vote: false, ...(wish && { wish }) } satisfies Answer, bytes);
      },
      ask(from, request: Request) {
        update(from, 0);
        const isNew = request.term > term;
        if (isNew && isLoyal()) return;
        if (isNew && request.log >= log) node.send(from, 'agree', request.term, TERM_BYTES);
        else node.send(from, 'answer', { term, vote: false } satisfies Answer, TERM_BYTES);
      },
      agree(from, next: number) {
        update(from, 0);
        if (!isAsking || next !== term + 1) return;
        votes.add(from);
        if (votes.size > size / 2) elect();
      },
      elect(from, request: Request) {
        if (request.term > term && isLoyal()) return;
        update(from, request.term);
        const agrees = request.term === term && (vote ?? from) === from && request.log >= log;
        if (agrees) {
          vote = from;
          wait();
        }
        const answer: Answer = { term, vote: agrees };
        node.after(write, () => node.send(from, 'answer', answer, TERM_BYTES));
      },
      answer(from, answer: Answer) {
        update(from, answer.term);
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

/** It leads at the start. */
const FIRST = 0;

interface Heartbeat {
  readonly term: number;
  readonly first: OpinionState;
  /** With Dynatune. */
  readonly measured?: TimedBeat;
}

interface Request {
  readonly term: number;
  readonly log: number;
}

interface Answer {
  readonly term: number;
  readonly vote: boolean;
  /** With Dynatune, after a heartbeat. */
  readonly wish?: Wish;
}
