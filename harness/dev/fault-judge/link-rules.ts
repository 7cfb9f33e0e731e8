/** What each fault does to a link, as docs/reference/faults.md describes it. */
import type { Ms } from '../../base/model/cluster.ts';
import { createOccasionalLaw, createUniformLaw, type DelayLaw, parseDelayLaw } from './delay-laws.ts';
import {
  addExponentialDraw,
  type FaultOnTarget,
  listTracedWithin,
  TRACE_RESOLUTION_MS,
  takeStaggered,
} from './occurrences.ts';
import { parseWrittenPercentage } from './quantities.ts';
import type { WrittenScenario, WrittenSpan } from './written-scenario.ts';

/** `sever` ends a program's open and new TCP connections, or silences them for good. */
export type LinkCut = 'drop' | 'retransmit' | 'hold' | 'refuse' | 'reset' | 'sever';

export interface DuplicationRule {
  readonly rate: number;
  readonly after: DelayLaw;
}

/** A period in which a fault does one thing to a link. */
export interface LinkPeriod extends WrittenSpan {
  readonly cut?: LinkCut;
  readonly loss?: number;
  readonly bytesPerMs?: number;
  readonly delay?: Ms;
  readonly randomDelay?: DelayLaw;
  readonly duplication?: DuplicationRule;
}

/** A scenario, and whether its links carry the TCP connections of programs. */
export interface ScenarioOnLinks extends WrittenScenario {
  readonly hasPrograms: boolean;
}

/** Returns what a link does to a heartbeat when it loses every packet. */
export function getTotalLossCut({ hasPrograms, transport }: ScenarioOnLinks): LinkCut {
  return transport === 'stream' && !hasPrograms ? 'retransmit' : 'drop';
}

type LinkRule = (span: WrittenSpan, target: FaultOnTarget, scenario: ScenarioOnLinks) => LinkPeriod[];

const MIN_STREAM_RESET_INTERVALS = 1.02;
/** Linux retransmits for the first time after a little more than 200 ms. */
export const MAX_FIRST_RETRANSMISSION_MS: Ms = 250;

const sever: LinkRule = (span) => [{ ...span, cut: 'sever' }];

export const LINK_RULES: Readonly<Record<string, LinkRule>> = {
  latency(span, { fault: { text, parseDuration } }) {
    if (text['law'] !== undefined) return [{ ...span, randomDelay: parseDelayLaw(text['law']) }];
    const delay = parseDuration(text['delay']);
    const jitter = parseDuration(text['jitter'] ?? 0);
    return [{ ...span, delay, ...(jitter > 0 && { randomDelay: createUniformLaw(-jitter, jitter) }) }];
  },
  spike(span, { fault: { text, parseDuration } }) {
    const peak = parseDuration(text['peak']);
    const steps = Number(text['steps'] ?? 8);
    return divideIntoSteps(span, steps, (step) => peak * (1 - step / steps));
  },
  ramp(span, { fault: { text, parseDuration } }) {
    const start = parseDuration(text['start'] ?? 0);
    const end = parseDuration(text['end']);
    const steps = Number(text['steps'] ?? 10);
    return divideIntoSteps(span, steps, (step) =>
      steps === 1 ? end : start + ((end - start) * step) / (steps - 1),
    );
  },
  reorder(span, { fault: { text } }) {
    const rate = parseWrittenPercentage(text['rate']);
    return [{ ...span, randomDelay: createOccasionalLaw(rate, parseDelayLaw(text['by'])) }];
  },
  duplicate(span, { fault: { text } }) {
    const rate = parseWrittenPercentage(text['rate']);
    return [{ ...span, duplication: { rate, after: parseDelayLaw(text['after'] ?? '1ms') } }];
  },
  loss: (span, { fault }) => [{ ...span, loss: parseWrittenPercentage(fault.text['rate']) }],
  'burst-loss': takeLossBursts,
  bandwidth: (span, { fault }) => [{ ...span, bytesPerMs: Number(fault.text['kilobytesPerSecond']) }],
  partition: (span, target, scenario) => [{ ...span, cut: readPartitionKind(target, scenario) }],
  flapping(span, target, scenario) {
    const { text, parseDuration } = target.fault;
    const down = parseDuration(text['down']);
    const cycle = down + parseDuration(text['up']);
    const cycles = Array.from({ length: Math.ceil((span.until - span.from) / cycle) }, (_, i) => ({
      from: span.from + i * cycle,
      until: Math.min(span.from + i * cycle + down, span.until),
    }));
    const downs = text.every === undefined ? takeStaggered(target, cycles, cycle, span.until) : cycles;
    return downs.map((period) => ({ ...period, cut: readPartitionKind(target, scenario) }));
  },
  'tcp-outage'(span, target, { hasPrograms }) {
    if (hasPrograms) return takeRetransmissionWait(span, target);
    const down = target.fault.parseDuration(target.fault.text['down']);
    return [{ from: span.from, until: Math.min(span.from + down, span.until), cut: 'retransmit' }];
  },
  reset({ from, until }, { fault }, { transport, interval }) {
    const minLength = transport === 'stream' ? MIN_STREAM_RESET_INTERVALS * interval : 0;
    return [{ from, until: Math.min(Math.max(until, from + minLength), fault.phase.until), cut: 'reset' }];
  },
  close(span, target, scenario) {
    const { text, parseDuration } = target.fault;
    if (text['idle'] === undefined) return sever(span, target, scenario);
    if (parseDuration(text['idle']) > scenario.interval) return [];
    throw new Error('the judge has no rule for a proxy that closes a connection between two heartbeats');
  },
  hang: sever,
  forget(span, { fault: { text, parseDuration } }, scenario) {
    // Like a reset, a NAT that forgets spares new connections.
    if (text['idle'] === undefined) return [{ ...span, cut: 'reset' }];
    // A connection that carries heartbeats is never idle for longer than an interval.
    if (parseDuration(text['idle']) > scenario.interval) return [];
    throw new Error('the judge has no rule for a NAT that forgets a connection between two heartbeats');
  },
};

function readPartitionKind({ fault }: FaultOnTarget, scenario: ScenarioOnLinks): LinkCut {
  const kind = fault.text['kind'] ?? 'auto';
  return kind === 'auto' ? getTotalLossCut(scenario) : (kind as LinkCut);
}

function divideIntoSteps(span: WrittenSpan, steps: number, getDelay: (step: number) => Ms): LinkPeriod[] {
  const getEdge = (step: number): Ms => span.from + ((span.until - span.from) * step) / steps;
  return Array.from({ length: steps }, (_, step) => ({
    from: getEdge(step),
    until: getEdge(step + 1),
    delay: Math.round(getDelay(step)),
  }));
}

/** Takes the bad periods from the trace, and checks the lengths of the good and the bad ones. */
function takeLossBursts(span: WrittenSpan, target: FaultOnTarget): LinkPeriod[] {
  const { text, parseDuration } = target.fault;
  const lossGood = parseWrittenPercentage(text['lossGood'] ?? '0%');
  const lossBad = parseWrittenPercentage(text['lossBad'] ?? '100%');
  const traced = listTracedWithin(target, span);
  // The trace has the loss of the good periods as one period that spans the whole fault.
  const wholeFault = traced.find(
    ({ from, until }) => until - from > span.until - span.from - TRACE_RESOLUTION_MS,
  );
  const bursts = traced.filter((period) => lossGood === 0 || period !== wholeFault);

  const periods: LinkPeriod[] = [];
  const addPeriod = (kind: 'good' | 'bad', from: Ms, until: Ms): void => {
    const length = until - from;
    if (length < TRACE_RESOLUTION_MS) return;
    const longest = until < span.until ? length : Infinity;
    addExponentialDraw(target, `${kind} period`, parseDuration(text[kind]), length, longest);
    periods.push({ from, until, loss: kind === 'good' ? lossGood : lossBad });
  };
  let goodSince = span.from;
  for (const { from, until } of bursts) {
    addPeriod('good', goodSince, from);
    addPeriod('bad', from, until);
    goodSince = until;
  }
  addPeriod('good', goodSince, span.until);
  return periods;
}

/** Takes the hold from the trace. It lasts from the first lost heartbeat until TCP retransmits that one. */
function takeRetransmissionWait(span: WrittenSpan, target: FaultOnTarget): LinkPeriod[] {
  const { fault, label, interval, judgement } = target;
  const down = fault.parseDuration(fault.text['down']);
  const [hold] = listTracedWithin(target, { from: span.from, until: span.from + Math.min(interval, down) });
  if (!hold) {
    if (down >= interval) judgement.addViolation(`${label}: does not start within one interval`);
    return [];
  }
  const { until } = listTracedWithin(target, { from: hold.from, until: span.until })[0]!;
  const earliestEnd = Math.min(span.from + down, span.until);
  const latestEnd = hold.from + Math.max(2 * down, MAX_FIRST_RETRANSMISSION_MS);
  if (until < earliestEnd || until > latestEnd)
    judgement.addViolation(`${label}: ends at ${until} ms instead of ${earliestEnd} to ${latestEnd} ms`);
  return [{ from: hold.from, until, cut: 'hold' }];
}
