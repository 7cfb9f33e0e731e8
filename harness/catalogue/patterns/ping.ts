import { param, positiveParam, wholeParam } from '../../base/util/params.ts';
import { defaultAllowance, definePattern } from './define.ts';

const SEQ_BYTES = 4;

export default definePattern({
  name: 'ping',
  description: 'each node pings all others, and suspects those that fail to answer several times',
  cite: 'Kubernetes probes: timeout=0.1 pause=0.9; Elasticsearch’s FollowersChecker: timeout=10 pause=1',
  counts: 'suspect',
  most: { nodes: 200, why: 'each node pings all others' },
  params: {
    timeout: positiveParam(0.5, 'Time for an answer, in intervals.'),
    pause: positiveParam(0.5, 'Time from a failure to the next ping, in intervals.'),
    backoff: positiveParam(1, 'How much longer the pause gets with each further failure. 2 doubles it.'),
    longest: positiveParam(10, 'The longest pause, in intervals.'),
    spread: param('0%', 'Shortens each pause by a random share, up to this one.'),
    failures: wholeParam(3, 'Failures before a node is suspected.'),
    window: wholeParam(
      0,
      'They count among the last so many pings. With no more than `failures`, they must be consecutive.',
      0,
    ),
  },
  allowance: ({ timeout, pause, backoff, longest }, cluster) =>
    (timeout + (backoff > 1 ? longest : pause)) * cluster.interval + defaultAllowance(cluster),
  create({ timeout, pause, backoff, longest, spread, failures, window }, node) {
    const { self, size, interval } = node;
    const counted = Math.max(window, failures);
    /** Pings a peer again and again. Returns what to do with its answers. */
    const watch = (peer: number): ((answered: number) => void) => {
      let seq = 0;
      /** The first ping after the latest answer. */
      let since = 0;
      /** Those of the last pings that failed. */
      let failed: number[] = [];
      let stopWaiting: () => void;
      const ping = (): void => {
        node.send(peer, 'ping', seq, SEQ_BYTES);
        stopWaiting = node.after(timeout * interval, fail);
      };
      const fail = (): void => {
        failed = [...failed, seq].filter((one) => one > seq - counted);
        if (failed.length >= failures) node.think(peer, 'suspect');
        const wait = Math.min(longest, pause * backoff ** (seq - since));
        node.after(wait * (1 - spread * node.random()) * interval, ping);
        seq++;
      };
      node.after(node.random() * interval, ping);
      return (answered) => {
        // too late, or a duplicate
        if (answered !== seq) return;
        stopWaiting();
        since = ++seq;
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
