import * as z from 'zod';
import { sumBy } from '../../base/stats/arrays.ts';
import { defineIntegerParam } from '../../base/util/params.ts';
import { defaultAllowance, definePattern, type NodeNumber } from './define.ts';
import { MultiNodeCutDetector } from './rapid-cut.ts';
import { MonitoringRings } from './rapid-rings.ts';

const NUMBER_BYTES = 4;
/**
 * How long an observer waits for further alerts before it broadcasts them together, in heartbeat intervals.
 */
const BATCH_DELAY_INTERVALS = 0.1;

/**
 * Models the Rapid membership protocol without its consensus round. Each node decides by itself which nodes
 * to remove, and a newer membership view replaces an older one. A removed node rejoins when its observers
 * hear from it again, whereas in Rapid it must ask to rejoin.
 */
export default definePattern({
  name: 'rapid',
  description:
    'ten observers probe each node, and raise an alert if probes fail. All nodes with enough alerts (9 by default) are removed from the cluster together. The model omits the consensus round on this removal',
  cite: 'Suresh et al., USENIX ATC 2018; lalithsuresh/rapid: MultiNodeCutDetector.java, PingPongFailureDetector.java; its defaults, with 1 s as the interval',
  counts: 'dead',
  most: { nodes: 1000, why: 'every observer broadcasts each alert to all nodes' },
  params: {
    failures: defineIntegerParam(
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
  // An observer repeats a lost alert after `failures` intervals, and the other observers add theirs after as
  // many again. The factor of 6 covers the slowest readmission of a node in simulation, with a margin.
  allowance: ({ failures }, cluster) => 6 * failures * cluster.interval + defaultAllowance(cluster),
  create({ failures, high, low }, node) {
    const { self, size, interval } = node;
    const rings = new MonitoringRings(size);
    let view: View = { version: 0, removed: [] };
    let removed: ReadonlySet<NodeNumber> = new Set();
    let detector = new MultiNodeCutDetector(low, high);
    let edges = createEdges(rings.subjectsOf(self, removed));
    let alerts: Alert[] = [];
    let stopWaiting = (): void => undefined;
    let probes = 0;

    /** Switches to a new membership view, and resets all alerts and probe counts. */
    const installView = (next: View): void => {
      const before = removed;
      view = next;
      removed = new Set(next.removed);
      for (const peer of before) if (!removed.has(peer) && peer !== self) node.think(peer, 'trust');
      for (const peer of removed) if (!before.has(peer) && peer !== self) node.think(peer, 'dead');
      detector = new MultiNodeCutDetector(low, high);
      edges = createEdges(rings.subjectsOf(self, removed));
      alerts = [];
      stopWaiting();
    };
    const catchUp = (other: View): void => {
      if (compareViews(other, view) > 0) installView(other);
    };
    const applyAlerts = (received: readonly Alert[]): void => {
      const reported = received.flatMap((alert) =>
        alert.rings.flatMap((ring) => detector.report(alert.about, ring)),
      );
      const implied = detector.reportForFailing((peer) => rings.observersOf(peer, removed));
      const cut = new Set([...reported, ...implied]);
      if (cut.size === 0) return;
      const stillRemoved = [...removed].filter((peer) => !cut.has(peer));
      const nextRemoved = [...stillRemoved, ...[...cut].filter((peer) => !removed.has(peer))].sort(
        (a, b) => a - b,
      );
      // If every node would be removed, the cluster restarts with all nodes.
      installView({ version: view.version + 1, removed: nextRemoved.length < size ? nextRemoved : [] });
    };
    const broadcast = (): void => {
      const batch = alerts;
      const bytes = sumBy(alerts, (alert) => 1 + alert.rings.length);
      const message: Alerts = { view, alerts: batch };
      for (let to = 0; to < size; to++) {
        if (to !== self && !removed.has(to))
          node.send(to, 'alerts', message, viewBytes(view) + NUMBER_BYTES * bytes);
      }
      alerts = [];
      applyAlerts(batch);
    };
    const report = (about: NodeNumber, edge: Edge): void => {
      edge.quiet = failures;
      alerts.push({ about, rings: edge.rings });
      stopWaiting();
      stopWaiting = node.after(BATCH_DELAY_INTERVALS * interval, broadcast);
    };
    const sendProbe = (peer: NodeNumber): number => {
      const message: Probe = { view, probe: ++probes };
      node.send(peer, 'probe', message, viewBytes(view) + NUMBER_BYTES);
      return message.probe;
    };
    const check = (peer: NodeNumber, edge: Edge): void => {
      if (edge.probe !== undefined) edge.failed++;
      if (edge.quiet > 0) edge.quiet--;
      edge.probe = undefined;
      edge.unstable = detector.isUnstable(peer) ? edge.unstable + 1 : 0;
      const hasFailed = edge.failed >= failures && !removed.has(peer);
      // If only some observers keep reporting the peer, the others eventually report it too. The Rapid paper
      // calls this reinforcement, and does not say how long to wait.
      const shouldReinforce = edge.unstable > failures;
      if (edge.quiet === 0 && (hasFailed || shouldReinforce)) {
        report(peer, edge);
        return;
      }
      edge.probe = sendProbe(peer);
    };

    node.every(interval, () => {
      edges.forEach((edge, peer) => check(peer, edge));
      // A removed node has no peers to observe, so it probes a random node to learn the current membership.
      if (removed.has(self)) sendProbe((self + 1 + Math.floor((size - 1) * node.random())) % size);
    });
    return {
      probe(from, { view: other, probe }: Probe) {
        catchUp(other);
        node.send(from, 'answer', { view, probe } satisfies Probe, viewBytes(view) + NUMBER_BYTES);
      },
      answer(from, { view: other, probe }: Probe) {
        catchUp(other);
        const edge = edges.get(from);
        if (edge?.probe !== probe) return;
        edge.probe = undefined;
        if (removed.has(from) && edge.quiet === 0) report(from, edge);
      },
      alerts(_, { view: other, alerts: received }: Alerts) {
        catchUp(other);
        if (compareViews(other, view) === 0) applyAlerts(received);
      },
    };
  },
});

/** A membership view: which nodes belong to the cluster. */
interface View {
  readonly version: number;
  /** The nodes that have been removed from the cluster, in ascending order. */
  readonly removed: readonly NodeNumber[];
}

interface Probe {
  readonly view: View;
  readonly probe: number;
}

/** An observer's report that a node has failed, or that a removed node is back. */
interface Alert {
  readonly about: NodeNumber;
  readonly rings: readonly number[];
}

/** A batch of alerts. A receiver applies them only if it has the same membership view as the sender. */
interface Alerts {
  readonly view: View;
  readonly alerts: readonly Alert[];
}

/** An observer's monitoring state for one peer. */
interface Edge {
  readonly rings: readonly number[];
  /** The sequence number of the probe that is awaiting a reply. Undefined if no probe is pending. */
  probe: number | undefined;
  failed: number;
  /**
   * The number of consecutive intervals in which the peer has had at least `low` but fewer than `high`
   * alerts.
   */
  unstable: number;
  /**
   * The number of intervals until the observer repeats its alert in case it was lost. Rapid relies on TCP
   * instead.
   */
  quiet: number;
}

const createEdges = (subjects: ReadonlyMap<NodeNumber, readonly number[]>): Map<NodeNumber, Edge> =>
  new Map(
    Array.from(subjects, ([peer, rings]) => [
      peer,
      { rings, probe: undefined, failed: 0, unstable: 0, quiet: 0 },
    ]),
  );

/**
 * Returns a positive number if membership view `a` supersedes `b`. The higher version wins. For equal
 * versions, the view with more nodes wins, so the larger side of a healed partition prevails.
 */
function compareViews(a: View, b: View): number {
  if (a === b) return 0;
  const difference = a.version - b.version || b.removed.length - a.removed.length;
  if (difference !== 0) return difference;
  const i = a.removed.findIndex((peer, at) => peer !== b.removed[at]);
  return i < 0 ? 0 : a.removed[i]! - b.removed[i]!;
}

const viewBytes = ({ removed }: View): number => NUMBER_BYTES * (1 + removed.length);
