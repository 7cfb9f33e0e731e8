/**
 * Computes what network impairments should do to heartbeats, from the times at which the impairments really
 * took effect.
 */

import { targetsHost, targetsLinks } from '../../../base/effects.ts';
import type { Link, Ms, Transport } from '../../../base/model/cluster.ts';
import { listCarryingLinks } from '../../../base/model/exchange.ts';
import type { LinkImpairment } from '../../../base/model/fault.ts';
import { findLastStartedSpanIndex, findMax, sumBy } from '../../../base/stats/arrays.ts';
import { parseDistribution } from '../../../base/stats/distributions.ts';
import { maxCpuWait } from '../../../catalogue/faults/busy.ts';
import { combineImpairments, dropsEverything } from '../../../catalogue/faults/combine.ts';
import { getTrialLookups } from '../../../trace/lookups.ts';
import { mergeSpans, type TimeSpan } from '../../../trace/timeline.ts';
import type { ActualFaultTiming, RecordedTrial } from '../../../trace/trace.ts';
import { listHostDelays } from '../busy-host/delays.ts';
import { listBlockedSpans } from '../trial/blocked-observer.ts';

/**
 * A heartbeat that is sent within this time of the start or end of a network fault may or may not be affected
 * by the fault, and is not checked. The value is a judgement call: a wider margin leaves fewer heartbeats to
 * check.
 */
export const IMPAIRMENT_CHANGE_MARGIN_MS: Ms = 20;

/** A period in which a link's impairment does not change, also called a stage. */
interface ImpairmentPeriod {
  readonly from: Ms;
  readonly until: Ms;
  readonly impairment: LinkImpairment;
  /** The time by which the fixed delays of all earlier periods are over. Until then, they can block a stream. */
  readonly clearsAt: Ms;
}

const UNIMPAIRED: LinkImpairment = {};

/** The impairments of one link over the course of a trial. */
export class ImpairmentHistory {
  readonly stages: readonly ImpairmentPeriod[];
  /**
   * The spans around the start and end of each network fault, in which it is uncertain whether the fault
   * applies. They are sorted and disjoint.
   */
  readonly #uncertainSpans: readonly TimeSpan[];

  constructor(
    faultEvents: readonly { readonly faultRecord: ActualFaultTiming; readonly impairment: LinkImpairment }[],
  ) {
    const changes = faultEvents.flatMap(({ faultRecord: { began, ended } }) => [began, ended]);
    this.#uncertainSpans = mergeSpans(
      changes.map(([before, after]) => ({
        from: before - IMPAIRMENT_CHANGE_MARGIN_MS,
        until: after + IMPAIRMENT_CHANGE_MARGIN_MS,
      })),
    );
    this.stages = buildStages(faultEvents);
  }

  /**
   * Finds the period of constant impairment that contains a time. Returns its index in `stages`, and the span
   * in which that impairment certainly applies. Returns undefined if the time is too close to the start or
   * end of a fault.
   */
  at(time: Ms): (TimeSpan & { readonly stage: number }) | undefined {
    const index = findLastStartedSpanIndex(this.#uncertainSpans, time);
    const zone = this.#uncertainSpans[index];
    const next = this.#uncertainSpans[index + 1];
    if (zone && zone.from < time && time < zone.until) return undefined;
    const stage = findLastStartedSpanIndex(this.stages, time);
    const { from, until } = this.stages[stage]!;
    return {
      stage,
      from: Math.max(from, zone && zone.until <= time ? zone.until : from),
      until: Math.min(until, next?.from ?? until),
    };
  }
}

/** Returns the impairments that a link had in a trial. */
export function buildImpairmentHistory(trial: RecordedTrial, link: Link): ImpairmentHistory {
  const { faultEvents } = trial.plan;
  return new ImpairmentHistory(
    getTrialLookups(trial)
      .impairment(link)
      .flatMap((faultRecord) => {
        const { effect } = faultEvents[faultRecord.faultEvent]!;
        return targetsLinks(effect) ? [{ faultRecord, impairment: effect.impairment }] : [];
      }),
  );
}

function buildStages(
  faultEvents: readonly { readonly faultRecord: ActualFaultTiming; readonly impairment: LinkImpairment }[],
): readonly ImpairmentPeriod[] {
  const begin = Map.groupBy(faultEvents, ({ faultRecord }) => faultRecord.began[1]);
  const end = Map.groupBy(faultEvents, ({ faultRecord }) => faultRecord.ended[0]);
  const instants = faultEvents.flatMap(({ faultRecord: { began, ended } }) => [...began, ...ended]);
  const active = new Set<(typeof faultEvents)[number]>();
  let impairment = UNIMPAIRED;
  let clearsAt = Number.NEGATIVE_INFINITY;
  const starts = [Number.NEGATIVE_INFINITY, ...new Set(instants.sort((a, b) => a - b))];
  return starts.map((from, i) => {
    clearsAt = Math.max(clearsAt, from + getLongestFixedDelay(impairment));
    const on = begin.get(from) ?? [];
    const off = end.get(from) ?? [];
    for (const faultEvent of on) if (faultEvent.faultRecord.ended[0] > from) active.add(faultEvent);
    for (const faultEvent of off) active.delete(faultEvent);
    if (on.length + off.length > 0)
      impairment =
        active.size === 0
          ? UNIMPAIRED
          : combineImpairments([...active].map((faultEvent) => faultEvent.impairment));
    return { from, until: starts[i + 1] ?? Number.POSITIVE_INFINITY, impairment, clearsAt };
  });
}

/** The predicted outcome for a heartbeat that network faults delay or hold back. */
interface PredictedRelease {
  /** The latest time at which the impairments release the heartbeat. Infinity if they never do. */
  readonly by: Ms;
  /** Whether a later fault may have lost the heartbeat, or queued it for an unknown time. */
  readonly isUncertain: boolean;
}

/**
 * A fault within this time of the end of a `hold` may act on what the `hold` releases, because a live run
 * applies neither at an exact instant. A judgement call: a wider margin leaves fewer heartbeats to check.
 */
const RELEASE_MARGIN_MS: Ms = 500;

/**
 * Predicts when the impairments release a heartbeat, and whether it may be lost on the way. Refusing
 * connections can lose any heartbeat in transit.
 * @param stage The index of the stage in which the heartbeat was sent.
 * @param travel The longest time that the heartbeat takes to arrive after its release.
 */
export function predictHeartbeatRelease(
  stages: readonly ImpairmentPeriod[],
  stage: number,
  sentAt: Ms,
  transport: Transport,
  travel: Ms,
): PredictedRelease {
  const { impairment, clearsAt } = stages[stage]!;
  const openedAt = findHoldReleaseTime(stages, stage);
  if (openedAt === Number.POSITIVE_INFINITY) return { by: openedAt, isUncertain: false };
  const met = openedAt === undefined ? [impairment] : listImpairmentsAround(stages, openedAt);
  const own = (openedAt ?? sentAt) + findMax(met.map(getLongestFixedDelay));
  const by = transport === 'stream' ? Math.max(own, clearsAt) : own;
  if (openedAt !== undefined && met.some((other) => dropsEverything(other) || other.rate || other.draws))
    return { by, isUncertain: true };
  const exposed = IMPAIRMENT_CHANGE_MARGIN_MS + travel;
  for (let next = stage + 1; next < stages.length && stages[next]!.from < by + exposed; next++)
    if (stages[next]!.impairment.cut === 'refuse') return { by, isUncertain: true };
  return { by, isUncertain: false };
}

function listImpairmentsAround(stages: readonly ImpairmentPeriod[], time: Ms): LinkImpairment[] {
  const first = findLastStartedSpanIndex(stages, time - RELEASE_MARGIN_MS);
  const last = findLastStartedSpanIndex(stages, time + RELEASE_MARGIN_MS);
  return stages.slice(first, last + 1).map(({ impairment }) => impairment);
}

function getLongestFixedDelay({ delay = 0, jitter = 0 }: LinkImpairment): Ms {
  return delay + jitter;
}

/**
 * Returns when a partition releases the heartbeats that it holds back during the given period. Returns
 * undefined if heartbeats are not held back in that period.
 */
export function findHoldReleaseTime(stages: readonly ImpairmentPeriod[], stage: number): Ms | undefined {
  if (stages[stage]!.impairment.cut !== 'hold') return undefined;
  let last = stage;
  while (stages[last]!.impairment.cut === 'hold' && last + 1 < stages.length) last++;
  return stages[last]!.impairment.cut === 'hold' ? Number.POSITIVE_INFINITY : stages[last]!.from;
}

/** The delay that an impairment should add to a heartbeat. */
export interface ExpectedImpairmentDelay {
  readonly impairment: LinkImpairment;
  /** The median added delay. Undefined if it is not known. */
  readonly delay: Ms | undefined;
  /** A bound that randomly drawn delays almost never exceed. */
  readonly maxRandomDelay: Ms;
}

/**
 * Returns a function that gives the expected delay in each period of constant impairment. Results are cached,
 * so the work is done once per period and not per heartbeat.
 */
export function createExpectedDelayLookup(
  stages: readonly ImpairmentPeriod[],
): (stage: number) => ExpectedImpairmentDelay {
  const cache: ExpectedImpairmentDelay[] = [];
  return (stage) => (cache[stage] ??= computeExpectedDelay(stages[stage]!.impairment));
}

function computeExpectedDelay(impairment: LinkImpairment): ExpectedImpairmentDelay {
  const { delay = 0, jitter = 0, draws = [] } = impairment;
  const random = draws.filter(({ adds }) => adds === 'delay');
  if (random.length === 0) return { impairment, delay, maxRandomDelay: 0 };
  const distributions = random.map(({ law }) => parseDistribution(law));
  const isKnown = random.length === 1 && random[0]!.share === 1 && jitter === 0;
  return {
    impairment,
    delay: isKnown ? delay + distributions[0]!.ofNormal(0) : undefined,
    maxRandomDelay: sumBy(distributions, (distribution) => distribution.ofNormal(RARE_DEVIATIONS)),
  };
}

/** Returns whether an impairment leaves heartbeats unaffected. */
export function isNoOpImpairment({ delay, loss, cut, rate, reset, draws }: LinkImpairment): boolean {
  return !delay && !loss && !cut && !rate && !reset && !draws;
}

/** The delay of a link without faults. */
export interface BaseLinkDelay {
  /** The median delay. */
  readonly middle: Ms;
  /** The range from nearly the shortest to nearly the longest delay. */
  readonly spread: Ms;
  /** A bound that the delay almost never exceeds. */
  readonly most: Ms;
}

/** About 1 in 30,000 delays lies more than this many standard deviations above the median. */
const RARE_DEVIATIONS = 4;
/**
 * The number of standard deviations above the median that only about 1 in a billion delays exceeds. The
 * `stream` transport needs this wide bound, because a late heartbeat blocks all later ones.
 */
const VERY_RARE_DEVIATIONS = 6;

/**
 * Returns the delay of a simulated link without faults. Returns undefined for a live trial, where the delay
 * is not known in advance.
 */
export function getSimulatedBaseDelay({ cluster, plan }: RecordedTrial): BaseLinkDelay | undefined {
  if (cluster !== 'simulated') return undefined;
  const { simulated, heartbeat } = plan.scenario;
  const distribution = parseDistribution(simulated.delay);
  const deviations = heartbeat.transport === 'stream' ? VERY_RARE_DEVIATIONS : RARE_DEVIATIONS;
  const most = distribution.ofNormal(deviations);
  const spread = most - distribution.ofNormal(-deviations);
  return { middle: distribution.ofNormal(0), spread, most: most + maxCpuWait(plan.faultEvents) };
}

/**
 * Returns the spans in which the host adds to the delay of heartbeats. In a simulation, these are the `busy`
 * faults. In a live trial, they are the measured delays of Toxiproxy and the observers.
 */
export function findBusyHostSpans(trial: RecordedTrial): TimeSpan[] {
  const { cluster, plan, faultRecords } = trial;
  if (cluster !== 'simulated') {
    const observers = new Set(listCarryingLinks(plan.scenario.heartbeat, plan.links).map(({ to }) => to));
    const delays = listHostDelays(trial).filter(({ part }) => part !== 'fault');
    // A message arrives when its observer reads it, so an observer that blocks would seem to have a slow link.
    return mergeSpans([
      ...delays.filter((delay) => delay.part !== 'node' || observers.has(delay.node)),
      ...trial.nodes.flatMap(listBlockedSpans),
    ]);
  }
  const wait = maxCpuWait(plan.faultEvents);
  const spans = faultRecords
    .filter(({ faultEvent }) => targetsHost(plan.faultEvents[faultEvent]!.effect))
    .map(({ began, ended }) => ({ from: began[0], until: ended[1] + wait }));
  return mergeSpans(spans);
}
