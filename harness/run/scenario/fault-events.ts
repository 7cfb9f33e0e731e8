/** Lists the faults of a scenario, with their parameters and targets. */
import { nodeCrashedBy } from '../../base/effects.ts';
import {
  type FaultSpec,
  type Link,
  linkName,
  type Ms,
  type NodeId,
  type PlannedPhase,
  type ScenarioBody,
} from '../../base/model.ts';
import { Rng } from '../../base/stats/random.ts';
import { messageWithPlace } from '../../base/util/error-place.ts';
import { explain, type Problem, pathName } from '../../base/util/problems.ts';
import type { FaultDefinition, FaultSettings, TimedEffect } from '../../catalogue/faults/define.ts';
import { rejectInvalidEffects } from '../../catalogue/faults/effect-schema.ts';
import { times as timesSchema } from '../../catalogue/faults/entry.ts';
import { nodesOf, type Topology } from '../../catalogue/patterns/topology.ts';
import { type FaultSchedule, type Level, NO_MARGINS, nodeSpreadBy, RESTART_MS } from './fault-times.ts';

/** Faults by the name that a scenario uses. */
export type Faults = Readonly<Record<string, FaultDefinition>>;

export interface ScheduledFault extends Level {
  readonly spec: FaultSpec;
  readonly definition: FaultDefinition;
  /** The parameters of this kind of fault, without targets and times. */
  readonly params: Record<string, unknown>;
  /** Its place in the scenario. A part has that of its composed fault. */
  readonly path: (string | number)[];
  /** The phase that it belongs to; for background faults, the whole trial. */
  readonly phase: Omit<PlannedPhase, 'score'>;
  /** Its position within the phase. */
  readonly index: number;
  /** What it does in its longest occurrence, with some random numbers and targets. */
  readonly sample: readonly TimedEffect[];
  /** Whether other random numbers may give other effects. */
  readonly isSampleRandom: boolean;
  /** The composed faults that it is a part of, the outermost first. */
  readonly around: readonly ComposedFault[];
}

/** A composed fault strikes through its parts: each has its own times within each occurrence of the whole. */
interface ComposedFault extends Level {
  /** Whether it strikes all its targets at the same times, because one of its parts does. */
  readonly together: boolean;
  /** Names its random stream. */
  readonly key: string;
}

/**
 * All faults of a scenario, in their order. Composed faults are replaced by their parts, as if the scenario had them.
 * @param crashShift how much later than written a crash may start
 */
export function scheduledFaults(
  scenario: ScenarioBody,
  phases: readonly PlannedPhase[],
  definitions: Faults,
  crashShift: Ms = scenario.heartbeat.interval,
): { faults: ScheduledFault[]; problems: Problem[] } {
  const { interval } = scenario.heartbeat;
  const problems: Problem[] = [];
  const wholeTrial = { name: 'background', from: 0, until: phases.at(-1)!.until };
  const groups = [
    { specs: scenario.background, phase: wholeTrial, at: ['background'] },
    ...scenario.phases.map(({ faults: specs }, i) => ({
      specs,
      phase: phases[i]!,
      at: ['phases', i, 'faults'],
    })),
  ];
  const faults = groups.flatMap(({ specs, phase, at }) =>
    specs
      .flatMap((spec, i) => {
        const longest = phase.until - phase.from;
        const place = { path: [...at, i], phase, interval, crashShift, longest, key: String(i) };
        return scheduled(spec, definitions[spec.fault]!, place, problems);
      })
      .map((fault, index) => ({ ...fault, index })),
  );
  return { faults, problems };
}

interface Place extends Pick<ScheduledFault, 'path' | 'phase'> {
  readonly interval: Ms;
  readonly crashShift: Ms;
  /** How long the phase or the composed fault around it can last. */
  readonly longest: Ms;
  readonly key: string;
}

/** The fault itself, or the parts of a composed one. */
function scheduled(
  spec: FaultSpec,
  definition: FaultDefinition,
  place: Place,
  problems: Problem[],
): Omit<ScheduledFault, 'index'>[] {
  const { path, phase, interval, crashShift, key } = place;
  const names = Object.keys(definition.params.shape);
  const params = Object.fromEntries(names.map((name) => [name, spec[name]]));
  const problem = definition.problem?.(params);
  if (problem) {
    problems.push({ path: [...path, problem.param], message: problem.message });
    return [];
  }
  const longest = longestDuration(spec, place.longest);
  try {
    if (!definition.faults) {
      const random = new Rng(0);
      const sample = definition.effects(params, { ...ANY_TARGET, for: longest, interval, random });
      rejectInvalidEffects(sample);
      const crashes = sample.filter(({ effect }) => nodeCrashedBy(effect) !== undefined);
      const isSpread = crashes.some(({ effect }) => nodeSpreadBy(effect) !== undefined);
      const margins =
        crashes.length === 0 ? NO_MARGINS : { shift: isSpread ? crashShift : 0, recovery: RESTART_MS };
      const isSampleRandom = random.isUsed;
      return [{ spec, definition, params, path, phase, sample, isSampleRandom, margins, around: [] }];
    }
    const parts = definition.faults(params, { interval }).flatMap((part, i) => {
      const own = partOf(part, spec, definition);
      return scheduled(own.spec, own.definition, { ...place, longest, key: `${key}.${i}` }, problems);
    });
    const whole: ComposedFault = {
      spec,
      margins: {
        shift: Math.max(0, ...parts.map(({ margins }) => margins.shift)),
        recovery: Math.max(0, ...parts.map(({ margins }) => margins.recovery)),
      },
      together: parts.some(({ definition: part }) => part.together),
      key,
    };
    return parts.map((part) => ({ ...part, around: [whole, ...part.around] }));
  } catch (error) {
    problems.push({
      path: [...path, 'fault'],
      message: `the fault ${definition.name} failed: ${messageWithPlace(error)}`,
    });
    return [];
  }
}

/** For a sample of effects, in which only their times and kinds matter. */
const ANY_TARGET = { node: 'n1', links: [{ from: 'n1', to: 'n2' }] };

/** An exponential duration exceeds ten times its mean with a probability of e⁻¹⁰, once in 22 000 times. */
const MAX_MEANS = 10;

function longestDuration({ at, for: duration }: FaultSchedule, available: Ms): Ms {
  const most = Math.max(0, available - at);
  return typeof duration === 'object' ? Math.min(most, MAX_MEANS * duration.mean) : (duration ?? most);
}

/** A part of a composed fault, as a scenario would contain it. */
function partOf(
  { fault, ...written }: FaultSettings,
  whole: FaultSpec,
  { target }: FaultDefinition,
): { spec: FaultSpec; definition: FaultDefinition } {
  const definition = named(fault, 'custom');
  const { name } = definition;
  if (definition.target !== target && definition.target !== 'host')
    throw new TypeError(`its target is "${target}", but its part ${name} targets "${definition.target}"`);
  const schema = definition.params.extend(timesSchema);
  const parsed = schema.safeParse(written);
  if (!parsed.success) {
    const [{ path, key, message }] = explain(parsed.error.issues, schema, written) as [Problem];
    throw new TypeError([name, key === undefined && pathName(path), message].filter(Boolean).join(': '));
  }
  const problem = definition.problem?.(parsed.data);
  if (problem) throw new TypeError(`${name}: ${problem.param}: ${problem.message}`);
  const { node, from, to, ways } = whole;
  const targets = { node, from, to, ways } as Pick<FaultSpec, 'node' | 'from' | 'to' | 'ways'>;
  return { spec: { ...targets, ...(parsed.data as unknown as FaultSpec), fault: name }, definition };
}

/** The fault with a name, unless it has one. */
export function named(definition: FaultDefinition, name: string): FaultDefinition {
  return definition.name ? definition : { ...definition, name };
}

/** A problem with a parameter or a time of a fault. Those of a part have no place of their own in the scenario. */
export function problemOf(
  { path, around, definition }: Pick<ScheduledFault, 'path' | 'around' | 'definition'>,
  key: string,
  message: string,
): Problem {
  if (around.length === 0) return { path: [...path, key], message };
  const place = key === 'fault' ? definition.name : `${definition.name}: ${key}`;
  return { path: [...path, 'fault'], message: `${place}: ${message}` };
}

/** The levels of a fault for `timesOf`. */
export function levelsOf(fault: ScheduledFault): readonly Level[] {
  return [...fault.around, fault];
}

export interface FaultTarget {
  readonly node: NodeId;
  readonly links: readonly Link[];
  /** Names its random stream. */
  readonly key: string;
}

/** Each target has its own random times, except for faults such as partitions, which affect all links at once. */
export function targetsOf(
  { spec, definition, path }: ScheduledFault,
  topology: Topology,
  problems: Problem[],
): FaultTarget[] {
  if (definition.target === 'host') return [{ node: '', links: [], key: 'host' }];
  if (definition.target === 'node') {
    const nodes = nodesOf(spec.node!, topology, [...path, 'node'], problems);
    return nodes.map((node) => ({ node, links: [], key: node }));
  }
  const from = new Set(nodesOf(spec.from!, topology, [...path, 'from'], problems));
  const to = new Set(nodesOf(spec.to!, topology, [...path, 'to'], problems));
  const both = (spec.ways ?? (definition.together ? 'both' : 'one')) === 'both';
  const struck = (both ? 2 : 1) * from.size * to.size;
  const isUnlisted = topology.links.length === 0;
  if (isUnlisted && struck > MOST_STRUCK) {
    const message = `targets ${struck} links, but the limit in a cluster of ${topology.nodes.length} nodes is ${MOST_STRUCK}; list fewer nodes in \`from\` or \`to\``;
    problems.push({ path, message });
    return [];
  }
  const links = isUnlisted
    ? linksBetween(from, to, both)
    : topology.links.filter(
        (link) =>
          (from.has(link.from) && to.has(link.to)) || (both && from.has(link.to) && to.has(link.from)),
      );
  if (links.length === 0 && from.size > 0 && to.size > 0) {
    const message = `targets no link: ${shortList(from)} sends no heartbeats to ${shortList(to)}`;
    problems.push({ path, message });
  }
  if (definition.together) return [{ node: '', links, key: 'together' }];
  return links.map((link) => ({ node: '', links: [link], key: linkName(link) }));
}

/** Of a large cluster, which has no list of its links. */
export const MOST_STRUCK = 1_000_000;

function linksBetween(from: ReadonlySet<NodeId>, to: ReadonlySet<NodeId>, both: boolean): Link[] {
  const links = new Map<string, Link>();
  const add = (link: Link): void => {
    if (link.from !== link.to) links.set(linkName(link), link);
  };
  for (const one of from)
    for (const other of to) {
      add({ from: one, to: other });
      if (both) add({ from: other, to: one });
    }
  return [...links.values()];
}

function shortList(nodes: ReadonlySet<NodeId>): string {
  const named = [...nodes].slice(0, 5);
  const more = nodes.size - 5;
  return `${named.join(', ')}${more > 0 ? ` and ${more} more` : ''}`;
}
