/** The failovers and write downtime of a real system, as they are stored in `result.json`. */
import type { Ms, NodeId } from '../model/cluster.ts';

/** How long writes failed after each of several faults. */
export type WriteDowntimes = {
  /** The write downtime of each fault that made writes fail. */
  readonly failed: readonly Ms[];
  /** The entries of `failed` for which writes were still failing when the trial ended. */
  readonly unended: readonly Ms[];
};

/** The write downtimes after several faults, and the number of faults that say nothing about them. */
export interface WriteDowntimeSummary extends WriteDowntimes {
  /** The number of faults that count, including those that interrupted no write. */
  readonly faults: number;
  /** The number of faults after which no node took over before the fault was healed. */
  readonly unreplaced: number;
  /** The number of faults that were left out because another node was still starting. */
  readonly early: number;
  /** The number of other faults that were left out because they struck during an outage. */
  readonly duringOutage: number;
}

/** The write downtime that one fault caused in a real system. */
export interface WriteInterruption {
  /** The time from the fault until a client could write again; 0 if writes never failed. */
  readonly time: Ms;
  /**
   * How the downtime ended: the cluster recovered by itself (`took over`), it recovered only after the fault
   * was `healed`, or it was still down when the trace ended (`open`).
   */
  readonly end: 'took over' | 'healed' | 'open';
  /**
   * Set if the outage of an earlier fault had not ended when this fault struck. `time` and `end` then say
   * nothing about this fault, and it is not scored.
   */
  readonly duringOutage?: true;
}

/** The write downtime and the lost writes of one client after one fault. */
export interface WriteOutage extends WriteInterruption {
  /** The time during which the cluster acknowledged only writes that it later lost. */
  readonly forgotten: Ms;
}

/** How a real system reacted to one fault. All times except `at` are measured from the fault. */
export interface Failover {
  readonly trial: number;
  /** The time of the fault, measured from the start of the trial. */
  readonly at: Ms;
  readonly kind: 'killed' | 'silent' | 'stopped' | 'isolated' | 'paused' | 'process' | 'other';
  /** The name of the fault, as written in scenarios. */
  readonly fault: string;
  /** The node that the fault hit. Absent unless it hit exactly one node. */
  readonly node?: NodeId;
  readonly wasLeader?: true;
  /** The time until another node first suspected the faulty node. */
  readonly noticed?: Ms;
  /** The time until all other nodes suspected the faulty node. */
  readonly knownToAll?: Ms;
  /** The next leader, and the time until it took over. */
  readonly leader?: { readonly node: NodeId; readonly after: Ms };
  /**
   * The write downtime of the cluster, which ends with the first acknowledgement to any client. Absent if the
   * system accepts no writes, or if the trial was recorded before flatline had `write_downtime`.
   */
  readonly downtime?: WriteInterruption;
  /** The write outage of the first client. Absent if the system accepts no writes. */
  readonly outage?: WriteOutage;
  /** The write downtime for clients with other request timeouts (`patience`). */
  readonly patient?: readonly (WriteOutage & { readonly patience: Ms })[];
  /** The time until the fault was healed. Absent if it lasted until the end of the trial. */
  readonly healed?: Ms;
  /** Set if another node was still starting when the fault hit, so that this failover is not scored. */
  readonly early?: true;
}

/** The median reaction of a real system to one kind of fault. */
export interface MedianFailover {
  readonly kind: Failover['kind'];
  readonly faults: number;
  /** The median time until a node suspected the faulty node; null if no node did. */
  readonly noticed: Ms | null;
  /** The median time until another node became the leader; null if none did. */
  readonly led: Ms | null;
  /** The times until any client could write. Absent if they were not measured, as without writes. */
  readonly anyClient?: WriteDowntimeSummary;
  /** The write outages of the first client. Absent if the system accepts no writes. */
  readonly writes?: WriteDowntimes;
  /** The number of faults after which the first client could not write until the fault was healed. */
  readonly unreplaced: number;
  /** The time during which the cluster acknowledged only writes that it later lost. */
  readonly forgotten: Ms;
  /** The median write downtime for each request timeout (`patience`) of the clients. */
  readonly patient: readonly (MedianWriteOutage & { readonly patience: Ms })[];
}

/** The median write downtime of a real system. */
export interface MedianWriteOutage {
  /** The median write downtime over the faults that made writes fail; null if none did. */
  readonly typical: Ms | null;
  /** Set if `typical` is only a lower bound, because the end of some outages was not observed. */
  readonly isLonger?: true;
}
