/**
 * Where the opinions of a candidate come from. Scoring asks a source, and does not care how it knows: from a detector that ran live, from a
 * replay, or from a protocol or a real system that decided for itself.
 */
import type { Detector, DetectorDefinition } from '../../base/detector.ts';
import { blocksEventLoop, nodeStalledBy } from '../../base/effects.ts';
import type { Candidate, Link, Ms } from '../../base/model.ts';
import { clockOf, onClocks } from '../../trace/clocks.ts';
import { lifeIn, lookups } from '../../trace/lookups.ts';
import { BLINK, type Span, Timeline } from '../../trace/timeline.ts';
import type { Observation, OpinionChange, RecordedTrial } from '../../trace/trace.ts';
import { type Fresh, suspicionsOf } from './fresh.ts';
import { isReplayed } from './kinds.ts';
import { checkPhase } from './monitor.ts';
import type { Replay } from './replay.ts';

export interface OpinionSource {
  /** The state that counts: as a detection after a crash, and as a false positive about a live peer. */
  readonly counts: 'suspect' | 'dead';
  /** How the opinion about one peer changed, in order. Throws if the candidate failed. */
  opinionsIn(trial: RecordedTrial, observation: Observation, fresh: Fresh): readonly OpinionChange[];
}

/**
 * @param index of the candidate in the trace
 * @param OwnReplay for this detector alone, which is faster (default: the one for all)
 */
export function opinionsOf(
  candidate: Candidate,
  definition: DetectorDefinition,
  index: number,
  OwnReplay?: typeof Replay,
): OpinionSource {
  const counts = candidate.pattern?.counts;
  // a pattern is alone in its trials
  if (counts) return { counts, opinionsIn: (_trial, { opinions }) => opinions[0]! };
  return {
    counts: 'suspect',
    opinionsIn: (trial, observation, fresh) =>
      isReplayed(candidate) || trial.cluster === 'simulated'
        ? replayOpinions(trial, observation, fresh, definition, candidate, OwnReplay)
        : (observation.opinions[index] ?? []),
  };
}

/** When a peer counts as suspected, without suspicions too short for anyone to notice. */
export function opinionTimeline(
  changes: readonly OpinionChange[],
  end: Ms,
  counts: OpinionSource['counts'] = 'suspect',
): Timeline {
  const timeline = new Timeline('suspect');
  for (const { at, state } of changes) {
    const opinion = state === counts || state === 'dead' ? 'suspect' : 'trust';
    if (at > end || opinion === timeline.current) continue;
    const last = timeline.flips.at(-1);
    const blinked = opinion === 'trust' && last !== undefined && last <= at && last > at - BLINK;
    // two flips at one instant cancel out
    timeline.flip(blinked ? last : at);
  }
  return timeline;
}

/** Opinions that a detector would have had, also for live trials. */
export function replayOpinions(
  trial: RecordedTrial,
  observation: Observation,
  fresh: Fresh,
  definition: DetectorDefinition,
  { params }: Candidate,
  OwnReplay?: typeof Replay,
): readonly OpinionChange[] {
  const { link, until } = observation;
  const end = Math.min(trial.end.end, until);
  const create = detectorFactory(trial, link, definition, params);
  const changes = changesOf(suspicionsOf(link, fresh, create, end, OwnReplay), fresh, end);
  if (trial.cluster !== 'simulated') return changes;
  return delayByStandstills(changes, trial, observation, fresh, create);
}

/** Trust begins with the first heartbeat, unless the detector suspects the peer all the same. */
export function changesOf(suspicions: readonly Span[], { at }: Fresh, end: Ms): OpinionChange[] {
  const changes: OpinionChange[] = [];
  const change = (state: OpinionChange['state'], when: Ms): void =>
    void changes.push({ state, at: when, exact: when, late: 0 });
  const [heard] = at;
  if (heard === undefined || heard > end) return changes;
  if (suspicions[0]?.from !== heard) change('trust', heard);
  for (const { from, until } of suspicions) {
    if (from !== heard) change('suspect', from);
    if (until < end) change('trust', until);
  }
  return changes;
}

/** Creates detectors that watch a link, with the clocks of its two nodes. */
export function detectorFactory(
  trial: RecordedTrial,
  link: Link,
  definition: DetectorDefinition,
  params: Candidate['params'],
): () => Detector {
  const { plan } = trial;
  const context = {
    interval: plan.scenario.heartbeat.interval,
    // few detectors check periodically, and a random number from the seed takes a while
    get phase() {
      return checkPhase(plan, link);
    },
  };
  const { clocks } = lookups(trial);
  if (clocks.length === 0) return () => definition.create(params, context);
  const observer = clockOf(clocks, link.to);
  const sender = clockOf(clocks, link.from);
  return () => onClocks(definition.create(params, context), observer, sender);
}

/** A time in which a fault kept an observer from running. */
interface Standstill {
  readonly from: Ms;
  readonly until: Ms;
  /** After a blocked thread, timers run before messages are read. After a stopped process it is the other way round. */
  readonly timersFirst: boolean;
}

/**
 * Delays suspicions as standstills of the observer would. A suspicion that falls due during a standstill is noticed at its end.
 * If a heartbeat is handled first, the suspicion counts from its deadline, like any other that is overdue.
 */
function delayByStandstills(
  changes: readonly OpinionChange[],
  trial: RecordedTrial,
  { link, life }: Observation,
  fresh: Fresh,
  create: () => Detector,
): readonly OpinionChange[] {
  const standstills = standstillsOf(trial, link);
  if (standstills.length === 0) return changes;
  const hearsStalls = create().stalled !== undefined;
  const observed = lifeIn(lookups(trial).node(link.to), life);
  return changes.flatMap((change): OpinionChange[] => {
    const { state, exact } = change;
    const during = standstills.findIndex(({ from, until }) => from < exact && exact <= until);
    if (state === 'trust' || during < 0) return [change];
    const { at, overdue } = noticedAfter(standstills, during, fresh, hearsStalls);
    if (overdue) return [{ ...change, late: at - exact }];
    // the observer or the trial ended first
    if (at >= Math.min(observed.until, trial.end.end)) return [];
    return [{ ...change, at, late: at - exact }];
  });
}

/** When a deadline that passed during a standstill is noticed. `overdue`: by a heartbeat instead of a timer. */
function noticedAfter(
  standstills: readonly Standstill[],
  during: number,
  fresh: Fresh,
  hearsStalls: boolean,
): { at: Ms; overdue: boolean } {
  const { until, timersFirst } = standstills[during]!;
  if (timersFirst) return { at: until, overdue: false };
  if (fresh.at.includes(until)) return { at: until, overdue: true };
  const next = standstills[during + 1];
  if (next?.from !== until) return { at: until, overdue: false };
  // The next standstill begins before any timer runs. In between, only a call of stalled() shows that a deadline has passed.
  const noticed = hearsStalls && fresh.stalls.some(({ from }) => from === until);
  return noticed
    ? { at: next.until, overdue: false }
    : noticedAfter(standstills, during + 1, fresh, hearsStalls);
}

/** Overlapping ones are merged. Adjacent ones are not: deadlines may be noticed in between. */
function standstillsOf(trial: RecordedTrial, link: Link): Standstill[] {
  const merged: { from: Ms; until: Ms; timersFirst: boolean }[] = [];
  const spans = lookups(trial)
    .onNode(link.to)
    .flatMap(({ faultEvent, ended }) => {
      const { effect, from } = trial.plan.faultEvents[faultEvent]!;
      if (nodeStalledBy(effect) === undefined) return [];
      // a stall that is requested while the process is stopped begins as soon as the process continues
      return [{ from, until: ended[1], timersFirst: blocksEventLoop(effect) }];
    });
  for (const span of spans.sort((a, b) => a.from - b.from)) {
    const last = merged.at(-1);
    if (last && span.from < last.until) {
      last.until = Math.max(last.until, span.until);
      last.timersFirst ||= span.timersFirst;
    } else merged.push({ ...span });
  }
  return merged;
}
