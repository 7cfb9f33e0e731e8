/**
 * Defines network traffic for all metrics and reports: what the nodes sent, divided by the uptime of the
 * sending nodes.
 */

import type { Candidate } from '../../../base/model/candidate.ts';
import type { Traffic } from '../../../base/result/row.ts';
import { EMPTY_ESTIMATE } from '../../../base/result/values.ts';
import { sum, sumBy } from '../../../base/stats/arrays.ts';
import {
  CI_TAIL_PROBABILITY,
  type Estimate,
  normalQuantile,
  UNBOUNDED_INTERVAL,
} from '../../../base/stats/intervals.ts';
import { studentQuantile } from '../../../base/stats/rates.ts';
import { CompositeTally } from '../../../base/stats/tally.ts';
import { isDetector } from '../../../base/subject.ts';
import { computeWireCost } from '../../../base/wire.ts';
import { APPLICATION_MESSAGE_KIND } from '../../../catalogue/patterns/define.ts';
import { totalSpanDuration } from '../../../trace/timeline.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';

export interface SentTraffic {
  /** The messages and bytes sent, by kind of message. Empty if nothing was counted, as with a model. */
  readonly traffic: RecordedTrial['traffic'];
  /** The uptime of the sending nodes in seconds, summed over those nodes. */
  readonly upSeconds: number;
  /**
   * The senders' uptime in seconds, summed over links, so that a node with two observers counts twice. Absent
   * with a protocol.
   */
  readonly linkSeconds?: number;
  /** The traffic of each trial. Set only for real systems. */
  readonly perTrial?: readonly SentTraffic[] | undefined;
}

/**
 * Returns the messages or bytes sent per node and second. Application messages are left out, because they are
 * not overhead.
 */
export function computeTrafficPerNode(
  sent: SentTraffic | undefined,
  what: 'messages' | 'bytes' | 'wireBytes',
): Estimate {
  if (!sent || sent.upSeconds === 0 || Object.keys(sent.traffic).length === 0) return EMPTY_ESTIMATE;
  const amounts = Object.entries(sent.traffic).map(([kind, counts]) =>
    kind === APPLICATION_MESSAGE_KIND ? 0 : counts[what],
  );
  if (!amounts.every((amount) => amount !== undefined)) return EMPTY_ESTIMATE;
  return { value: sum(amounts) / sent.upSeconds };
}

/**
 * Returns the traffic per node and second. For a real system, `n` is the number of trials, and several trials
 * give a confidence interval.
 */
export function estimateTrafficPerNode(
  sent: SentTraffic | undefined,
  what: 'messages' | 'bytes' | 'wireBytes',
): Estimate {
  const { value } = computeTrafficPerNode(sent, what);
  if (value === null || !sent?.perTrial) return { value };
  const rates = sent.perTrial.flatMap((trial) => computeTrafficPerNode(trial, what).value ?? []);
  const n = rates.length;
  if (n < 2) return { value, ...UNBOUNDED_INTERVAL, n };
  const variance = sumBy(rates, (rate) => (rate - value) ** 2) / (n - 1);
  const betweenTrials = studentQuantile(n - 1) * Math.sqrt(variance / n);
  // Trials with few messages can agree by chance, so the interval is at least that of a Poisson count.
  const messages = sumBy(Object.values(sent.traffic), (counts) => counts.messages);
  const ofCount = (normalQuantile(1 - CI_TAIL_PROBABILITY) * value) / Math.sqrt(Math.max(1, messages));
  const margin = Math.max(betweenTrials, ofCount);
  return { value, low: Math.max(0, value - margin), high: value + margin, n };
}

/**
 * Returns the traffic per second: per node for a protocol, and per link otherwise. Returns undefined if
 * nothing was counted.
 */
export function computeTrafficRates(sent: SentTraffic | undefined): Traffic | undefined {
  if (!sent) return undefined;
  const seconds = sent.linkSeconds ?? sent.upSeconds;
  const perUnit = { traffic: sent.traffic, upSeconds: seconds };
  const messages = computeTrafficPerNode(perUnit, 'messages').value;
  const bytes = computeTrafficPerNode(perUnit, 'bytes').value;
  const wireBytes = computeTrafficPerNode(perUnit, 'wireBytes').value;
  if (messages === null || bytes === null || wireBytes === null) return undefined;
  return { per: sent.linkSeconds === undefined ? 'node' : 'link', messages, bytes, wireBytes, seconds };
}

/**
 * Returns what a trial sent, by kind of message. If the trial did not record its bytes on the wire, they are
 * estimated by assuming that all messages of a kind have the same size.
 */
export function getTrialTraffic({ traffic, plan }: RecordedTrial): RecordedTrial['traffic'] {
  const { transport } = plan.scenario.heartbeat;
  const kinds = Object.entries(traffic).map(([kind, { messages, bytes, wireBytes }]) => {
    const size = messages === 0 ? 0 : bytes / messages;
    const onWire = wireBytes ?? Math.round(messages * computeWireCost(transport, size).bytes);
    return [kind, { messages, bytes, wireBytes: onWire }];
  });
  return Object.fromEntries(kinds);
}

export function addTraffic(
  a: RecordedTrial['traffic'],
  b: RecordedTrial['traffic'],
): RecordedTrial['traffic'] {
  const kinds = [...new Set([...Object.keys(a), ...Object.keys(b)])].map((kind) => {
    const addBoth = (what: 'messages' | 'bytes' | 'wireBytes'): number =>
      (a[kind]?.[what] ?? 0) + (b[kind]?.[what] ?? 0);
    return [
      kind,
      { messages: addBoth('messages'), bytes: addBoth('bytes'), wireBytes: addBoth('wireBytes') },
    ];
  });
  return Object.fromEntries(kinds);
}

/** Returns empty totals. All of them are integers, which add up exactly in any order. */
const emptyTrafficTotals = () => ({
  messages: 0,
  bytes: 0,
  wireBytes: 0,
  upMicroseconds: 0,
  linkMicroseconds: 0,
});

/**
 * Sums the heartbeat traffic of trials without a protocol. A protocol's traffic is part of its
 * `ClusterEvidence`.
 */
export class TrafficTally extends CompositeTally<ReturnType<typeof emptyTrafficTotals>> {
  readonly #areDatagrams: boolean;

  /** The model of a system whose lost heartbeats never arrive is priced as UDP, not as a connection for each. */
  constructor({ exchange }: Pick<Candidate, 'exchange'> = {}) {
    super(emptyTrafficTotals());
    this.#areDatagrams = exchange?.transport === 'oneshot';
  }

  add(trial: RecordedTrial): void {
    if (!isDetector(trial.plan.pattern)) return;
    const { all } = this;
    const areDatagrams = this.#areDatagrams && trial.plan.scenario.heartbeat.transport === 'oneshot';
    for (const { messages, bytes, wireBytes = 0 } of Object.values(getTrialTraffic(trial))) {
      all.messages += messages;
      all.bytes += bytes;
      all.wireBytes += areDatagrams
        ? Math.round(messages * computeWireCost('datagram', bytes / (messages || 1)).bytes)
        : wireBytes;
    }
    const linksBySender = Map.groupBy(trial.plan.links, ({ from }) => from);
    for (const { id, lives } of trial.nodes) {
      const links = linksBySender.get(id);
      if (!links) continue;
      const upMicroseconds = Math.round(1000 * totalSpanDuration(lives));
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
