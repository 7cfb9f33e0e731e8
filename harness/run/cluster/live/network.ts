/** The interface to the network between live nodes. Toxiproxy implements it. */
import type { ClusterCapability, Ms, Transport } from '../../../base/model/cluster.ts';
import type { CombinedImpairment } from '../../../catalogue/faults/combine.ts';
import type { HostDelay } from '../../../trace/trace.ts';

export interface OpenLinkRequest {
  /** The link's name, as Toxiproxy's own tools display it. May contain letters, digits and dashes. */
  readonly name: string;
  /** The observer’s local port. */
  readonly upstream: number;
  readonly transport: Transport;
  /** The kinds of fault that the trial will inject into this link. Only these are set up. */
  readonly needs: ReadonlySet<ClusterCapability>;
}

/** One directed link. A change applies to all of the link's connections once its promise resolves. */
export interface NetworkLink {
  /** The local port that the sender connects to. */
  readonly port: number;
  set(impairment: CombinedImpairment): Promise<void>;
  /**
   * Sets whether the observer is kept from seeing a killed sender's connections close. Only missing
   * heartbeats may reveal a crash.
   */
  hideEnd(hidden: boolean): Promise<void>;
}

/** The links of one trial, in the order of the requests. */
interface Network {
  readonly links: readonly NetworkLink[];
  /** Removes the links and frees their ports. Never rejects. */
  close(): Promise<void>;
}

export interface NetworkEngine {
  /** The engine's name and version, as in `toxiproxy 2.12.0`. */
  readonly name: string;
  /** Where the engine's program was found, as in `PATH: /usr/bin/toxiproxy-server`. */
  readonly origin: string;
  open(requests: readonly OpenLinkRequest[]): Promise<Network>;
  /** Resolves with the reason if the engine dies. Never rejects. */
  readonly died: Promise<string>;
  /** Returns the engine's stalls in a trial whose time 0 is `origin` on the host's clock. */
  listStalls(origin: Ms): HostDelay[];
  close(): Promise<void>;
}

/** The network engine has exited or stopped responding, which invalidates all later measurements. */
export class NetworkEngineDiedError extends Error {
  constructor(reason: string, options?: ErrorOptions) {
    super(reason, options);
    this.name = 'NetworkEngineDiedError';
  }
}
