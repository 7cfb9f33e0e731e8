import * as z from 'zod';
import { sumBy } from '../../base/stats/arrays.ts';
import { wholeParam } from '../../base/util/params.ts';
import { defaultAllowance, definePattern, type NodeNumber } from './define.ts';
import { CutDetector } from './rapid-cut.ts';
import { Rings } from './rapid-rings.ts';

const NUMBER_BYTES = 4;
/** Alerts wait so long for others, in intervals. */
const BATCH = 0.1;

/**
 * Rapid without its consensus: each node takes the cut that it detects as the decision, and the latest view replaces others. A removed node comes
 * back by the same rule, when its observers hear of it again; in Rapid, it has to ask them.
 */
export default definePattern({
  name: 'rapid',
  description:
    'ten observers probe each node, and raise an alert if probes fail. All nodes with enough alerts (9 by default) are removed from the cluster together. The model omits the consensus round on this removal',
  cite: 'Suresh et al., USENIX ATC 2018; lalithsuresh/rapid: MultiNodeCutDetector.java, PingPongFailureDetector.java; its defaults, with 1 s as the interval',
  counts: 'dead',
  most: { nodes: 1000, why: 'every observer broadcasts each alert to all nodes' },
  params: {
    failures: wholeParam(
      10,
      'Number of failed probes before an observer raises an alert. A successful probe does not reset the count.',
    ),
    high: z
      .int()
      .min(5)
      .max(10)
      .default(9)
      .describe('Number of alerts, out of ten, needed to remove a node.'),
    low: z
      .int()
      .min(1)
      .max(5)
      .default(4)
      .describe('Removals are deferred while any node has at least this many alerts, but fewer than `high`.'),
  },
  // an observer repeats its report after `failures` intervals, and others join in after as many. Lost reports need several rounds
  allowance: ({ failures }, cluster) => 6 * failures * cluster.interval + defaultAllowance(cluster),
  create({ failures, high, low }, node) {
    const { self, size, interval } = node;
    const rings = new Rings(size);
    let view: View = { version: 0, removed: [] };
    let removed: ReadonlySet<NodeNumber> = new Set();
    let detector = new CutDetector(low, high);
    let edges = edgesOf(rings.subjectsOf(self, removed));
    let alerts: Alert[] = [];
    let stopWaiting = (): void => undefined;
    let probes = 0;

    /** Everything begins anew with each view. */
    const enter = (next: View): void => {
      const before = removed;
      view = next;
      removed = new Set(next.removed);
      for (const peer of before) if (!removed.has(peer) && peer !== self) node.think(peer, 'trust');
      for (const peer of removed) if (!before.has(peer) && peer !== self) node.think(peer, 'dead');
      detector = new CutDetector(low, high);
      edges = edgesOf(rings.subjectsOf(self, removed));
      alerts = [];
      stopWaiting();
    };
    const catchUp = (other: View): void => {
      if (compare(other, view) > 0) enter(other);
    };
    const hear = (news: readonly Alert[]): void => {
      const reported = news.flatMap((alert) =>
        alert.rings.flatMap((ring) => detector.report(alert.about, ring)),
      );
      const implied = detector.reportForFailing((peer) => rings.observersOf(peer, removed));
      const cut = new Set([...reported, ...implied]);
      if (cut.size === 0) return;
      const left = [...removed].filter((peer) => !cut.has(peer));
      const gone = [...left, ...[...cut].filter((peer) => !removed.has(peer))].sort((a, b) => a - b);
      // a cluster that has lost all its nodes starts again
      enter({ version: view.version + 1, removed: gone.length < size ? gone : [] });
    };
    const broadcast = (): void => {
      const news = alerts;
      const bytes = sumBy(alerts, (alert) => 1 + alert.rings.length);
      const message: Alerts = { view, alerts: news };
      for (let to = 0; to < size; to++) {
        if (to !== self && !removed.has(to))
          node.send(to, 'alerts', message, bytesOf(view) + NUMBER_BYTES * bytes);
      }
      alerts = [];
      hear(news);
    };
    const report = (about: NodeNumber, edge: Edge): void => {
      edge.quiet = failures;
      alerts.push({ about, rings: edge.rings });
      stopWaiting();
      stopWaiting = node.after(BATCH * interval, broadcast);
    };
    const sendProbe = (peer: NodeNumber): number => {
      const message: Probe = { view, probe: ++probes };
      node.send(peer, 'probe', message, bytesOf(view) + NUMBER_BYTES);
      return message.probe;
    };
    const check = (peer: NodeNumber, edge: Edge): void => {
      if (edge.probe !== undefined) edge.failed++;
      if (edge.quiet > 0) edge.quiet--;
      edge.probe = undefined;
      edge.unstable = detector.isUnstable(peer) ? edge.unstable + 1 : 0;
      const hasFailed = edge.failed >= failures && !removed.has(peer);
      // some observers reach it and others do not: now the others join in, after a time that the paper leaves open
      const joinsIn = edge.unstable > failures;
      if (edge.quiet === 0 && (hasFailed || joinsIn)) {
        report(peer, edge);
        return;
      }
      edge.probe = sendProbe(peer);
    };

    node.every(interval, () => {
      edges.forEach((edge, peer) => check(peer, edge));
      // a removed node observes nobody, but asks any other for its view
      if (removed.has(self)) sendProbe((self + 1 + Math.floor((size - 1) * node.random())) % size);
    });
    return {
      probe(from, { view: other, probe }: Probe) {
        catchUp(other);
        node.send(from, 'answer', { view, probe } satisfies Probe, bytesOf(view) + NUMBER_BYTES);
      },
      answer(from, { view: other, probe }: Probe) {
        catchUp(other);
        const edge = edges.get(from);
        if (edge?.probe !== probe) return;
        edge.probe = undefined;
        if (removed.has(from) && edge.quiet === 0) report(from, edge);
      },
      alerts(_, { view: other, alerts: news }: Alerts) {
        catchUp(other);
        if (compare(other, view) === 0) hear(news);
      },
    };
  },
});

/** Which nodes belong to the cluster. */
interface View {
  readonly version: number;
  /** In ascending order. */
  readonly removed: readonly NodeNumber[];
}

interface Probe {
  readonly view: View;
  readonly probe: number;
}

/** An observer says that a member fails, or that a removed node is back. */
interface Alert {
  readonly about: NodeNumber;
  readonly rings: readonly number[];
}

/** They hold only in their view. */
interface Alerts {
  readonly view: View;
  readonly alerts: readonly Alert[];
}

/** What an observer knows about one of its nodes. */
interface Edge {
  readonly rings: readonly number[];
  /** The last probe, if it has no answer yet. */
  probe: number | undefined;
  failed: number;
  /** For how many intervals other observers have disagreed about the node. */
  unstable: number;
  /** Intervals until it repeats its report, which may have been lost. Rapid leaves that to TCP. */
  quiet: number;
}

const edgesOf = (subjects: ReadonlyMap<NodeNumber, readonly number[]>): Map<NodeNumber, Edge> =>
  new Map(
    Array.from(subjects, ([peer, rings]) => [
      peer,
      { rings, probe: undefined, failed: 0, unstable: 0, quiet: 0 },
    ]),
  );

/** Above 0 if the first view replaces the second one. After a split, the larger side stays. */
function compare(a: View, b: View): number {
  if (a === b) return 0;
  const difference = a.version - b.version || b.removed.length - a.removed.length;
  if (difference !== 0) return difference;
  const i = a.removed.findIndex((peer, at) => peer !== b.removed[at]);
  return i < 0 ? 0 : a.removed[i]! - b.removed[i]!;
}

const bytesOf = ({ removed }: View): number => NUMBER_BYTES * (1 + removed.length);
