/** What faults should have done to each heartbeat, and what really happened to it. */
import { lossOf, slowsNode, strikesLinks } from '../../../base/effects.ts';
import type { Impairment, Link, Ms, NodeId } from '../../../base/model.ts';
import { lastStartedIndex } from '../../../base/stats/arrays.ts';
import { lookups } from '../../../trace/lookups.ts';
import { messagesOn, type SentHeartbeats, sentOn } from '../../../trace/sent.ts';
import { type Span, touches, union } from '../../../trace/timeline.ts';
import type { Life, RecordedTrial } from '../../../trace/trace.ts';
import {
  type ExpectedDelivery,
  expectationsFor,
  GUARD,
  ImpairmentHistory,
  isQuiet,
  type LinkDelay,
  passage,
  releaseAfter,
} from './expected.ts';

/** A time in which a link treated all heartbeats alike. */
interface Treatment extends Span {
  readonly impairment: Impairment;
  /** Probability of losing a heartbeat. */
  readonly loss: number;
  /** The impairment does nothing. */
  readonly isQuiet: boolean;
  /** The median delay that faults should add; undefined if it is not known. */
  readonly expectedDelay: Ms | undefined;
  /** When the partition that holds heartbeats back ended. */
  readonly released: Ms | undefined;
  /** When the impairment changed next. */
  readonly changesAt: Ms;
}

export interface HeartbeatFate {
  /** Among all heartbeats sent on the link. */
  readonly index: number;
  readonly phase: number;
  readonly sentAt: Ms;
  readonly treatment: Treatment;
  readonly arrival: Ms | undefined;
  /** It arrived, both nodes were running meanwhile, and no other heartbeat blocked it. */
  readonly steady: boolean;
  /** Nothing but the impairment affected it, so its delay shows what the network did. */
  readonly undisturbed: boolean;
  /** In simulated trials: a node was waiting for the processor meanwhile. */
  readonly waited: boolean;
}

/** Consecutive heartbeats of which only their number matters: nothing delays them, and nothing changes for a while. */
interface HeartbeatRun {
  readonly treatment: Treatment;
  readonly sent: number;
  readonly lost: number;
}

/** What happened on a link during a phase. */
export interface LinkFates {
  readonly runs: HeartbeatRun[];
  readonly fates: HeartbeatFate[];
}

/**
 * Leaves out heartbeats if it is uncertain which impairment they met.
 * @param busy as `busySpans` says, once for all links of the trial
 */
export function heartbeatFates(
  trial: RecordedTrial,
  link: Link,
  own: LinkDelay | undefined,
  busy: readonly Span[],
): { readonly warmup: LinkFates; readonly phases: LinkFates[] } {
  const history = new LinkHistory(trial, link, own, busy);
  const warmup: LinkFates = { runs: [], fates: [] };
  const phases = trial.plan.phases.map((): LinkFates => ({ runs: [], fates: [] }));
  for (let index = 0; index < history.count; ) {
    const run = history.runFrom(index);
    if (run) {
      (phases[run.phase] ?? warmup).runs.push(run);
      index += run.sent;
    } else {
      const fate = history.fateOf(index++);
      if (fate) (phases[fate.phase] ?? warmup).fates.push(fate);
    }
  }
  return { warmup, phases };
}

/** A heartbeat sent this shortly before a crash may never have left the process. */
const UNSENT: Ms = 200;
/** Without an impairment, heartbeats arrive within this time. */
const SETTLE: Ms = 500;

/** Everything that can affect heartbeats on a link. */
class LinkHistory {
  readonly #trial: RecordedTrial;
  readonly #sent: SentHeartbeats;
  readonly #impairments: ImpairmentHistory;
  readonly #expectationsFor: (stage: number) => ExpectedDelivery;
  /** In a stream with random delays, a very late heartbeat blocks all later ones. */
  readonly #blocks: boolean;
  /** Heartbeats queue for limited bandwidth, and may meet another impairment when they leave the queue. */
  readonly #queues: boolean;
  readonly #lives: readonly Life[];
  readonly #observed: readonly Life[];
  /** When the observer was paused or stalled, in order. */
  readonly #observerStalls: readonly Span[];
  /** When either node was paused or stalled. */
  readonly #stalls: readonly Span[];
  /** When simulated nodes waited for the processor. */
  readonly #busy: readonly Span[];
  /** Later heartbeats do not count: the trial is over, or the observer is slow. */
  readonly #end: Ms;
  /** The longest delay of the link itself. */
  readonly #ownDelay: Ms;
  readonly #isDelayKnown: boolean;
  // of the previous heartbeat, and so nearly always of the next
  #life: Life | undefined;
  #phase = 0;
  #treatment: (Treatment & { readonly stage: number; readonly heardBefore: Ms }) | undefined;

  /** @param own the delay of the link itself, if it is known */
  constructor(trial: RecordedTrial, link: Link, own: LinkDelay | undefined, busy: readonly Span[]) {
    const { plan, end } = trial;
    const { node } = lookups(trial);
    const { transport, interval, bytes } = plan.scenario.heartbeat;
    const sender = node(link.from);
    const observer = node(link.to);
    this.#trial = trial;
    this.#sent = plan.pattern ? messagesOn(trial, link) : sentOn(trial, link);
    this.#impairments = impairmentsOn(trial, link);
    const { stages } = this.#impairments;
    this.#expectationsFor = expectationsFor(stages);
    this.#blocks = transport === 'stream' && stages.some(({ impairment }) => impairment.draws);
    // messages of a pattern may be larger, and come in any number
    this.#queues = stages.some(
      ({ impairment: { rate } }) =>
        rate !== undefined && (plan.pattern !== undefined || bytes / interval > rate),
    );
    this.#lives = sender.lives;
    this.#observed = observer.lives;
    this.#observerStalls = union(observer.stalls);
    this.#stalls = [...sender.stalls, ...this.#observerStalls];
    this.#busy = busy;
    this.#end = Math.min(end.end, firstSlow(trial, link.to));
    this.#ownDelay = own?.most ?? 0;
    this.#isDelayKnown = own !== undefined;
  }

  get count(): number {
    return this.#sent.at.length;
  }

  /** The heartbeats from this one on that need no closer look; undefined if this one does. */
  runFrom(index: number): (HeartbeatRun & { readonly phase: number }) | undefined {
    const { at, arrival, incarnation } = this.#sent;
    const treatment = this.#treatmentAt(at[index]!);
    if (!treatment || !this.#isPlain(treatment)) return undefined;
    const phase = this.#phaseAt(at[index]!);
    const life = this.#lifeOf(index);
    const end = Math.min(
      treatment.until,
      treatment.heardBefore,
      this.#trial.plan.phases[phase < 0 ? 0 : phase]![phase < 0 ? 'from' : 'until'],
      life?.crashed ? life.until - UNSENT : Number.POSITIVE_INFINITY,
    );
    let next = index;
    let lost = 0;
    while (next < at.length && at[next]! < end && incarnation[next] === incarnation[index]) {
      if (Number.isNaN(arrival[next]!)) lost++;
      next++;
    }
    return next === index ? undefined : { treatment, phase, sent: next - index, lost };
  }

  /** Whether only the loss of heartbeats tells what the impairment did. Without a known delay, all delays matter. */
  #isPlain({ expectedDelay, impairment: { cut, rate, draws } }: Treatment): boolean {
    return this.#isDelayKnown && expectedDelay === 0 && cut !== 'hold' && rate === undefined && !draws;
  }

  #lifeOf(index: number): Life | undefined {
    const incarnation = this.#sent.incarnation[index]!;
    if (this.#life?.incarnation !== incarnation)
      this.#life = this.#lives.find((one) => one.incarnation === incarnation);
    return this.#life;
  }

  /** undefined if it is uncertain which impairment it met. */
  fateOf(index: number): HeartbeatFate | undefined {
    const sentAt = this.#sent.at[index]!;
    const treatment = this.#treatmentAt(sentAt);
    if (!treatment) return undefined;
    const life = this.#lifeOf(index);
    const untilCrash = life?.crashed ? life.until - sentAt : Number.POSITIVE_INFINITY;
    if (untilCrash < GUARD) return undefined;
    if (sentAt >= treatment.heardBefore && !this.#wouldBeHeard(sentAt, treatment.stage)) return undefined;
    const recorded = this.#sent.arrival[index]!;
    const arrival = Number.isNaN(recorded) ? undefined : recorded;
    if (arrival === undefined && untilCrash < UNSENT && treatment.isQuiet) return undefined;
    if (this.#mayBeQueued(treatment, sentAt, arrival)) return undefined;
    const steady =
      arrival !== undefined &&
      !this.#blocks &&
      (this.#stalls.length === 0 || !touches(this.#stalls, sentAt, arrival));
    return {
      index,
      phase: this.#phaseAt(sentAt),
      sentAt,
      treatment,
      arrival,
      steady,
      undisturbed: steady && this.#metOnly(treatment, sentAt, arrival),
      waited: arrival !== undefined && this.#busy.length > 0 && touches(this.#busy, sentAt, arrival),
    };
  }

  #treatmentAt(time: Ms) {
    const last = this.#treatment;
    if (last && last.from <= time && time < last.until) return last;
    const found = this.#impairments.at(time);
    if (!found) return undefined;
    const { stages } = this.#impairments;
    const { impairment, delay } = this.#expectationsFor(found.stage);
    this.#treatment = {
      ...found,
      impairment,
      loss: lossOf(impairment),
      isQuiet: isQuiet(impairment),
      expectedDelay: delay,
      released: releaseAfter(stages, found.stage),
      changesAt: stages[found.stage]!.until,
      heardBefore: this.#heardBefore(found),
    };
    return this.#treatment;
  }

  /** Spares most heartbeats the closer look of `#wouldBeHeard`: those sent long before anything changes. */
  #heardBefore({ stage, from }: Span & { readonly stage: number }): Ms {
    const [observer, ...others] = this.#observed;
    if (others.length > 0 || this.#observerStalls.length > 0 || !observer || observer.from > from)
      return Number.NEGATIVE_INFINITY;
    const { until, impairment } = this.#impairments.stages[stage]!;
    if (impairment.cut === 'hold') return Number.NEGATIVE_INFINITY;
    const { delay = 0, jitter = 0 } = impairment;
    const travel = this.#ownDelay + this.#expectationsFor(stage).maxRandomDelay;
    const ends = Math.min(until, this.#end, observer.crashed ? observer.until : Number.POSITIVE_INFINITY);
    return ends - (delay + jitter + travel + SETTLE + GUARD);
  }

  /** −1 if the time is in no phase. */
  #phaseAt(time: Ms): number {
    const { phases } = this.#trial.plan;
    const isIn = (phase: { from: Ms; until: Ms } | undefined) =>
      phase !== undefined && phase.from <= time && time < phase.until;
    if (!isIn(phases[this.#phase])) this.#phase = phases.findIndex(isIn);
    return this.#phase;
  }

  /** Whether the observer would have heard it if no fault had lost it. */
  #wouldBeHeard(sentAt: Ms, stage: number): boolean {
    const { transport } = this.#trial.plan.scenario.heartbeat;
    const travel = this.#ownDelay + this.#expectationsFor(stage).maxRandomDelay;
    const { by, broken } = passage(this.#impairments.stages, stage, sentAt, transport, travel);
    const heard = heardBy(by + travel + SETTLE, sentAt, this.#observerStalls);
    if (broken || heard > this.#end) return false;
    return this.#observed.some(({ from, until, crashed }) => from <= sentAt && (heard <= until || !crashed));
  }

  /** A heartbeat in a queue is neither lost nor delivered, and may meet another impairment than when it was sent. */
  #mayBeQueued({ impairment: { rate }, loss, changesAt }: Treatment, sentAt: Ms, arrival: Ms | undefined) {
    if (arrival === undefined) return rate !== undefined || (this.#blocks && loss < 1);
    if (rate === undefined || loss === 0) return false;
    const { bytes } = this.#trial.plan.scenario.heartbeat;
    return this.#queues || changesAt < sentAt + (2 * bytes) / rate + GUARD;
  }

  /** Whether it met no other impairment. Random and simulated delays are fixed when it is sent, so later changes do not matter. */
  #metOnly({ impairment, changesAt }: Treatment, sentAt: Ms, arrival: Ms): boolean {
    const { delay = 0, jitter = 0, draws, cut, rate } = impairment;
    if (rate !== undefined || cut === 'hold') return false;
    const isFixed = draws || this.#trial.cluster === 'simulated';
    return (isFixed ? sentAt + delay + jitter : arrival) < changesAt;
  }
}

/**
 * An observer that is paused or stalled hears heartbeats when it continues.
 * @param stalls in order, and disjoint
 */
function heardBy(arrivedBy: Ms, sentAt: Ms, stalls: readonly Span[]): Ms {
  let by = arrivedBy;
  for (let next = Math.max(0, lastStartedIndex(stalls, sentAt)); next < stalls.length; next++) {
    const { from, until } = stalls[next]!;
    if (from > by) break;
    if (until >= sentAt) by = Math.max(by, until + SETTLE);
  }
  return by;
}

/** When a node first became slow; Infinity if never. It is unknown when a slow node catches up. */
function firstSlow(trial: RecordedTrial, node: NodeId): Ms {
  const { faultEvents } = trial.plan;
  const slow = lookups(trial)
    .onNode(node)
    .filter(({ faultEvent }) => slowsNode(faultEvents[faultEvent]!.effect));
  return Math.min(...slow.map(({ began }) => began[0]));
}

function impairmentsOn(trial: RecordedTrial, link: Link): ImpairmentHistory {
  const { faultEvents } = trial.plan;
  return new ImpairmentHistory(
    lookups(trial)
      .impairment(link)
      .flatMap((faultRecord) => {
        const { effect } = faultEvents[faultRecord.faultEvent]!;
        return strikesLinks(effect) ? [{ faultRecord, impairment: effect.impairment }] : [];
      }),
  );
}
