/** What a live trial needs from the network that carries it: Toxiproxy, or the kernel's own. */

import type { Ms, NodeId } from '../../../base/model/cluster.ts';
import type { LinkImpairment } from '../../../base/model/fault.ts';
import type { ConnectionRole } from '../../../base/watching.ts';
import type { TimeSpan } from '../../../trace/timeline.ts';
import type { UndoFault } from '../../cluster/cluster.ts';
import type { LinkObservation } from './link-watch.ts';
import type { RoleAddress } from './role-messages.ts';

export type ByRole<Value> = Readonly<Record<ConnectionRole, Value>>;

export const BOTH_SENDERS: readonly ConnectionRole[] = ['client', 'server'];

/** What one end has sent. */
export interface MeteredTraffic {
  /** Writes that arrive together count as one message. */
  messages: number;
  payloadBytes: number;
  wireBytes: number;
}

export interface LinkReading {
  readonly traffic: ByRole<MeteredTraffic>;
  /** The latest periods in which a busy link may have held data back, on the host's clock. */
  readonly recentDelays: readonly TimeSpan[];
}

/** The link between one client and the server. */
export interface ClientLink {
  /** Whether connections can come up although the link carries no data, as only through a proxy. */
  readonly acceptsWhileSilent: boolean;
  /** Impairs what the senders send. A reset happens once, at the start. */
  impair(senders: readonly ConnectionRole[], impairment: LinkImpairment): Promise<UndoFault>;
  /** Makes the host of a role lose its connections without a word, as in a power failure. */
  forget(role: ConnectionRole): Promise<void>;
  /** While the server does not listen, the link refuses connections, as the server's host would. */
  setServerListening(isListening: boolean): Promise<void>;
  /** Returns when a connection of this client last came from a port, as the server sees it. */
  findPortUse(port: number): Promise<Ms | undefined>;
  read(): Promise<LinkReading>;
  /** Returns what the link has seen since the previous call. */
  takeObservations(): Promise<LinkObservation[]>;
  /** Returns the roles that have TCP keepalive on an open connection, if the link hides its probes. */
  listHiddenKeepalives(): Promise<ConnectionRole[]>;
}

/** Where the process of a node runs. */
export interface NodeHost {
  /** The address on which the server listens, or to which a client connects. */
  readonly address: RoleAddress;
  /** The words before a command that run it on this host. */
  readonly launcher: readonly string[];
}

/** Creates the hosts and the links of one trial. */
export interface NetworkBackend {
  /** Whether the links carry single packets, so that they see refused attempts and datagrams. */
  readonly carriesPackets: boolean;
  /** Returns the host of the server. */
  open(): Promise<NodeHost>;
  addClient(client: NodeId): Promise<{ readonly host: NodeHost; readonly link: ClientLink }>;
  close(): Promise<void>;
}
