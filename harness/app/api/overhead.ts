/** The overhead of a configuration, as `run()` returns it. */
import type { DetectorOverhead } from '../../base/measured.ts';
import type { Row, Traffic } from '../../base/result/row.ts';
import type { Estimate } from '../../base/stats/intervals.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import {
  type ClusterTopology,
  type ClusterTraffic,
  extrapolateClusterTraffic,
} from '../../judge/scoring/overhead/cluster-traffic.ts';

const TOPOLOGIES: readonly ClusterTopology[] = ['star', 'all-to-all'];

export class CandidateOverhead {
  /**
   * Traffic per second and link, or per second and node for a protocol. Undefined for real systems and
   * traces.
   */
  readonly traffic: Traffic | undefined;
  /** CPU time per heartbeat, in nanoseconds. The value varies between runs and machines. */
  readonly cpuPerHeartbeat: Estimate | undefined;
  /** Memory per monitored peer, in bytes. The value varies slightly between runs. */
  readonly memoryPerPeer: Estimate | undefined;
  /** The reason why `cpuPerHeartbeat` and `memoryPerPeer` are undefined. */
  readonly notMeasured: string | undefined;
  readonly #label: string;

  constructor({ label, figures }: Row, measured: DetectorOverhead | undefined) {
    this.traffic = figures.traffic;
    this.cpuPerHeartbeat = measured?.cpuPerHeartbeat;
    this.memoryPerPeer = measured?.memoryPerPeer;
    this.notMeasured = measured ? measured.notMeasured : 'this result has no detector overhead measurements';
    this.#label = label;
  }

  /**
   * Estimates the traffic per second of a whole cluster, by multiplying the traffic of one link by the number
   * of links. The result is extrapolated, not measured.
   */
  clusterTraffic(topology: ClusterTopology, nodes: number): ClusterTraffic {
    if (!TOPOLOGIES.includes(topology) || !Number.isInteger(nodes) || nodes < 2) {
      const given = `clusterTraffic(${JSON.stringify(topology)}, ${JSON.stringify(nodes)})`;
      throw new FlatlineError('invalid-value', `${given} does not describe a valid cluster`, {
        fix: "pass 'star' or 'all-to-all', and a whole number of at least 2 nodes",
      }).explained();
    }
    const total = this.traffic && extrapolateClusterTraffic(this.traffic, topology, nodes);
    if (total) return total;
    throw new FlatlineError('not-enough-data', `the run has no per-link traffic for ${this.#label}`, {
      fix: this.traffic
        ? 'a protocol’s traffic is measured per node, so run it with the number of nodes that you need'
        : 'traffic per link is not measured for real systems or traces; run a scenario with detectors',
    }).explained();
  }
}
