/** The one definition of traffic: what nodes sent, divided by the time for which the sending nodes were up. */
import { type Estimate, NOTHING } from '../../base/result.ts';
import { sum } from '../../base/stats/arrays.ts';
import { Tallies } from '../../base/stats/index.ts';
import { APPLICATION } from '../../catalogue/patterns/index.ts';
import { lookups, total } from '../../trace/index.ts';
import type { RecordedTrial } from '../../trace/trace.ts';

export interface SentTraffic {
  /** By kind of message. Empty if nothing was counted, as with a real system. */
  readonly traffic: RecordedTrial['traffic'];
  /** How long sending nodes were up, summed over all of them. */
  readonly upSeconds: number;
}

/** Per node and second. Messages of the application are not overhead. */
export function perNode(sent: SentTraffic | undefined, what: 'messages' | 'bytes'): Estimate {
  if (!sent || sent.upSeconds === 0 || Object.keys(sent.traffic).length === 0) return NOTHING;
  const amounts = Object.entries(sent.traffic).map(([kind, own]) => (kind === APPLICATION ? 0 : own[what]));
  return { value: sum(amounts) / sent.upSeconds };
}

/** Adds up the heartbeats of trials without a pattern. The traffic of a pattern is part of its `ClusterEvidence`. */
export class TrafficTally extends Tallies<{ messages: number; bytes: number; upMicroseconds: number }> {
  constructor() {
    // whole numbers add up exactly in any order
    super({ messages: 0, bytes: 0, upMicroseconds: 0 });
  }

  add(trial: RecordedTrial): void {
    if (trial.plan.pattern !== undefined) return;
    const { all } = this;
    for (const { messages, bytes } of Object.values(trial.traffic)) {
      all.messages += messages;
      all.bytes += bytes;
    }
    const { senders } = lookups(trial);
    for (const { id, lives } of trial.nodes) {
      if (senders.has(id)) all.upMicroseconds += Math.round(1000 * total(lives));
    }
  }

  sent(): SentTraffic {
    const { messages, bytes, upMicroseconds } = this.all;
    return { traffic: { heartbeat: { messages, bytes } }, upSeconds: upMicroseconds / 1000 / 1000 };
  }
}
