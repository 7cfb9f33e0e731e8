/** Finds renewals of leases in what kubectl prints, as JSON or YAML, once or while it watches. */
import type { NodeId } from '../../base/model.ts';
import { endsObject, type KubernetesObject, leasesIn, startsObject } from '../../trace/import/leases.ts';
import type { HeartbeatFields } from '../../trace/record/receiver.ts';

export interface LeaseListener {
  heard(heartbeat: HeartbeatFields & { readonly peer: NodeId }): void;
  /** The peer was there before. @param date in ms since 1970 */
  lastHeard(peer: NodeId, date: number): void;
  /** Nobody expects heartbeats from it any more. */
  gone(peer: NodeId): void;
}

interface HeldLease {
  readonly peer: NodeId;
  readonly holder: string;
  readonly renewed: number;
}

/** The fields of a lease in YAML, where they are sorted by name: the time of the renewal is the last one. */
const YAML = /^ +(name|holderIdentity|renewTime): "?([^"]*)"?$/;
/** Characters of an object. Whatever is longer is no list of leases. */
const MOST = 2 ** 24;

export class LeaseLines {
  readonly #listener: LeaseListener;
  readonly #leases = new Map<string, HeldLease>();
  #json = '';
  #yaml: Record<string, string> | undefined;

  constructor(listener: LeaseListener) {
    this.#listener = listener;
  }

  /** Whether the line belongs to an object of Kubernetes. */
  line(text: string): boolean {
    if (this.#json !== '' || (startsObject(text) && !isMessage(text))) this.#addJson(text);
    else if (this.#yaml || /^(?:apiVersion: |---$)/.test(text)) this.#addYaml(text);
    else return false;
    return true;
  }

  #addJson(text: string): void {
    // one that was cut off is followed by the next
    this.#json = startsObject(text) ? text : this.#json + text;
    if (!endsObject(text)) {
      if (this.#json.length > MOST) this.#json = '';
      return;
    }
    const whole = this.#json;
    this.#json = '';
    let object: KubernetesObject & { readonly type?: string };
    try {
      object = JSON.parse(whole) as KubernetesObject;
    } catch {
      return;
    }
    for (const { metadata, spec } of leasesIn(object)) {
      const name = `${metadata?.namespace}/${metadata?.name}`;
      if (object.type === 'DELETED') this.#release(name);
      else if (spec) this.#renewal(name, spec.holderIdentity ?? '', spec.renewTime ?? '');
    }
  }

  #addYaml(text: string): void {
    this.#yaml ??= {};
    const [, field, value] = YAML.exec(text) ?? [];
    if (field === undefined) return;
    // owners have names too, after that of the lease
    this.#yaml[field] ??= value!;
    if (field !== 'renewTime') return;
    const { name = '', holderIdentity = '', renewTime = '' } = this.#yaml;
    this.#yaml = {};
    this.#renewal(name, holderIdentity, renewTime);
  }

  #renewal(name: string, holder: string, time: string): void {
    const renewed = Date.parse(time);
    const lease = this.#leases.get(name);
    // released, or taken over: nobody expects renewals from the one before
    if (lease && lease.holder !== holder) this.#release(name);
    if (holder === '' || Number.isNaN(renewed)) return;
    const known = lease?.holder === holder ? lease : undefined;
    if (known && renewed <= known.renewed) return;
    const peer = known?.peer ?? this.#nameFor(holder, name);
    this.#leases.set(name, { peer, holder, renewed });
    // what kubectl shows first was renewed some time ago
    if (known) this.#listener.heard({ peer, sentAt: renewed });
    else this.#listener.lastHeard(peer, renewed);
  }

  #release(name: string): void {
    const lease = this.#leases.get(name);
    if (lease) this.#listener.gone(lease.peer);
    this.#leases.delete(name);
  }

  /** A holder of several leases has a name for each. */
  #nameFor(holder: string, lease: string): NodeId {
    const isTaken = [...this.#leases.values()].some(({ peer }) => peer === holder);
    return isTaken ? `${holder}/${lease}` : holder;
  }
}

/** Docker and others keep the lines of logs as JSON. */
function isMessage(text: string): boolean {
  return /^\{.*"(?:log|line|message|msg)"\s*:/i.test(text);
}
