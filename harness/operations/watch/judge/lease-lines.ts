/** Extracts Kubernetes lease renewals from kubectl output: JSON or YAML, with or without `--watch`. */
import type { NodeId } from '../../../base/model/cluster.ts';
import {
  extractLeases,
  isJsonObjectEndLine,
  isJsonObjectStartLine,
  type KubernetesObject,
} from '../../import/leases.ts';
import type { HeartbeatFields } from '../../record/receiver.ts';

/** Receives lease renewals as heartbeats of the lease holder. */
export interface LeaseRenewalListener {
  heard(heartbeat: HeartbeatFields & { readonly peer: NodeId }): void;
  /**
   * Reports a heartbeat that the peer sent before `flatline watch` first saw the peer.
   * @param date the time of the heartbeat, in ms since 1970
   */
  lastHeard(peer: NodeId, date: number): void;
  /** Reports that no more heartbeats are expected from the peer, because it no longer holds its lease. */
  gone(peer: NodeId): void;
}

interface HeldLease {
  readonly peer: NodeId;
  readonly holder: string;
  readonly renewed: number;
}

/**
 * Matches the lease fields that are needed from YAML output. kubectl sorts fields by name, so `renewTime`
 * comes last.
 */
const YAML_FIELD = /^ +(name|holderIdentity|renewTime): "?([^"]*)"?$/;
/** A JSON object longer than this cannot be a list of leases, and is discarded. */
const MAX_OBJECT_CHARS = 2 ** 24;

export class LeaseRenewalParser {
  readonly #listener: LeaseRenewalListener;
  readonly #leases = new Map<string, HeldLease>();
  #json = '';
  #yaml: Record<string, string> | undefined;

  constructor(listener: LeaseRenewalListener) {
    this.#listener = listener;
  }

  /** Consumes a line of output. Returns false if the line is not part of a Kubernetes object. */
  line(text: string): boolean {
    if (this.#json !== '' || (isJsonObjectStartLine(text) && !isJsonLogLine(text))) this.#addJson(text);
    else if (this.#yaml || /^(?:apiVersion: |---$)/.test(text)) this.#addYaml(text);
    else return false;
    return true;
  }

  #addJson(text: string): void {
    // The start of a new object discards a previous object that was truncated.
    this.#json = isJsonObjectStartLine(text) ? text : this.#json + text;
    if (!isJsonObjectEndLine(text)) {
      if (this.#json.length > MAX_OBJECT_CHARS) this.#json = '';
      return;
    }
    const json = this.#json;
    this.#json = '';
    let object: KubernetesObject & { readonly type?: string };
    try {
      object = JSON.parse(json) as KubernetesObject;
    } catch {
      return;
    }
    for (const { metadata, spec } of extractLeases(object)) {
      const name = `${metadata?.namespace}/${metadata?.name}`;
      if (object.type === 'DELETED') this.#release(name);
      else if (spec) this.#handleRenewal(name, spec.holderIdentity ?? '', spec.renewTime ?? '');
    }
  }

  #addYaml(text: string): void {
    this.#yaml ??= {};
    const [, field, value] = YAML_FIELD.exec(text) ?? [];
    if (field === undefined) return;
    // Keep the first value of each field. The lease's own `name` comes first, and its owner references have a
    // `name` too.
    this.#yaml[field] ??= value!;
    if (field !== 'renewTime') return;
    const { name = '', holderIdentity = '', renewTime = '' } = this.#yaml;
    this.#yaml = {};
    this.#handleRenewal(name, holderIdentity, renewTime);
  }

  #handleRenewal(name: string, holder: string, time: string): void {
    const renewed = Date.parse(time);
    const lease = this.#leases.get(name);
    // The lease was released or taken over, so no more renewals are expected from the previous holder.
    if (lease && lease.holder !== holder) this.#release(name);
    if (holder === '' || Number.isNaN(renewed)) return;
    const held = lease?.holder === holder ? lease : undefined;
    if (held && renewed <= held.renewed) return;
    const peer = held?.peer ?? this.#choosePeerName(holder, name);
    this.#leases.set(name, { peer, holder, renewed });
    // The first renewal that kubectl prints happened in the past, so it does not count as a new heartbeat.
    if (held) this.#listener.heard({ peer, sentAt: renewed });
    else this.#listener.lastHeard(peer, renewed);
  }

  #release(name: string): void {
    const lease = this.#leases.get(name);
    if (lease) this.#listener.gone(lease.peer);
    this.#leases.delete(name);
  }

  /**
   * Returns the peer name for a lease: its holder, or `holder/lease` if the holder already has another lease.
   */
  #choosePeerName(holder: string, lease: string): NodeId {
    const isTaken = [...this.#leases.values()].some(({ peer }) => peer === holder);
    return isTaken ? `${holder}/${lease}` : holder;
  }
}

/** Whether a line is a log message wrapped in JSON, as Docker and other log collectors write them. */
function isJsonLogLine(text: string): boolean {
  return /^\{.*"(?:log|line|message|msg)"\s*:/i.test(text);
}
