/** Chooses which timelines of a scenario to draw, and which configurations in them. */
import type { CheckResult } from '../../../harness/base/result/checks.ts';
import type {
  CheckMoment,
  LinkTimeline,
  TimelineLane,
  TrialTimeline,
} from '../../../harness/base/result/timeline.ts';
import type { ScenarioResult } from '../../../harness/base/result.ts';
import { findLastStartedSpanIndex, unique } from '../../../harness/base/stats/arrays.ts';
import {
  awaitsFirstHeartbeat,
  classifySuspicion,
  isFaulty,
} from '../../../harness/judge/scoring/totals/timelines/suspicions.ts';
import { createShortNameLookup } from '../names.ts';
import { type DrawnRow, layOutTimeline, type TimelineLayout } from './layout.ts';

export interface SelectedTimeline {
  readonly scenario: ScenarioResult;
  readonly timeline: TrialTimeline;
  /** Whether the trial is one of the scenario's twin. */
  readonly isTwin: boolean;
}

/** Returns the timeline and the moment that explain a failed check, from the run that decided it. */
export function findCheckMoment(
  scenario: ScenarioResult,
  check: CheckResult,
): (SelectedTimeline & { readonly moment: CheckMoment }) | undefined {
  if (check.verdict !== 'fail') return undefined;
  const isTwin = check.isSimulated === true;
  for (const timeline of (isTwin ? scenario.twin : scenario)?.timelines ?? []) {
    const moment = timeline.moments.find(
      ({ row, condition, phase }) =>
        row === check.row && condition === check.condition && phase === check.phase,
    );
    if (moment) return { scenario, timeline, isTwin, moment };
  }
  return undefined;
}

/** Lists the timelines that explain a scenario's failed checks, with those of mere warnings last. */
export function listFailureTimelines(scenario: ScenarioResult): SelectedTimeline[] {
  const found = scenario.checks
    .toSorted((a, b) => Number(a.level === 'warn') - Number(b.level === 'warn'))
    .flatMap((check) => findCheckMoment(scenario, check) ?? []);
  return found.filter(({ timeline }, i) => found.findIndex((other) => other.timeline === timeline) === i);
}

/** @param preferred the label of a configuration that the trial should have, if not all share their trials */
export function findFirstTimeline(
  scenario: ScenarioResult,
  preferred?: string,
): SelectedTimeline | undefined {
  const firstTrials = scenario.timelines?.filter(({ moments }) => moments.length === 0) ?? [];
  const timeline =
    firstTrials.find(({ rows }) => rows.includes(preferred!)) ?? firstTrials[0] ?? convertLinks(scenario);
  return timeline && timeline.lanes.length > 0 ? { scenario, timeline, isTwin: false } : undefined;
}

/** More configurations make the lanes too high to compare. */
const MAX_DRAWN_ROWS = 4;

/** @param preferred the labels of the configurations that matter most */
export function selectDrawnRows(
  { scenario, timeline }: SelectedTimeline,
  preferred: readonly string[] = [],
): DrawnRow[] {
  const getShortName = createShortNameLookup(scenario);
  return unique([...preferred.filter((label) => timeline.rows.includes(label)), ...timeline.rows])
    .slice(0, MAX_DRAWN_ROWS)
    .map((label) => ({ label, name: getShortName(label) }));
}

/** Lays out the one timeline that stands for a scenario: that of its first failed check, or else its first trial. */
export function layOutMainTimeline(scenario: ScenarioResult): TimelineLayout | undefined {
  const selected = listFailureTimelines(scenario)[0] ?? findFirstTimeline(scenario);
  return selected && layOutTimeline(selected.timeline, selectDrawnRows(selected));
}

/** Builds a timeline without heartbeats, for a scenario that has only `links`, such as one of a real system. */
function convertLinks({ links, linksLeftOut, warmup }: ScenarioResult): TrialTimeline | undefined {
  const [first] = links;
  if (!first) return undefined;
  const faults = links.flatMap(({ from: peer, faults: spans }) =>
    spans.filter(({ fault }) => fault !== 'crash').map((span) => ({ ...span, peer })),
  );
  const sameFaults = Map.groupBy(faults, ({ fault, from }) => `${fault} ${from}`);
  return {
    trial: 1,
    warmup,
    length: first.end,
    from: 0,
    until: first.end,
    rows: first.suspected.map(({ label }) => label),
    lanes: links.map(convertLink),
    lanesLeftOut: linksLeftOut,
    faults: [...sameFaults.values()]
      .map((spans) => {
        const { fault: name, from, until } = spans[0]!;
        return { name, strength: '', peers: unique(spans.map(({ peer }) => peer)), from, until };
      })
      .sort((a, b) => a.from - b.from),
    moments: [],
  };
}

function convertLink(link: LinkTimeline): TimelineLane {
  const peerStates = link.truth.filter(isFaulty);
  const observed = link.observedTime.map(([from, until]) => ({ from, until }));
  const isObserved = (at: number): boolean =>
    at < (observed[findLastStartedSpanIndex(observed, at)]?.until ?? 0);
  return {
    peer: link.from,
    observer: link.to,
    peerStates,
    // A link has only the first life of its observer.
    observerStates: link.observer.filter(({ state }) => state === 'stalled'),
    arrived: [],
    lost: [],
    suspicions: link.suspected
      .flatMap(({ label, spans }) =>
        spans.flatMap(([from, until]) =>
          classifySuspicion(label, { from, until }, peerStates, isObserved(from) ? [{ from, until }] : []),
        ),
      )
      .filter((suspicion) => !awaitsFirstHeartbeat(suspicion, 0)),
  };
}
