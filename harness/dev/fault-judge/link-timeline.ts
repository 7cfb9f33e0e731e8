/** Combines the faults of a link into a sequence of conditions. Changes at the same instant are one change. */
import { type Link, linkName, type Ms } from '../../base/model/cluster.ts';
import { findMax, findMin, sumBy } from '../../base/stats/arrays.ts';
import type { DelayLaw } from './delay-laws.ts';
import type { TracedFault, TrialEvidence } from './evidence.ts';
import type { FaultJudgement } from './judgement.ts';
import {
  type DuplicationRule,
  getTotalLossCut,
  LINK_RULES,
  type LinkCut,
  type LinkPeriod,
} from './link-rules.ts';
import { listOccurrences, TRACE_RESOLUTION_MS } from './occurrences.ts';
import type { WrittenScenario } from './written-scenario.ts';

/** A moment of which only bounds are known. */
export interface TimeBounds {
  readonly earliest: Ms;
  readonly latest: Ms;
}

/** The conditions of a link between two changes. */
export interface LinkStretch {
  /** A live change happens between its written time and its recorded time. */
  readonly start: TimeBounds;
  readonly end: TimeBounds;
  readonly cuts: ReadonlySet<LinkCut>;
  /** The probability of a partial loss. A total loss is a cut. */
  readonly loss: number;
  readonly bytesPerMs: number;
  readonly delay: Ms;
  readonly randomDelays: readonly DelayLaw[];
  readonly duplications: readonly DuplicationRule[];
}

const BEFORE_THE_TRIAL: TimeBounds = { earliest: -Infinity, latest: -Infinity };
const NEVER: TimeBounds = { earliest: Infinity, latest: Infinity };

export function buildLinkTimeline(
  link: Link,
  scenario: WrittenScenario,
  evidence: TrialEvidence,
  judgement: FaultJudgement,
): LinkStretch[] {
  const traced = evidence.faults.filter(({ links }) =>
    links.some(({ from, to }) => from === link.from && to === link.to),
  );
  const onLinks = { ...scenario, hasPrograms: evidence.sender === 'program' };
  const totalLoss = getTotalLossCut(onLinks);
  const periods = scenario.faults
    .filter((fault) => fault.name in LINK_RULES && fault.targetsLink(link))
    .flatMap((fault) => {
      const target = {
        fault,
        label: `${fault.name} on ${linkName(link)}`,
        traced: traced.filter(({ name }) => name === fault.name),
        interval: scenario.interval,
        hasPrograms: onLinks.hasPrograms,
        judgement,
      };
      return listOccurrences(target).flatMap((span) => LINK_RULES[fault.name]!(span, target, onLinks));
    });

  // A fault that lasts until the end of the trial is never undone.
  const changes = periods
    .flatMap(({ from, until }) => [from, until])
    .filter((time) => time < scenario.end)
    .sort((a, b) => a - b)
    .filter((time, i, times) => i === 0 || time - times[i - 1]! > TRACE_RESOLUTION_MS);
  const starts = changes.map((time) => boundChange(time, evidence.isLive ? traced : []));
  const undisturbed = combinePeriods([], BEFORE_THE_TRIAL, starts[0] ?? NEVER, totalLoss);
  const stretches = changes.map((time, i) => {
    const inside = time + TRACE_RESOLUTION_MS;
    const active = periods.filter(({ from, until }) => from <= inside && inside < until);
    return combinePeriods(active, starts[i]!, starts[i + 1] ?? NEVER, totalLoss);
  });
  return [undisturbed, ...stretches];
}

/** Returns whether a stretch may be in force at some moment within the bounds. */
export function mayOverlap({ start, end }: Pick<LinkStretch, 'start' | 'end'>, bounds: TimeBounds): boolean {
  return start.earliest <= bounds.latest && bounds.earliest <= end.latest;
}

function boundChange(written: Ms, traced: readonly TracedFault[]): TimeBounds {
  const isThisChange = (time: Ms): boolean => Math.abs(time - written) <= TRACE_RESOLUTION_MS;
  const recorded = [
    ...traced.filter(({ from }) => isThisChange(from)).map(({ startedBy }) => startedBy),
    ...traced.filter(({ until }) => isThisChange(until)).map(({ endedBy }) => endedBy),
  ];
  return { earliest: written, latest: findMax([written, ...recorded]) };
}

function combinePeriods(
  periods: readonly LinkPeriod[],
  start: TimeBounds,
  end: TimeBounds,
  totalLoss: LinkCut,
): LinkStretch {
  const cuts = new Set(periods.flatMap(({ cut }) => cut ?? []));
  const survival = periods.reduce((product, { loss = 0 }) => product * (1 - loss), 1);
  if (survival === 0) cuts.add(totalLoss);
  return {
    start,
    end,
    cuts,
    loss: survival === 0 ? 0 : 1 - survival,
    bytesPerMs: findMin([Infinity, ...periods.flatMap(({ bytesPerMs }) => bytesPerMs ?? [])]),
    delay: sumBy(periods, ({ delay = 0 }) => delay),
    randomDelays: periods.flatMap(({ randomDelay }) => randomDelay ?? []),
    duplications: periods.flatMap(({ duplication }) => duplication ?? []),
  };
}
