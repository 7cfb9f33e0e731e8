/**
 * What effects mean to everyone who does not carry them out: planning, recordings, scoring and reports. Ask here instead of comparing
 * kinds, so that a new kind is forgotten nowhere. The type checker asks for its row.
 */
import type { Effect, Impairment, Link, Ms, NodeId, Scenario, TrialPlan } from './model.ts';
import { formatPercent } from './util/units.ts';

interface EffectKind {
  readonly strikes: 'links' | 'node' | 'host';
  /** What stands still. A node that stops is down; a process or its event loop goes on afterwards. */
  readonly stops?: 'node' | 'process' | 'event loop';
  /** The node handles messages and timers late, by a law. */
  readonly slows?: true;
  readonly changesClock?: true;
  /** The links, the node or the host are … */
  readonly state: string;
}

const KINDS: Readonly<Record<Effect['kind'], EffectKind>> = {
  impairment: { strikes: 'links', state: 'impaired' },
  down: { strikes: 'node', stops: 'node', state: 'down' },
  paused: { strikes: 'node', stops: 'process', state: 'paused' },
  process: { strikes: 'node', state: 'missing a process' },
  stalled: { strikes: 'node', stops: 'event loop', state: 'stalled' },
  busy: { strikes: 'host', state: 'busy' },
  slow: { strikes: 'node', slows: true, state: 'slow' },
  clock: { strikes: 'node', changesClock: true, state: 'on a skewed clock' },
};

export function strikesLinks(effect: Effect): effect is Extract<Effect, { links: readonly Link[] }> {
  return KINDS[effect.kind].strikes === 'links';
}

export function strikesNode(effect: Effect): effect is Extract<Effect, { node: NodeId }> {
  return KINDS[effect.kind].strikes === 'node';
}

/** The same effect on another node. Links get the other one at both of their ends, and this one in its place. */
export function movedTo(node: NodeId, effect: Effect, from: NodeId): Effect {
  if (strikesNode(effect)) return { ...effect, node };
  if (!strikesLinks(effect)) return effect;
  const other = (one: NodeId): NodeId => (one === from ? node : one === node ? from : one);
  return { ...effect, links: effect.links.map((link) => ({ from: other(link.from), to: other(link.to) })) };
}

/** All nodes share the host, so it strikes everyone. */
export function strikesHost(effect: Effect): effect is Extract<Effect, { cores: number }> {
  return KINDS[effect.kind].strikes === 'host';
}

export function nodeCrashedBy(effect: Effect): NodeId | undefined {
  return strikesNode(effect) && KINDS[effect.kind].stops === 'node' ? effect.node : undefined;
}

/** How a node goes down: its process is killed, it falls silent without closing its connections, or it is asked to stop. */
export function wayDownBy(effect: Effect): 'killed' | 'silent' | 'stopped' | undefined {
  if (effect.kind !== 'down') return undefined;
  if (effect.grace !== undefined) return 'stopped';
  return effect.silent ? 'silent' : 'killed';
}

/** Whether peers of a node that crashes see closed connections. Only real systems look at them. */
export function closesSockets({ faultEvents }: Pick<TrialPlan, 'faultEvents'>): boolean {
  return faultEvents.some(({ effect }) => effect.kind === 'down' && !effect.silent);
}

/** The node that is paused or stalled: it does nothing while the effect lasts, and goes on afterwards. */
export function nodeStalledBy(effect: Effect): NodeId | undefined {
  const { stops = 'node' } = KINDS[effect.kind];
  return strikesNode(effect) && stops !== 'node' ? effect.node : undefined;
}

/** The node of which a single process was killed. */
export function nodeLackingProcess(effect: Effect): NodeId | undefined {
  return effect.kind === 'process' ? effect.node : undefined;
}

/** After a blocked event loop, Node.js runs timers before it reads messages. After a stopped process it is the other way round. */
export function blocksEventLoop(effect: Effect): boolean {
  return KINDS[effect.kind].stops === 'event loop';
}

export function slowsNode(effect: Effect): effect is Extract<Effect, { node: NodeId; law: string }> {
  return KINDS[effect.kind].slows ?? false;
}

export function changesClock(effect: Effect): effect is Extract<Effect, { ahead: Ms }> {
  return KINDS[effect.kind].changesClock ?? false;
}

/**
 * The links that are partitioned: nothing gets through while the effect lasts, whichever fault causes it. Effects are judged one by
 * one, because independent losses lose everything only if one of them does.
 */
export function linksCutBy(effect: Effect): readonly Link[] {
  if (!strikesLinks(effect)) return [];
  const { links, impairment } = effect;
  return impairment.cut === 'hold' || lossOf(impairment) === 1 ? links : [];
}

/** Probability that a link loses a heartbeat. One that is held back arrives later. */
export function lossOf({ cut, reset, loss = 0, delay, jitter, rate, draws, ...others }: Impairment): number {
  others satisfies Record<string, never>;
  return cut === 'drop' || cut === 'refuse' || reset ? 1 : loss;
}

/** A forgotten connection is reset by the next heartbeat, so a reset lasts until one is due. Timers can be a little late. */
export function leastTimeOf(effect: Effect, { interval, transport }: Scenario['heartbeat']): Ms {
  return transport === 'stream' && strikesLinks(effect) && effect.impairment.reset ? 1.02 * interval : 0;
}

/** How long a link delays a heartbeat at most, apart from delays that are drawn at random; Infinity if until the effect ends. */
export function longestDelayOf({ cut, delay = 0, jitter = 0 }: Impairment): Ms {
  return cut === 'hold' ? Number.POSITIVE_INFINITY : delay + jitter;
}

/** What the links, the node or the host are meanwhile: `paused`, or `losing 10%`. */
export function stateOf(effect: Effect): string {
  return (strikesLinks(effect) && stateOfLinks(effect.impairment)) || KINDS[effect.kind].state;
}

function stateOfLinks({ cut, loss, delay, rate }: Impairment): string | undefined {
  if (cut !== undefined || loss === 1) return 'partitioned';
  if (loss !== undefined) return `losing ${formatPercent(loss)}`;
  return delay !== undefined || rate !== undefined ? 'slow' : undefined;
}
