import { defineIntegerParam, defineParam, definePositiveParam } from '../../base/util/params.ts';
import { defaultAllowance, definePattern } from './define.ts';

const SEQ_BYTES = 4;

export default definePattern({
  name: 'ping',
  description: 'each node pings all other nodes, and suspects a peer after several failed pings',
  cite: 'Kubernetes probes (to model them, set timeout=0.1 pause=0.9); Elasticsearch’s FollowersChecker (set timeout=10 pause=1)',
  counts: 'suspect',
  most: { nodes: 200, why: 'each node pings all others' },
  params: {
    timeout: definePositiveParam(0.5, 'Ping timeout, in intervals.'),
    pause: definePositiveParam(0.5, 'Delay between a failed ping and the retry, in intervals.'),
    backoff: definePositiveParam(1, 'Factor by which the retry delay grows after each further failure.'),
    longest: definePositiveParam(10, 'Maximum retry delay, in intervals.'),
    spread: defineParam('0%', 'Shortens each retry delay by a random fraction of up to this value.'),
    failures: defineIntegerParam(3, 'Number of failed pings before a peer is suspected.'),
    window: defineIntegerParam(
      0,
      'Number of recent pings in which failures are counted. If this is at most `failures`, the failures must be consecutive.',
      0,
    ),
  },
  allowance: ({ timeout, pause, backoff, longest }, cluster) =>
    (timeout + (backoff > 1 ? longest : pause)) * cluster.interval + defaultAllowance(cluster),
  create({ timeout, pause, backoff, longest, spread, failures, window }, node) {
    const { self, size, interval } = node;
    const windowSize = Math.max(window, failures);
    /** Starts pinging a peer repeatedly, and returns the handler for that peer's replies. */
    const watch = (peer: number): ((answered: number) => void) => {
      let seq = 0;
      /** The sequence number of the first ping after the latest reply. */
      let firstUnanswered = 0;
      /** The sequence numbers of the pings that failed among the last `windowSize` pings. */
      let failed: number[] = [];
      let stopWaiting: () => void;
      const ping = (): void => {
        node.send(peer, 'ping', seq, SEQ_BYTES);
        stopWaiting = node.after(timeout * interval, fail);
      };
      const fail = (): void => {
        failed = [...failed, seq].filter((failedSeq) => failedSeq > seq - windowSize);
        if (failed.length >= failures) node.think(peer, 'suspect');
        const wait = Math.min(longest, pause * backoff ** (seq - firstUnanswered));
        node.after(wait * (1 - spread * node.random()) * interval, ping);
        seq++;
      };
      node.after(node.random() * interval, ping);
      return (answered) => {
        // Ignore a reply that is late or a duplicate.
        if (answered !== seq) return;
        stopWaiting();
        firstUnanswered = ++seq;
        if (failed.length >= failures) failed = [];
        node.think(peer, 'trust');
        node.after(interval, ping);
      };
    };
    const answers = Array.from({ length: size }, (_, peer) => (peer === self ? undefined : watch(peer)));
    return {
      ping: (from, seq: number) => node.send(from, 'answer', seq, SEQ_BYTES),
      answer: (from, seq: number) => answers[from]!(seq),
    };
  },
});
