/**
 * Draws the faults of one trial of a chaos search. Each trial uses only a few kinds of fault, so that the
 * same kind often strikes twice (Groce et al., Swarm Testing, ISSTA 2012). Gaps and lengths are log-uniform,
 * so that faults overlap as often as they are far apart.
 */

import { WAKE_UP_PERIOD_MS } from '../../../base/effects.ts';
import type { Link, Ms, NodeId } from '../../../base/model/cluster.ts';
import type { ChaosFault } from '../../../base/model/trial-plan.ts';
import type { Rng } from '../../../base/stats/random.ts';
import { formatDurationExact } from '../../../base/util/format-time.ts';
import { HOUR } from '../../../base/util/units.ts';
import type { ChaosKind } from './schema.ts';

/** What a search can draw, and the times by which it scales the faults. */
export interface ChaosSpace {
  readonly kinds: readonly ChaosKind[];
  readonly nodes: readonly NodeId[];
  /** The nodes that flatline can stall, and whose wall clock it can step. */
  readonly instrumented: readonly NodeId[];
  /** The clients that run in a page. */
  readonly pages: readonly NodeId[];
  /** Empty if the cluster is too large to list its links. Every node can then send to every other. */
  readonly links: readonly Link[];
  /** Whether the nodes are real programs, which notice what a fault does to their sockets. */
  readonly hasSockets: boolean;
  /** Whether the nodes run on simulated machines, which can sleep. */
  readonly canSleep: boolean;
  readonly interval: Ms;
  /** The longest detection bound among the subjects. */
  readonly detection: Ms;
  /** The time after the warm-up by which all faults have ended. */
  readonly window: Ms;
}

// The following numbers are judgement calls.
const KINDS_PER_TRIAL = [1, 2, 3, 4];
const FAULTS_PER_TRIAL = [2, 3, 4, 6, 8];
const RATES = ['10%', '30%', '60%'];
const KILOBYTES_PER_SECOND = [10, 30, 100];
const MESSAGES_PER_INTERVAL = 2;
const MAX_MESSAGES_PER_SECOND = 8;
/** The share of outages that outlast the detection bound, and so exercise the rule on detection. */
const LONG_OUTAGE_SHARE = 0.25;
/** The share of faults whose gap counts from the end of the previous fault, so that they hit its recovery. */
const SEQUEL_SHARE = 0.5;
/** The share of trials whose faults all concern one pair of nodes. */
const ONE_PAIR_SHARE = 0.5;

/** Draws faults in the order of their start. They may conflict, as a pause of a crashed node does. */
export function drawChaosFaults(whole: ChaosSpace, random: Rng): ChaosFault[] {
  const space = random.float() < ONE_PAIR_SHARE ? narrowToOnePair(whole, random) : whole;
  const { kinds, interval, detection, window } = space;
  if (kinds.length === 0) return [];
  const swarm = Array.from({ length: pickAtRandom(KINDS_PER_TRIAL, random) }, () =>
    pickAtRandom(kinds, random),
  );
  const count = pickAtRandom(FAULTS_PER_TRIAL, random);
  const faults: ChaosFault[] = [];
  let at = Math.floor(random.float() * Math.min(interval, detection));
  while (faults.length < count && at < window) {
    const fault = drawChaosFault(pickAtRandom(swarm, random), at, space, random);
    faults.push(fault);
    if (random.float() < SEQUEL_SHARE) at += fault.for ?? 0;
    at += drawLogUniform(interval / 50, detection, random);
  }
  return faults;
}

function narrowToOnePair(space: ChaosSpace, random: Rng): ChaosSpace {
  const { from, to } = drawLink(space, random);
  const isInPair = (node: NodeId): boolean => node === from || node === to;
  return {
    ...space,
    nodes: [from, to],
    instrumented: space.instrumented.filter(isInPair),
    pages: space.pages.filter(isInPair),
    links: space.links.filter((link) => isInPair(link.from) && isInPair(link.to)),
  };
}

/** Draws the target, size and length of one fault. `at` must lie within the window. */
export function drawChaosFault(kind: ChaosKind, at: Ms, space: ChaosSpace, random: Rng): ChaosFault {
  const { nodes, instrumented, pages, hasSockets, canSleep, interval, window } = space;
  const timed = { fault: kind, at, for: Math.min(drawLength(space, random), window - at) };
  switch (kind) {
    case 'crash': {
      const isSilent = hasSockets && random.float() < 0.5;
      return {
        ...timed,
        node: pickAtRandom(nodes, random),
        exact: true,
        ...(isSilent && { sockets: 'silent' }),
      };
    }
    case 'pause': {
      const isAsleep = canSleep && random.fork('sleep', at).float() < 0.5;
      return { ...timed, node: pickAtRandom(nodes, random), ...(isAsleep && { host: 'asleep' }) };
    }
    case 'stall':
      return { ...timed, node: pickAtRandom(instrumented, random) };
    case 'partition':
      return {
        ...timed,
        ...drawLinks(space, random),
        kind: pickAtRandom(['drop', 'drop', 'hold', 'refuse'], random),
      };
    case 'reset':
      return { ...timed, ...drawLinks(space, random), ...(hasSockets && { for: 1 }) };
    case 'latency': {
      const delay = formatDurationExact(drawLogUniform(interval / 100, interval, random));
      return { ...timed, ...drawLinks(space, random), delay };
    }
    case 'loss':
    case 'duplicate':
      return { ...timed, ...drawLinks(space, random), rate: pickAtRandom(RATES, random) };
    case 'reorder': {
      const by = formatDurationExact(drawLogUniform(interval, 3 * interval, random));
      return { ...timed, ...drawLinks(space, random), rate: pickAtRandom(RATES, random), by };
    }
    case 'clock-jump':
      // The step stays until the trial ends, because undoing it would be a second step.
      return {
        fault: kind,
        at,
        node: pickAtRandom(instrumented, random),
        clock: 'wall',
        by: formatDurationExact(drawLogUniform(1000, HOUR, random)),
        direction: pickAtRandom(['forward', 'back'], random),
      };
    case 'hide':
      // Throttling begins only after a minute. The wake-up is written out, so that shrinking keeps it.
      return {
        ...timed,
        for: Math.min(drawLogUniform(interval, window, random), window - at),
        node: pickAtRandom(pages, random),
        wakeUp: formatDurationExact(random.below(WAKE_UP_PERIOD_MS)),
      };
    case 'freeze':
      return { ...timed, node: pickAtRandom(pages, random) };
    case 'offline':
      return { ...timed, node: pickAtRandom(pages, random), address: pickAtRandom(['same', 'new'], random) };
    case 'traffic': {
      const perSecond = Math.min(MAX_MESSAGES_PER_SECOND, (MESSAGES_PER_INTERVAL * 1000) / interval);
      const node = pickAtRandom(instrumented, random);
      return { ...timed, node, burst: 1, perSecond: Number(perSecond.toPrecision(2)) };
    }
    case 'bandwidth':
      return {
        ...timed,
        ...drawLinks(space, random),
        kilobytesPerSecond: pickAtRandom(KILOBYTES_PER_SECOND, random),
      };
  }
}

function drawLength({ interval, detection }: ChaosSpace, random: Rng): Ms {
  return random.float() < LONG_OUTAGE_SHARE
    ? drawLogUniform(1.1 * detection, 1.5 * detection, random)
    : drawLogUniform(interval / 10, detection, random);
}

/** Draws one direction of a link, both directions, or all links of a node. */
function drawLinks(space: ChaosSpace, random: Rng): Record<'from' | 'to' | 'ways', string> {
  const { from, to } = drawLink(space, random);
  return pickAtRandom(
    [
      { from, to, ways: 'one' },
      { from, to, ways: 'both' },
      { from: pickAtRandom([from, to], random), to: 'all', ways: 'both' },
    ],
    random,
  );
}

function drawLink({ nodes, links }: ChaosSpace, random: Rng): Link {
  if (links.length > 0) return pickAtRandom(links, random);
  const first = random.below(nodes.length);
  const second = (first + 1 + random.below(nodes.length - 1)) % nodes.length;
  return { from: nodes[first]!, to: nodes[second]! };
}

/** Draws a whole number of milliseconds, at least 1, which is the resolution of Toxiproxy. */
export function drawLogUniform(low: Ms, high: Ms, random: Rng): Ms {
  return Math.max(1, Math.round(low * (high / low) ** random.float()));
}

export function pickAtRandom<T>(items: readonly T[], random: Rng): T {
  return items[random.below(items.length)]!;
}
