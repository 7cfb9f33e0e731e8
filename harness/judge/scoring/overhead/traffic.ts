/** The one definition of traffic: what nodes sent, divided by the time for which the sending nodes were up. */

import { NOTHING } from '../../../base/result/values.ts';
import type { Traffic } from '../../../base/result.ts';
import { sum } from '../../../base/stats/arrays.ts';
import type { Estimate } from '../../../base/stats/intervals.ts';
import { Tallies } from '../../../base/stats/tally.ts';
import { wireCostOf } from '../../../base/wire.ts';
import { APPLICATION } from '../../../catalogue/patterns/define.ts';
import { total } from '../../../trace/timeline.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';

export interface SentTraffic {
  /** By kind of message. Empty if nothing was counted, as with a real system. */
  readonly traffic: RecordedTrial['traffic'];
  /** How long sending nodes were up, summed over all of them. */
  readonly upSeconds: number;
  /** The same summed over links, so a node with two observers counts twice. Only without a pattern. */
  readonly linkSeconds?: number;
}

/** Per node and second. Messages of the application are not overhead. */
export function perNode(sent: SentTraffic | undefined, what: 'messages' | 'bytes' | 'wireBytes'): Estimate {
  if (!sent || sent.upSeconds === 0 || Object.keys(sent.traffic).length === 0) return NOTHING;
  const amounts = Object.entries(sent.traffic).map(([kind, own]) => (kind === APPLICATION ? 0 : own[what]));
  if (!amounts.every((amount) => amount !== undefined)) return NOTHING;
  return { value: sum(amounts) / sent.upSeconds };
}

/** Per link without a pattern, and per node with one; undefined if nothing was counted. */
export function trafficRates(sent: SentTraffic | undefined): Traffic | undefined {
  if (!sent) return undefined;
  const seconds = sent.linkSeconds ?? sent.upSeconds;
  const perUnit = { traffic: sent.traffic, upSeconds: seconds };
  const messages = perNode(perUnit, 'messages').value;
  const bytes = perNode(perUnit, 'bytes').value;
  const wireBytes = perNode(perUnit, 'wireBytes').value;
  if (messages === null || bytes === null || wireBytes === null) return undefined;
  return { per: sent.linkSeconds === undefined ? 'node' : 'link', messages, bytes, wireBytes, seconds };
}

/** What a trial sent. Where it recorded no bytes on the wire, the messages of a kind are taken to have the same size. */
export function sentIn({ traffic, plan }: RecordedTrial): RecordedTrial['traffic'] {
  const { transport } = plan.scenario.heartbeat;
  const kinds = Object.entries(traffic).map(([kind, { messages, bytes, wireBytes }]) => {
    const size = messages === 0 ? 0 : bytes / messages;
    const onWire = wireBytes ?? Math.round(messages * wireCostOf(transport, size).bytes);
    return [kind, { messages, bytes, wireBytes: onWire }];
  });
  return Object.fromEntries(kinds);
}

export function addTraffic(
  a: RecordedTrial['traffic'],
  b: RecordedTrial['traffic'],
): RecordedTrial['traffic'] {
  const kinds = [...new Set([...Object.keys(a), ...Object.keys(b)])].map((kind) => {
    const both = (what: 'messages' | 'bytes' | 'wireBytes'): number =>
      (a[kind]?.[what] ?? 0) + (b[kind]?.[what] ?? 0);
    return [kind, { messages: both('messages'), bytes: both('bytes'), wireBytes: both('wireBytes') }];
  });
  return Object.fromEntries(kinds);
}

/** Whole numbers, which add up exactly in any order. */
const nothing = () => ({ messages: 0, bytes: 0, wireBytes: 0, upMicroseconds: 0, linkMicroseconds: 0 });

/** Adds up the heartbeats of trials without a pattern. The traffic of a pattern is part of its `ClusterEvidence`. */
export class TrafficTally extends Tallies<ReturnType<typeof nothing>> {
  constructor() {
    super(nothing());
  }

  add(trial: RecordedTrial): void {
    if (trial.plan.pattern !== undefined) return;
    const { all } = this;
    for (const { messages, bytes, wireBytes = 0 } of Object.values(sentIn(trial))) {
      all.messages += messages;
      all.bytes += bytes;
      all.wireBytes += wireBytes;
    }
    const linksBySender = Map.groupBy(trial.plan.links, ({ from }) => from);
    for (const { id, lives } of trial.nodes) {
      const links = linksBySender.get(id);
      if (!links) continue;
      const upMicroseconds = Math.round(1000 * total(lives));
      all.upMicroseconds += upMicroseconds;
      all.linkMicroseconds += links.length * upMicroseconds;
    }
  }

  sent(): SentTraffic {
    const { messages, bytes, wireBytes, upMicroseconds, linkMicroseconds } = this.all;
    return {
      traffic: { heartbeat: { messages, bytes, wireBytes } },
      upSeconds: upMicroseconds / 1000 / 1000,
      linkSeconds: linkMicroseconds / 1000 / 1000,
    };
  }
}
