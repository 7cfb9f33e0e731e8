/** Recognises a repeated announcement of a leader. Some systems log one with every heartbeat. */
import type { EventOfKind, TrialEvent } from '../../../base/event-log.ts';
import type { NodeId } from '../../../base/model/cluster.ts';

export class NamedLeaders {
  /** Each node's latest announcement, by key. */
  readonly #latest = new Map<NodeId, Map<string | undefined, EventOfKind<'leads'>>>();

  /** Takes the next event of a log. Returns false if it only repeats an announcement. */
  add(event: TrialEvent): boolean {
    if (event.kind === 'steps-down' && event.key !== undefined)
      this.#latest.get(event.node)?.delete(event.key);
    else if (event.kind === 'steps-down' || event.kind === 'exited') this.#latest.delete(event.node);
    if (event.kind !== 'leads') return true;
    const byKey = this.#latest.get(event.node) ?? new Map<string | undefined, EventOfKind<'leads'>>();
    const latest = byKey.get(event.key);
    if (latest?.leader === event.leader && (event.term ?? latest.term) === latest.term) return false;
    this.#latest.set(event.node, byKey.set(event.key, event));
    return true;
  }
}
