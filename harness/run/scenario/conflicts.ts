/** Rejects faults that cannot happen together, or not at all, whatever the seed. */
import {
  blocksEventLoop,
  changesClock,
  longestDelayOf,
  nodeCrashedBy,
  nodeStalledBy,
  strikesLinks,
} from '../../base/effects.ts';
import type { Effect, Ms, NodeId, ScenarioBody } from '../../base/model.ts';
import { greatest, sumBy } from '../../base/stats/arrays.ts';
import { Rng } from '../../base/stats/random.ts';
import { formatDuration } from '../../base/util/format-time.ts';
import type { Problem } from '../../base/util/problems.ts';
import type { TimedEffect } from '../../catalogue/faults/define.ts';
import type { Topology } from '../../catalogue/patterns/topology.ts';
import { MOST_WAITING } from '../cluster/cluster.ts';
import { levelsOf, problemOf, type ScheduledFault, targetsOf } from './fault-events.ts';
import { isRandom, possibleTimes, RESTART_MS } from './fault-times.ts';

/** The time that one effect may take. */
interface Claim {
  readonly path: ScheduledFault['path'];
  readonly fault: string;
  readonly effect: Effect;
  /** The effect takes only a part of the time from `from` to `until`, and the seed decides which. */
  readonly random: boolean;
  readonly from: Ms;
  readonly until: Ms;
  /** When its target can be struck again. */
  readonly recovered: Ms;
  /** How much later than planned it may start. */
  readonly shift: Ms;
  readonly whole: ReturnType<typeof randomWhole>;
}

/** At most one problem for each fault. */
export function conflicts(faults: readonly ScheduledFault[], topology: Topology, interval: Ms): Problem[] {
  const problems = conflictsAmong(faults, topology, interval);
  // parts of one composed fault never meet at random: their order is the same in every occurrence
  const composed = Map.groupBy(faults, randomWhole);
  composed.delete(undefined);
  const inside = [...composed.values()].flatMap((parts) =>
    conflictsAmong(parts.map(strikingOnce), topology, interval),
  );
  return [...new Map([...inside, ...problems].map((one) => [JSON.stringify(one.path), one])).values()];
}

/** The composed fault that the fault is a part of, if it strikes at random times. */
function randomWhole({ around: [whole] }: ScheduledFault): ScheduledFault['around'][number] | undefined {
  return whole && isRandom(whole.spec) ? whole : undefined;
}

function strikingOnce(part: ScheduledFault): ScheduledFault {
  const [whole, ...inner] = part.around;
  const { for: duration } = whole!.spec;
  const spec = { at: 0, ...(typeof duration === 'number' && { for: duration }) };
  return { ...part, around: [{ ...whole!, spec }, ...inner] };
}

function conflictsAmong(faults: readonly ScheduledFault[], topology: Topology, interval: Ms): Problem[] {
  const problems = new Map<string, Problem>();
  const claims = faults.flatMap((fault) => claimsOf(fault, topology, interval));
  for (const [node, ofNode] of byNode(claims)) {
    ofNode.sort((a, b) => a.from - b.from);
    /** Whether the fault of `one` has a problem now. */
    const blame = (one: Claim, other: Claim): boolean => {
      const place = JSON.stringify(one.path);
      if (problems.has(place)) return true;
      const message = one.whole && one.whole === other.whole ? undefined : conflictOf(one, other, node);
      if (message) problems.set(place, { path: one.path, message });
      return message !== undefined;
    };
    // one problem for each is enough: thousands of faults at the same time have millions of pairs
    const laterWithout = new Set(ofNode);
    ofNode.forEach((one, i) => {
      laterWithout.delete(one);
      for (let j = i + 1; j < ofNode.length && ofNode[j]!.from < one.recovered; j++)
        if (blame(one, ofNode[j]!)) break;
      for (const other of laterWithout) {
        if (other.from >= one.recovered) break;
        if (blame(other, one)) laterWithout.delete(other);
      }
    });
  }
  return [...problems.values()];
}

function claimsOf(fault: ScheduledFault, topology: Topology, interval: Ms): Claim[] {
  const { definition, params, path, phase, margins } = fault;
  const { random, times } = possibleTimes(levelsOf(fault), phase.until - phase.from, interval);
  const unused = new Rng(0);
  const whole = randomWhole(fault);
  return targetsOf(fault, topology, []).flatMap(({ node, links }) =>
    times.flatMap((time) =>
      definition
        .effects(params, { node, links, for: time.until - time.from, interval, random: unused })
        .filter(({ effect }) => occupiedNode(effect) !== undefined || isRefusal(effect))
        .map((event): Claim => {
          const from = phase.from + time.from + (random ? 0 : event.from);
          const until = phase.from + (random ? time.until : time.from + event.until);
          const recovered = Math.min(until + margins.shift, phase.until) + margins.recovery;
          return {
            path,
            fault: definition.name,
            effect: event.effect,
            random,
            from,
            until,
            recovered,
            shift: margins.shift,
            whole,
          };
        }),
    ),
  );
}

/** A refusal of links belongs to the nodes that observe them. */
function byNode(claims: readonly Claim[]): Map<NodeId, Claim[]> {
  const nodes = new Map<NodeId, Claim[]>();
  for (const claim of claims) {
    const { effect } = claim;
    const ofClaim = strikesLinks(effect) ? effect.links.map(({ to }) => to) : [occupiedNode(effect)!];
    for (const node of new Set(ofClaim)) {
      const ofNode = nodes.get(node) ?? [];
      ofNode.push(claim);
      nodes.set(node, ofNode);
    }
  }
  return nodes;
}

/** Why `one` cannot happen because of `other`. */
function conflictOf(one: Claim, other: Claim, node: NodeId): string | undefined {
  if (isRefusal(one.effect)) return undefined;
  const start = one.random
    ? `at a random time between ${formatDuration(one.from)} and ${formatDuration(one.until)}`
    : `at ${formatDuration(one.from)}`;
  const otherTime = `${other.random ? 'at random times ' : ''}from ${formatDuration(other.from)} to ${formatDuration(other.until)}`;
  if (nodeCrashedBy(other.effect) !== undefined) {
    // of two crashes, only the later one is reported
    if (nodeCrashedBy(one.effect) !== undefined && one.from < other.from) return undefined;
    if (one.from < other.until)
      return `targets ${node} ${start}, but a ${other.fault} keeps the node down ${otherTime}`;
    const spread =
      other.shift > 0
        ? `, plus one interval (${formatDuration(other.shift)}) because a crash can start that much later`
        : '';
    return `targets ${node} ${start}, too soon after a ${other.fault} that keeps the node down ${otherTime}; allow ${formatDuration(RESTART_MS)} for the restart${spread}`;
  }
  if (blocksEventLoop(one.effect) && blocksEventLoop(other.effect))
    return `stalls ${node} ${start}, but the node is already stalled ${otherTime}`;
  // Toxiproxy connects to the observer for each connection; a stopped observer does not accept any, and the proxy hangs
  if (isRefusal(other.effect) && nodeStalledBy(one.effect) !== undefined)
    return `pauses the observer ${node} ${start}, while a partition refuses connections to it; Toxiproxy cannot combine these faults`;
  return undefined;
}

/** The node that no other fault can strike meanwhile. Slow nodes and wrong clocks do not conflict with anything. */
function occupiedNode(effect: Effect): NodeId | undefined {
  return nodeCrashedBy(effect) ?? nodeStalledBy(effect);
}

function isRefusal(effect: Effect): boolean {
  return strikesLinks(effect) && effect.impairment.cut === 'refuse';
}

/** Rejects faults that delay more heartbeats than a sender can keep, because the others would be lost. */
export function queueProblems(
  fault: ScheduledFault,
  { interval, transport }: ScenarioBody['heartbeat'],
): Problem[] {
  const waiting = Math.ceil(longestWait(fault.sample) / interval);
  if (transport !== 'oneshot' || waiting <= MOST_WAITING) return [];
  const message = `queues ${waiting} heartbeats on one link, but the oneshot transport can queue only ${MOST_WAITING}; use a shorter fault, a longer interval, or the stream transport`;
  return [problemOf(fault, 'fault', message)];
}

/** How long a heartbeat may have to wait. */
function longestWait(effects: readonly TimedEffect[]): Ms {
  return effects.reduce((longest, { from, until, effect }) => {
    if (!strikesLinks(effect)) return longest;
    const delay = longestDelayOf(effect.impairment);
    return Math.max(longest, Number.isFinite(delay) ? delay : until - from);
  }, 0);
}

/** Sequence numbers have 32 bits. */
const MAX_HEARTBEATS = 2 ** 32;
/** Times are whole microseconds below 2^51, which is 71 years. */
const MAX_TIME: Ms = 2 ** 51 / 1000;

/** Rejects clock jumps after which heartbeats, whose numbers come from the clock, would have no valid number. Jumps of a node add up. */
export function clockProblems(
  faults: readonly ScheduledFault[],
  topology: Topology,
  interval: Ms,
  end: Ms,
): Problem[] {
  const jumps = faults
    .map((fault) => ({
      fault,
      by: greatest([
        0,
        ...fault.sample.map(({ effect }) => (changesClock(effect) ? Math.abs(effect.ahead) : 0)),
      ]),
      nodes: targetsOf(fault, topology, []).map(({ node }) => node),
    }))
    .filter(({ by }) => by > 0);
  // a clock can also run fast during the trial
  const most = Math.min(MAX_HEARTBEATS * interval, MAX_TIME) - 2 * end;
  return jumps.flatMap(({ fault, by, nodes }) => {
    const sums = nodes.map((node) => sumBy(jumps, (other) => (other.nodes.includes(node) ? other.by : 0)));
    const sum = Math.max(...sums);
    if (sum <= most) return [];
    const total = sum > by ? `the jumps on this node add up to ${formatDuration(sum)}; ` : '';
    const message = `jump too large: ${total}with heartbeats every ${formatDuration(interval)}, a clock can jump by at most ${formatDuration(most)}`;
    return [problemOf(fault, 'by' in fault.params ? 'by' : 'fault', message)];
  });
}
