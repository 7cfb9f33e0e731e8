/** What impairments should do to heartbeats, by when they really took effect. */
import { longestDelayOf, strikesHost } from '../../../base/effects.ts';
import type { Impairment, Ms, Transport } from '../../../base/model.ts';
import { lastStartedIndex, sumBy } from '../../../base/stats/arrays.ts';
import { parseDistribution } from '../../../base/stats/distributions.ts';
import { longestWait } from '../../../catalogue/faults/busy.ts';
import { addImpairments } from '../../../catalogue/faults/define.ts';
import { type Span, union } from '../../../trace/timeline.ts';
import type { FaultRecord, RecordedTrial } from '../../../trace/trace.ts';

/** This close to a change, a heartbeat may meet either impairment. */
export const GUARD: Ms = 20;

/** A time without a change. */
interface ImpairmentPeriod {
  readonly from: Ms;
  readonly until: Ms;
  readonly impairment: Impairment;
}

const UNIMPAIRED: Impairment = {};

export class ImpairmentHistory {
  readonly stages: readonly ImpairmentPeriod[];
  /** The times around changes, sorted and disjoint. */
  readonly #unsure: readonly Span[];

  constructor(
    faultEvents: readonly { readonly faultRecord: FaultRecord; readonly impairment: Impairment }[],
  ) {
    const changes = faultEvents.flatMap(({ faultRecord: { began, ended } }) => [began, ended]);
    this.#unsure = union(changes.map(([before, after]) => ({ from: before - GUARD, until: after + GUARD })));
    this.stages = stagesOf(faultEvents);
  }

  /**
   * The index of the stage at a time, and the time around it in which the answer is the same; undefined if a heartbeat sent then may
   * meet another stage.
   */
  at(time: Ms): (Span & { readonly stage: number }) | undefined {
    const place = lastStartedIndex(this.#unsure, time);
    const zone = this.#unsure[place];
    const next = this.#unsure[place + 1];
    if (zone && zone.from < time && time < zone.until) return undefined;
    const stage = lastStartedIndex(this.stages, time);
    const { from, until } = this.stages[stage]!;
    return {
      stage,
      from: Math.max(from, zone && zone.until <= time ? zone.until : from),
      until: Math.min(until, next?.from ?? until),
    };
  }
}

function stagesOf(
  faultEvents: readonly { readonly faultRecord: FaultRecord; readonly impairment: Impairment }[],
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
          : addImpairments([...active].map((faultEvent) => faultEvent.impairment));
    return { from, until: starts[i + 1] ?? Number.POSITIVE_INFINITY, impairment };
  });
}

/** How a heartbeat passes impairments that do not lose it at once. */
interface Passage {
  /** The latest time at which impairments release it; Infinity if never. */
  readonly by: Ms;
  /** Connections were closed while it was in transit, so it may be lost. */
  readonly broken: boolean;
}

/**
 * When a delay changes, delayed heartbeats are released at once: all of them for oneshot, only the first one in a stream, where
 * the others are delayed again. A refusal loses heartbeats that are not released yet, and in a stream all that are in transit.
 * @param stage in which it was sent
 * @param travel the longest time that it takes after its release
 */
export function passage(
  stages: readonly ImpairmentPeriod[],
  stage: number,
  sentAt: Ms,
  transport: Transport,
  travel: Ms,
): Passage {
  const exposed = GUARD + (transport === 'stream' ? travel : 0);
  let { impairment } = stages[stage]!;
  let by = sentAt + longestDelayOf(impairment);
  for (let next = stage + 1; next < stages.length && stages[next]!.from < by + exposed; next++) {
    const { from, impairment: changed } = stages[next]!;
    if (changed.cut === 'refuse') return { by, broken: true };
    if (from < by && delaysDiffer(impairment, changed))
      by = transport === 'oneshot' ? from : Math.max(from, sentAt + longestDelayOf(changed));
    impairment = changed;
  }
  return { by, broken: false };
}

/** When a heartbeat that is held back in a stage is released; undefined if it is not held back. */
export function releaseAfter(stages: readonly ImpairmentPeriod[], stage: number): Ms | undefined {
  if (stages[stage]!.impairment.cut !== 'hold') return undefined;
  let last = stage;
  while (stages[last]!.impairment.cut === 'hold' && last + 1 < stages.length) last++;
  return stages[last]!.impairment.cut === 'hold' ? Number.POSITIVE_INFINITY : stages[last]!.from;
}

/** Toxiproxy takes delays in whole milliseconds. */
function delaysDiffer(one: Impairment, other: Impairment): boolean {
  if (one === other) return false;
  const rounded = ({ cut, delay = 0, jitter = 0 }: Impairment): string =>
    cut === 'hold' ? cut : `${Math.round(delay)} ${Math.round(jitter)}`;
  return rounded(one) !== rounded(other);
}

export interface ExpectedDelivery {
  readonly impairment: Impairment;
  /** The median delay; undefined if it is not known. */
  readonly delay: Ms | undefined;
  /** Random delays are almost never longer. */
  readonly maxRandomDelay: Ms;
}

/** Computed once per stage, not for each heartbeat. */
export function expectationsFor(stages: readonly ImpairmentPeriod[]): (stage: number) => ExpectedDelivery {
  const known: ExpectedDelivery[] = [];
  return (stage) => (known[stage] ??= expectedFrom(stages[stage]!.impairment));
}

function expectedFrom(impairment: Impairment): ExpectedDelivery {
  const { delay = 0, jitter = 0, draws = [] } = impairment;
  const random = draws.filter(({ adds }) => adds === 'delay');
  if (random.length === 0) return { impairment, delay, maxRandomDelay: 0 };
  const distributions = random.map(({ law }) => parseDistribution(law));
  const isKnown = random.length === 1 && random[0]!.share === 1 && jitter === 0;
  return {
    impairment,
    delay: isKnown ? delay + distributions[0]!.ofNormal(0) : undefined,
    maxRandomDelay: sumBy(distributions, (one) => one.ofNormal(RARE)),
  };
}

export function isQuiet({ delay, loss, cut, rate, reset, draws }: Impairment): boolean {
  return !delay && !loss && !cut && !rate && !reset && !draws;
}

/** The delay of a link without faults. */
export interface LinkDelay {
  /** Median. */
  readonly middle: Ms;
  /** Between nearly the shortest and nearly the longest delay. */
  readonly spread: Ms;
  /** Delays are almost never longer. */
  readonly most: Ms;
}

/** Standard deviations beyond which 1 in 30 000 heartbeats lies. */
const RARE = 4;
/** 1 in a billion: in a stream, a late heartbeat blocks all later ones. */
const VERY_RARE = 6;

/** undefined in live trials, where it is not known beforehand. */
export function simulatedDelay({ cluster, plan }: RecordedTrial): LinkDelay | undefined {
  if (cluster !== 'simulated') return undefined;
  const { simulated, heartbeat } = plan.scenario;
  const own = parseDistribution(simulated.delay);
  const deviations = heartbeat.transport === 'stream' ? VERY_RARE : RARE;
  const most = own.ofNormal(deviations);
  const spread = most - own.ofNormal(-deviations);
  return { middle: own.ofNormal(0), spread, most: most + longestWait(plan.faultEvents) };
}

/** When simulated nodes waited for the processor because of a `busy` fault. */
export function busySpans({ cluster, plan, faultRecords }: RecordedTrial): Span[] {
  if (cluster !== 'simulated') return [];
  const wait = longestWait(plan.faultEvents);
  return faultRecords
    .filter(({ faultEvent }) => strikesHost(plan.faultEvents[faultEvent]!.effect))
    .map(({ began, ended }) => ({ from: began[0], until: ended[1] + wait }));
}
