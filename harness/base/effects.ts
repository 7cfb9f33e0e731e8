/**
 * Answers questions about the effects of faults, for planning, traces, scoring and reports. Call these
 * functions instead of comparing `effect.kind`. A new kind of effect then needs only one new row in
 * `EFFECT_KINDS`, and no caller can overlook it.
 */

import type { Link, Ms, NodeId, Transport } from './model/cluster.ts';
import type {
  ConnectionFate,
  FaultEffect,
  LinkImpairment,
  MiddleboxAction,
  PageFault,
} from './model/fault.ts';
import type { Scenario } from './model/scenario.ts';
import type { TrialPlan } from './model/trial-plan.ts';
import { formatPercent } from './util/units.ts';

interface EffectKind {
  readonly strikes: 'links' | 'node' | 'host';
  /**
   * What the effect halts. `node` means a crash. `process` means a pause and `event loop` a stall, after both
   * of which the node continues.
   */
  readonly stops?: 'node' | 'process' | 'event loop';
  /** Set if the node handles messages and timers after a random delay. */
  readonly slows?: true;
  readonly changesClock?: true;
  /**
   * What a node cannot be expected to do during the effect. With `connecting`, it need not be connected. With
   * `detecting`, it need not notice a dead peer in time either. For links, the impairment decides.
   */
  readonly excuses: 'nothing' | 'connecting' | 'detecting';
  /** The state of the affected links, node or host, in words that complete "n1 is …". */
  readonly state: string;
}

const EFFECT_KINDS: Readonly<Record<FaultEffect['kind'], EffectKind>> = {
  impairment: { strikes: 'links', excuses: 'nothing', state: 'impaired' },
  down: { strikes: 'node', stops: 'node', excuses: 'connecting', state: 'down' },
  paused: { strikes: 'node', stops: 'process', excuses: 'detecting', state: 'paused' },
  process: { strikes: 'node', excuses: 'detecting', state: 'missing a process' },
  stalled: { strikes: 'node', stops: 'event loop', excuses: 'detecting', state: 'stalled' },
  busy: { strikes: 'host', excuses: 'connecting', state: 'busy' },
  slow: { strikes: 'node', slows: true, excuses: 'detecting', state: 'slow' },
  clock: { strikes: 'node', changesClock: true, excuses: 'detecting', state: 'on a skewed clock' },
  'wall-clock': { strikes: 'node', excuses: 'nothing', state: 'on a stepped wall clock' },
  traffic: { strikes: 'node', excuses: 'connecting', state: 'sending messages' },
  call: { strikes: 'node', excuses: 'connecting', state: 'called by its application' },
  'cut-event': { strikes: 'node', excuses: 'connecting', state: 'ending its event streams' },
  page: { strikes: 'node', excuses: 'detecting', state: 'a hidden, frozen or offline page' },
};

/** All that planning, scoring and diagnoses know of the action of a middlebox. */
export interface MiddleboxTraits {
  /** What happens to a connection that the action ends. */
  readonly fate: ConnectionFate;
  /** Whether all open connections end when the action starts. */
  readonly endsOpen: boolean;
  /** Whether each new connection ends at once, for as long as the action lasts. */
  readonly endsNew: boolean;
  /** Whether heartbeats can keep a connection from being ended. Its loss is then the subject's mistake. */
  readonly sparesBusy: boolean;
  /** Whether a part of a message arrives, for whose rest the receiver may wait. */
  readonly cutsMessage: boolean;
}

const MIDDLEBOX_ACTIONS: Readonly<Record<MiddleboxAction['does'], MiddleboxTraits>> = {
  close: { fate: 'close', endsOpen: true, endsNew: true, sparesBusy: false, cutsMessage: false },
  hang: { fate: 'hang', endsOpen: true, endsNew: true, sparesBusy: false, cutsMessage: false },
  'bad-gateway': { fate: 'close', endsOpen: false, endsNew: true, sparesBusy: false, cutsMessage: false },
  forget: { fate: 'forget', endsOpen: true, endsNew: false, sparesBusy: false, cutsMessage: false },
  expire: { fate: 'forget', endsOpen: false, endsNew: false, sparesBusy: true, cutsMessage: false },
  'close-idle': { fate: 'close', endsOpen: false, endsNew: false, sparesBusy: true, cutsMessage: false },
  truncate: { fate: 'reset', endsOpen: false, endsNew: false, sparesBusy: false, cutsMessage: true },
};

const IS_SILENT_BY_FATE: Readonly<Record<ConnectionFate, boolean>> = {
  reset: false,
  close: false,
  forget: true,
  hang: true,
};

/** Call this instead of comparing `action.does`. The `ending` of an action replaces the fate in its row. */
export function getMiddleboxTraits(action: MiddleboxAction): MiddleboxTraits {
  const traits = MIDDLEBOX_ACTIONS[action.does];
  return 'ending' in action ? { ...traits, fate: action.ending } : traits;
}

/** Returns undefined unless the effect is an action of a middlebox. */
export function findMiddleboxTraits(effect: FaultEffect): MiddleboxTraits | undefined {
  const action = targetsLinks(effect) ? effect.impairment.middlebox : undefined;
  return action && getMiddleboxTraits(action);
}

/** Whether the ends get neither a FIN nor an RST. */
export function isSilentFate(fate: ConnectionFate): boolean {
  return IS_SILENT_BY_FATE[fate];
}

export function targetsLinks(
  effect: FaultEffect,
): effect is Extract<FaultEffect, { links: readonly Link[] }> {
  return EFFECT_KINDS[effect.kind].strikes === 'links';
}

export function targetsNode(effect: FaultEffect): effect is Extract<FaultEffect, { node: NodeId }> {
  return EFFECT_KINDS[effect.kind].strikes === 'node';
}

/**
 * Returns a copy of an effect that hits `node` instead of the node `from`. If the effect impairs links, the
 * two nodes swap places in every link.
 */
export function moveEffectToNode(node: NodeId, effect: FaultEffect, from: NodeId): FaultEffect {
  if (targetsNode(effect)) return { ...effect, node };
  if (!targetsLinks(effect)) return effect;
  const swap = (end: NodeId): NodeId => (end === from ? node : end === node ? from : end);
  return { ...effect, links: effect.links.map((link) => ({ from: swap(link.from), to: swap(link.to) })) };
}

/** Whether an effect acts on the host, which all nodes share. */
export function targetsHost(effect: FaultEffect): effect is Extract<FaultEffect, { cores: number }> {
  return EFFECT_KINDS[effect.kind].strikes === 'host';
}

/** Returns the node that an effect takes down, or undefined if the effect is not a crash. */
export function getCrashedNode(effect: FaultEffect): NodeId | undefined {
  return targetsNode(effect) && EFFECT_KINDS[effect.kind].stops === 'node' ? effect.node : undefined;
}

/**
 * Returns how an effect takes a node down: `killed`, `silent` (its sockets stay open) or `stopped` (it is
 * asked to shut down). Returns undefined for other effects.
 */
export function getCrashKind(effect: FaultEffect): 'killed' | 'silent' | 'stopped' | undefined {
  if (effect.kind !== 'down') return undefined;
  if (effect.grace !== undefined) return 'stopped';
  return effect.silent ? 'silent' : 'killed';
}

/** Whether a trial has a crash that closes the node's sockets. Only real systems react to closed sockets. */
export function hasSocketClosingCrash({ faultEvents }: Pick<TrialPlan, 'faultEvents'>): boolean {
  return faultEvents.some(({ effect }) => effect.kind === 'down' && !effect.silent);
}

/** Returns the node that an effect pauses or stalls, or undefined for other effects. */
export function getStalledNode(effect: FaultEffect): NodeId | undefined {
  const { stops = 'node' } = EFFECT_KINDS[effect.kind];
  return targetsNode(effect) && stops !== 'node' ? effect.node : undefined;
}

/** Returns the node that an effect makes send application messages, or undefined for other effects. */
export function getSendingNode(effect: FaultEffect): NodeId | undefined {
  return effect.kind === 'traffic' ? effect.node : undefined;
}

/** Returns how many messages the application sends during an effect of some length, or 0 for other effects. */
export function countSentMessages(effect: FaultEffect, length: Ms): number {
  if (effect.kind !== 'traffic') return 0;
  return effect.burst + (effect.perSecond > 0 ? Math.ceil((effect.perSecond * length) / 1000) : 0);
}

/** Returns the node whose own close() an effect tests, or undefined for other effects. */
export function getClosedNode(effect: FaultEffect): NodeId | undefined {
  return effect.kind === 'down' && effect.callsClose === true ? effect.node : undefined;
}

/** Whether an effect stops the server as a deployment does: by its close() if it has one, or else by SIGTERM. */
export function deploysServer(effect: FaultEffect): boolean {
  return effect.kind === 'down' && effect.node === 'server' && effect.callsClose === 'if-returned';
}

/** Whether an effect ends the event streams of a node in the middle of an event. */
export function endsStreamsMidEvent(effect: FaultEffect): boolean {
  return effect.kind === 'cut-event';
}

/** Whether an effect answers new connections with an HTTP error. */
export function answersWithHttpError(effect: FaultEffect): boolean {
  return targetsLinks(effect) && effect.impairment.middlebox?.does === 'bad-gateway';
}

/** Returns the node of which an effect calls a function and keeps the process, or undefined for other effects. */
export function getCalledNode(effect: FaultEffect): NodeId | undefined {
  return effect.kind === 'call' ? effect.node : undefined;
}

/** Whether an effect calls a function that a client must have offered. */
export function needsOffer(effect: FaultEffect): boolean {
  return effect.kind === 'call' && effect.callee !== 'close';
}

/** Returns how long a node has to shut down before it is killed. */
export function getGracePeriod(effect: FaultEffect): Ms {
  return effect.kind === 'down' ? (effect.grace ?? 0) : 0;
}

/** Whether an effect leaves the open connections of its links silent for good, and sends no FIN or RST. */
export function silencesOpenConnections(effect: FaultEffect): boolean {
  const traits = findMiddleboxTraits(effect);
  return traits !== undefined && !traits.sparesBusy && isSilentFate(traits.fate);
}

/** Returns the step of a node's wall clock, or undefined for other effects. */
export function getWallClockStep(
  effect: FaultEffect,
): { readonly node: NodeId; readonly by: Ms } | undefined {
  return effect.kind === 'wall-clock' ? effect : undefined;
}

/** The time between the wake-ups at which Chromium runs the throttled timers of a hidden page, as measured. */
export const WAKE_UP_PERIOD_MS: Ms = 60_000;

/** Returns the condition that an effect gives a page, or undefined for other effects. */
export function getPageCondition(effect: FaultEffect): PageFault['condition'] | undefined {
  return effect.kind === 'page' ? effect.condition : undefined;
}

/** Returns the conditions in which an effect puts the page of a node. */
export function listPageConditions(effect: FaultEffect, node: NodeId): PageFault['condition'][] {
  if (effect.kind !== 'page' || effect.node !== node) return [];
  return effect.condition === 'frozen' ? ['hidden', 'frozen'] : [effect.condition];
}

/** Returns the node in which an effect kills a single process, or undefined for other effects. */
export function getNodeWithKilledProcess(effect: FaultEffect): NodeId | undefined {
  return effect.kind === 'process' ? effect.node : undefined;
}

/**
 * Whether an effect is a stall rather than a pause. The difference matters: after a stall, Node.js runs
 * timers before it reads messages, and after a pause it reads messages first.
 */
export function blocksEventLoop(effect: FaultEffect): boolean {
  return EFFECT_KINDS[effect.kind].stops === 'event loop';
}

/** Whether an effect keeps its node from judging its peers in time. */
export function excusesLateDetection(effect: FaultEffect): boolean {
  return EFFECT_KINDS[effect.kind].excuses === 'detecting';
}

/** Whether the ends may be without a connection while an effect lasts. */
export function excusesDisconnection(effect: FaultEffect): boolean {
  if (!targetsLinks(effect)) return EFFECT_KINDS[effect.kind].excuses !== 'nothing';
  const { cut, loss, rate, middlebox } = effect.impairment;
  return Boolean(cut || loss || rate || middlebox);
}

export function slowsNode(
  effect: FaultEffect,
): effect is Extract<FaultEffect, { node: NodeId; law: string }> {
  return EFFECT_KINDS[effect.kind].slows ?? false;
}

export function changesClock(effect: FaultEffect): effect is Extract<FaultEffect, { ahead: Ms }> {
  return EFFECT_KINDS[effect.kind].changesClock ?? false;
}

/**
 * Returns the links on which an effect lets no heartbeat through, for example by a partition or by 100% loss.
 * Other effects need not be considered, because several partial losses never add up to 100%.
 */
export function getPartitionedLinks(effect: FaultEffect): readonly Link[] {
  if (!targetsLinks(effect)) return [];
  const { links, impairment } = effect;
  return impairment.cut === 'hold' || getLossProbability(impairment) === 1 ? links : [];
}

/**
 * Returns the probability that a packet is lost on an impaired link. A partition that only holds heartbeats
 * back until it heals does not lose them.
 */
function getLossProbability({
  cut,
  reset,
  loss = 0,
  delay,
  jitter,
  rate,
  draws,
  middlebox,
  whileUp,
  ...others
}: LinkImpairment): number {
  // This fails to compile if `LinkImpairment` gains a field that is not considered here.
  others satisfies Record<string, never>;
  const traits = middlebox && getMiddleboxTraits(middlebox);
  const isTakenOver = traits?.endsOpen && traits.endsNew;
  return (cut !== undefined && cut !== 'hold') || reset || isTakenOver ? 1 : loss;
}

/**
 * Returns the shortest time for which an effect can be applied. Resetting a persistent connection takes one
 * heartbeat interval, plus 2% for late timers, because only the next heartbeat triggers the reset. Other
 * effects have no minimum, and return 0.
 */
export function getMinEffectDuration(
  effect: FaultEffect,
  { interval, transport }: Scenario['heartbeat'],
): Ms {
  return transport === 'stream' && targetsLinks(effect) && effect.impairment.reset ? 1.02 * interval : 0;
}

/**
 * Returns the longest delay that an impairment adds to a heartbeat: its fixed delay plus its jitter. Delays
 * drawn from a distribution (`draws`) are ignored. Returns Infinity for a partition that holds heartbeats
 * back.
 */
export function getMaxAddedDelay({ cut, delay = 0, jitter = 0 }: LinkImpairment): Ms {
  return cut === 'hold' ? Number.POSITIVE_INFINITY : delay + jitter;
}

/** Describes the state of the links, node or host during an effect, as in `paused` or `losing 10%`. */
export function describeEffectState(effect: FaultEffect): string {
  if (effect.kind === 'page') return effect.condition;
  return (targetsLinks(effect) && describeImpairment(effect.impairment)) || EFFECT_KINDS[effect.kind].state;
}

function describeImpairment({ cut, loss, delay, rate }: LinkImpairment): string | undefined {
  if (cut !== undefined || loss === 1) return 'partitioned';
  if (loss !== undefined) return `losing ${formatPercent(loss)}`;
  return delay !== undefined || rate !== undefined ? 'slow' : undefined;
}

/** Whether an effect empties the directory of a node. */
export function losesState(effect: FaultEffect): boolean {
  return effect.kind === 'down' && effect.losesState === true;
}

/** Whether an impairment loses some packets at random, but not all. */
export function hasPartialLoss(impairment: LinkImpairment): boolean {
  const loss = getLossProbability(impairment);
  return loss > 0 && loss < 1;
}

/** Whether TCP retransmits the heartbeats whose packets an impairment loses. */
export function causesRetransmissions({ cut, loss = 0 }: LinkImpairment, transport: Transport): boolean {
  return cut === 'retransmit' || (transport === 'stream' && loss > 0);
}
