/**
 * Computes what network impairments should do to heartbeats, from the times at which the impairments really
 * took effect.
 */
import { getMaxAddedDelay, targetsHost } from '../../../base/effects.ts';
import type { LinkImpairment, Ms, Transport } from '../../../base/model.ts';
import { findLastStartedSpanIndex, sumBy } from '../../../base/stats/arrays.ts';
import { parseDistribution } from '../../../base/stats/distributions.ts';
import { maxCpuWait } from '../../../catalogue/faults/busy.ts';
import { combineImpairments } from '../../../catalogue/faults/define.ts';
import { mergeSpans, type TimeSpan } from '../../../trace/timeline.ts';
import type { ActualFaultTiming, RecordedTrial } from '../../../trace/trace.ts';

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

function buildStages(
  faultEvents: readonly { readonly faultRecord: ActualFaultTiming; readonly impairment: LinkImpairment }[],
): readonly ImpairmentPeriod[] {
  const begin = Map.groupBy(faultEvents, ({ faultRecord }) => faultRecord.began[1]);
  const end = Map.groupBy(faultEvents, ({ faultRecord }) => faultRecord.ended[0]);
  const instants = faultEvents.flatMap(({ faultRecord: { began, ended } }) => [...began, ...ended]);
  const active = new Set<(typeof faultEvents)[number]>();
  let impairment = UNIMPAIRED;
  const starts = [Number.NEGATIVE_INFINITY, ...new Set(instants.sort((a, b) => a - b))];
  return starts.map((from, i) => {
    const on = begin.get(from) ?? [];
    const off = end.get(from) ?? [];
    for (const faultEvent of on) if (faultEvent.faultRecord.ended[0] > from) active.add(faultEvent);
    for (const faultEvent of off) active.delete(faultEvent);
    if (on.length + off.length > 0)
      impairment =
        active.size === 0
          ? UNIMPAIRED
          : combineImpairments([...active].map((faultEvent) => faultEvent.impairment));
    return { from, until: starts[i + 1] ?? Number.POSITIVE_INFINITY, impairment };
  });
}

/** The predicted outcome for a heartbeat that network faults delay or hold back. */
interface PredictedRelease {
  /** The latest time at which the impairments release the heartbeat. Infinity if they never do. */
  readonly by: Ms;
  /** Whether connections were closed while the heartbeat was in transit, so that it may be lost. */
  readonly broken: boolean;
}

/**
 * Predicts when the impairments release a heartbeat, and whether it may be lost on the way.
 *
 * When a delay changes, delayed heartbeats are released at once: all of them with `oneshot`, but only the
 * first in a stream, where the others are delayed again. Refusing connections drops the heartbeats that are
 * not yet released, and in a stream all that are in transit.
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
  const exposed = IMPAIRMENT_CHANGE_MARGIN_MS + (transport === 'stream' ? travel : 0);
  let { impairment } = stages[stage]!;
  let by = sentAt + getMaxAddedDelay(impairment);
  for (let next = stage + 1; next < stages.length && stages[next]!.from < by + exposed; next++) {
    const { from, impairment: changed } = stages[next]!;
    if (changed.cut === 'refuse') return { by, broken: true };
    if (from < by && delaysDiffer(impairment, changed))
      by = transport === 'oneshot' ? from : Math.max(from, sentAt + getMaxAddedDelay(changed));
    impairment = changed;
  }
  return { by, broken: false };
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

/**
 * Returns whether two impairments have different delays after rounding. Toxiproxy takes delays in whole
 * milliseconds.
 */
function delaysDiffer(before: LinkImpairment, after: LinkImpairment): boolean {
  if (before === after) return false;
  const rounded = ({ cut, delay = 0, jitter = 0 }: LinkImpairment): string =>
    cut === 'hold' ? cut : `${Math.round(delay)} ${Math.round(jitter)}`;
  return rounded(before) !== rounded(after);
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

/** Returns the spans in which simulated nodes waited for the CPU because of a `busy` fault. */
export function findBusyHostSpans({ cluster, plan, faultRecords }: RecordedTrial): TimeSpan[] {
  if (cluster !== 'simulated') return [];
  const wait = maxCpuWait(plan.faultEvents);
  return faultRecords
    .filter(({ faultEvent }) => targetsHost(plan.faultEvents[faultEvent]!.effect))
    .map(({ began, ended }) => ({ from: began[0], until: ended[1] + wait }));
}
