/**
 * Creates the parts that one-way heartbeats and round trips share: event queues, links and random numbers. Each
 * random stream is derived from a name, so that adding a node or link changes no other stream.
 */
import { targetsHost, targetsLinks } from '../../../base/effects.ts';
import { type Link, linkName, type Ms, type NodeId } from '../../../base/model/cluster.ts';
import type { FaultEvent, RandomImpairment } from '../../../base/model/fault.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import { findSteadyInterval } from '../../../base/pattern-interval.ts';
import { type Distribution, parseDistribution } from '../../../base/stats/distributions.ts';
import { Rng } from '../../../base/stats/random.ts';
import { getStreamName } from '../../../base/stream-name.ts';
import { buildNodeClock } from '../../../trace/clocks.ts';
import type { FaultStartOrEnd, RecordedTrial, TrialEnd } from '../../../trace/trace.ts';
import { deriveIntervalJitter } from '../push.ts';
import { collectProcessingDelays, groupTimingFaultsByNode, type SimulatedCluster } from './cluster.ts';
import { EventQueue, type VirtualTimeScheduler } from './event-queue.ts';
import type { SlotRandomness } from './heartbeat-sender.ts';
import { SimulatedHost } from './host.ts';
import { IndependentSenderQueue } from './independent.ts';
import type { LinkCallbacks, SimulatedLink } from './link.ts';
import type { NodeTimingFaults } from './node.ts';
import { OneShotLink } from './oneshot.ts';
import type { TimerRandomness } from './push-node.ts';
import {
  collectRandomImpairments,
  drawUnitExponential,
  PerSlotRandom,
  type RandomImpairmentSet,
} from './randomness.ts';
import { StreamLink } from './stream.ts';

/** The nodes and links of a trial, ready to run. */
export interface AssembledCluster {
  readonly parts: ClusterParts;
  readonly cluster: SimulatedCluster;
  start(): void;
  finish(end: TrialEnd, changes: readonly FaultStartOrEnd[]): RecordedTrial;
}

export class ClusterParts {
  readonly queue: EventQueue;
  readonly senderQueues: ReadonlyMap<NodeId, VirtualTimeScheduler>;
  readonly host: SimulatedHost;
  /** The times at which persistent connections were opened, by link. */
  readonly opened: Record<string, Ms[]> = {};
  readonly #plan: TrialPlan;
  readonly #random: Rng;
  readonly #delay: Distribution;
  readonly #lag: Distribution;
  readonly #isEverBusy: boolean;
  readonly #needed: ReturnType<typeof findRandomnessNeeds>;
  readonly #timings = new Map<NodeId, NodeTimingFaults>();
  readonly #drawsByLink = new Map<string, RandomImpairmentSet | undefined>();

  /** @param independent the senders that get an event queue of their own */
  constructor(plan: TrialPlan, independent: Set<NodeId>) {
    const { seed, scenario, trialIndex, repetition = trialIndex } = plan;
    this.#plan = plan;
    this.#random = new Rng(seed, getStreamName(scenario), 'simulated', repetition);
    this.queue = createMainQueue(plan, independent);
    this.senderQueues = new Map([...independent].map((id) => [id, new IndependentSenderQueue(this.queue)]));
    this.host = new SimulatedHost(plan, this.queue, this.#random);
    this.#delay = parseDistribution(scenario.simulated.delay);
    this.#lag = parseDistribution(scenario.simulated.lag);
    this.#isEverBusy = plan.faultEvents.some(({ effect }) => targetsHost(effect));
    this.#needed = findRandomnessNeeds(plan);
    const timingFaults = groupTimingFaultsByNode(plan);
    for (const { id } of plan.nodes) {
      const faults = timingFaults.get(id) ?? [];
      this.#timings.set(id, { clock: buildNodeClock(faults, id), work: collectProcessingDelays(faults) });
    }
  }

  getQueue(id: NodeId): VirtualTimeScheduler {
    return this.senderQueues.get(id) ?? this.queue;
  }

  getTiming(id: NodeId): NodeTimingFaults {
    return this.#timings.get(id)!;
  }

  /** @param owner the name of the schedule that the timer follows on `node` */
  createTimerRandomness(node: NodeId, owner: string): TimerRandomness {
    const random = this.#random.fork('node', owner);
    const lag = this.#lag;
    return {
      intervals: deriveIntervalJitter(this.#plan, owner),
      late: lag.mean === 0 ? undefined : new PerSlotRandom(random.fork('lag'), lag.sample, lag.fill),
      wait: this.#createWaits(random),
      work: this.getTiming(node).work?.numbersFrom(random.fork('work')),
    };
  }

  createCarrier(link: Link, queue: VirtualTimeScheduler, callbacks: LinkCallbacks): SimulatedLink {
    const { transport, bytes } = this.#plan.scenario.heartbeat;
    const name = linkName(link);
    const draws = collectRandomImpairments(this.#needed.draws.get(name) ?? []);
    this.#drawsByLink.set(name, draws);
    const interval = findSteadyInterval(this.#plan);
    if (transport === 'oneshot') return new OneShotLink(queue, callbacks, draws, interval);
    const lossRandom = this.#random.fork('link', name).fork('stream');
    return new StreamLink(queue, callbacks, () => bytes, lossRandom, draws, interval);
  }

  /** Returns the `opened` callback of a link. */
  trackConnections(link: Link): LinkCallbacks['opened'] {
    const times: Ms[] = [];
    if (this.#plan.scenario.heartbeat.transport === 'stream') this.opened[linkName(link)] = times;
    return (at) => times.push(at);
  }

  /**
   * Returns the random numbers of a link whose carrier exists.
   * @param stream `ping` for pings, which can share their link with replies
   */
  createSlotRandomness(link: Link, stream: 'link' | 'ping'): SlotRandomness {
    const name = linkName(link);
    const random = this.#random.fork(stream, name);
    const needed = this.#needed;
    return {
      travel: new PerSlotRandom(random.fork('delay'), this.#delay.sample, this.#delay.fill),
      jitter: needed.jitter.has(name) ? PerSlotRandom.uniform(random.fork('jitter')) : undefined,
      loss: needed.loss.has(name) ? PerSlotRandom.uniform(random.fork('loss')) : undefined,
      wait: this.#createWaits(random),
      draws: this.#drawsByLink.get(name)?.numbersFrom(random.fork('impairments')),
      work: this.getTiming(link.to).work?.numbersFrom(random.fork('work')),
    };
  }

  #createWaits(random: Rng): PerSlotRandom | undefined {
    return this.#isEverBusy ? new PerSlotRandom(random.fork('wait'), drawUnitExponential) : undefined;
  }
}

/**
 * Creates the main event queue. It is sized for all faults, and for the heartbeats of the senders that have
 * no queue of their own.
 */
function createMainQueue(
  { links, faultEvents, end, scenario }: TrialPlan,
  independent: Set<NodeId>,
): EventQueue {
  const dependent = links.filter(({ from }) => !independent.has(from)).length;
  // Each fault has two events (begin and end), and so does each heartbeat (send and arrival).
  const faults = 2 * faultEvents.length + 1;
  const heartbeats = (2 * dependent * end) / scenario.heartbeat.interval;
  return new EventQueue(end / (faults + heartbeats), faults + 2 * dependent);
}

/**
 * Finds the links that need random numbers for jitter, loss or random impairments at any time in the trial.
 */
function findRandomnessNeeds({ faultEvents }: TrialPlan) {
  const needed = {
    jitter: new Set<string>(),
    loss: new Set<string>(),
    draws: new Map<string, { faultEvent: FaultEvent; draw: RandomImpairment }[]>(),
  };
  for (const faultEvent of faultEvents) {
    const { effect } = faultEvent;
    if (!targetsLinks(effect)) continue;
    const { jitter = 0, loss = 0, draws = [] } = effect.impairment;
    for (const link of effect.links) {
      const name = linkName(link);
      if (jitter > 0) needed.jitter.add(name);
      if (loss > 0 && loss < 1) needed.loss.add(name);
      if (draws.length === 0) continue;
      const list = needed.draws.get(name) ?? [];
      needed.draws.set(name, list);
      list.push(...draws.map((draw) => ({ faultEvent, draw })));
    }
  }
  return needed;
}
