/** Measures the trade-off curves of a scenario on its first trials, and turns the sums into stored curves. */

import type { DetectorDefinition } from '../../../base/detector.ts';
import type { Candidate } from '../../../base/model/candidate.ts';
import { linkName } from '../../../base/model/cluster.ts';
import { hasHeartbeatsOf } from '../../../base/model/parts.ts';
import type { PlannedScenario } from '../../../base/model/planned-scenario.ts';
import type { MarginCurve } from '../../../base/result/curves.ts';
import { importSeparateInstance } from '../../../base/util/modules.ts';
import { derivePeriodicCheckPhase } from '../../../candidates/replay/drawn-context.ts';
import { RECORDED_GAPS } from '../../../candidates/replay/longer-gaps.ts';
import { buildLinkClocks } from '../../../trace/clocks.ts';
import { getTrialLookups } from '../../../trace/lookups.ts';
import type { RecordedTrial } from '../../../trace/trace.ts';
import { drawTrialCrashTimes, placeCrashesInLife } from '../assumed-crashes/draw.ts';
import { addCrashesToRange } from '../assumed-crashes/ranges.ts';
import type * as closeCalls from '../margins/close-calls.ts';
import { HeartbeatSlidingWindow } from '../margins/heartbeats.ts';
import type { HeartbeatRange } from '../margins/recording.ts';
import {
  listCrashesEndingIncarnation,
  listReplayableLives,
  splitSpansIntoTimeBlocks,
} from '../margins/trial-ranges.ts';
import { resolvePlannedBudget } from '../totals/budget.ts';
import { indexLinkGroups } from '../totals/link-groups.ts';
import type { ObserverPeerPair } from '../trial/pairs.ts';
import type { TrialScoringScope } from '../trial/scope.ts';
import { MarginCurveAccumulator } from './count.ts';
import { type CurvePlan, type MeasurableCurvePlan, planCurves } from './plan.ts';
import { summarizeCurve } from './points.ts';
import type { CurveRequest } from './request.ts';
import { type CurveSums, CurveTally, type TradeoffCurveTallies } from './sums.ts';

type Finder = typeof closeCalls.CloseCallFinder;

/**
 * The false-positive rate at which a curve begins, as a multiple of the budget. Reports let the reader select
 * up to 100 times the budget.
 */
const MAX_BUDGETS = 1000;

/**
 * Measures a scenario's trade-off curves: detection time against false positives, as one parameter varies.
 */
export class MarginCurveMeasurer {
  readonly #request: CurveRequest;
  readonly #plans: readonly CurvePlan[];
  readonly #finders: readonly Finder[];

  static async create(
    candidates: readonly Candidate[],
    definitions: readonly DetectorDefinition[],
    request: CurveRequest,
  ): Promise<MarginCurveMeasurer> {
    const plans = planCurves(candidates, definitions, request);
    const finders = plans.map(async ({ rows: [first] }) => {
      const name = first!.file ?? first!.detector;
      const module = '../margins/close-calls';
      return (await importSeparateInstance<typeof closeCalls>(module, import.meta.url, name)).CloseCallFinder;
    });
    return new MarginCurveMeasurer(request, plans, await Promise.all(finders));
  }

  private constructor(request: CurveRequest, plans: readonly CurvePlan[], finders: readonly Finder[]) {
    this.#request = request;
    this.#plans = plans;
    this.#finders = finders;
  }

  measure(trial: RecordedTrial, pairs: readonly ObserverPeerPair[], scope: TrialScoringScope): CurveSums[] {
    // The sample of the trial for each limit on heartbeats. Curves with the same limit share one.
    const samples = new Map<number, TrialSample>();
    return this.#plans.map((plan, i) => {
      const tally = new CurveTally();
      if (plan.kind === 'none' || !hasHeartbeatsOf(trial.plan, plan.rows[0]!)) return tally.parts;
      const { maxHeartbeats } = plan;
      const { ranges, links } = samples.getOrInsertComputed(maxHeartbeats, () =>
        sampleTrial(trial, pairs, scope, this.#request, maxHeartbeats),
      );
      for (const { observed, linkGroup } of links) {
        for (const { from, until, block } of observed) {
          const time = Math.round(1000 * (until - from));
          tally.observedTime.add(block, time);
          if (linkGroup !== undefined) tally.observedTimeByLinkGroup.add(linkGroup, time);
        }
      }
      tally.maxPairsPerFault = scope.maxPairsPerFault;
      try {
        for (const range of ranges) this.#replay(plan, this.#finders[i]!, range, tally);
      } catch {
        // The error only voids the curve. If the user's own setting throws too, the detector's row reports
        // that.
        tally.hasFailed = true;
      }
      return tally.parts;
    });
  }

  #replay(plan: MeasurableCurvePlan, Finder: Finder, range: HeartbeatRange, tally: CurveTally): void {
    const { life, checkPhase, exchange = {}, clockFaults } = range;
    plan.replay({
      context: { interval: this.#request.interval, phase: checkPhase, roundTrip: exchange.roundTrip },
      replay: (given, lowest) => {
        const subject =
          given.kind === 'detector' && clockFaults.length > 0
            ? { ...given, state: buildLinkClocks(clockFaults, life.link, exchange)(given.state) }
            : given;
        const calls: closeCalls.CloseCallHeartbeat[] = [];
        const shortest = { margin: lowest, maxTimeout: Infinity, scale: 1, longerGaps: RECORDED_GAPS };
        new Finder(subject, new HeartbeatSlidingWindow(life)).find(range, shortest, calls);
        return calls;
      },
      count: (calls, margins, first) =>
        new MarginCurveAccumulator(tally, margins, first, plan.values.length).count(calls),
    });
  }

  summarize({ list }: TradeoffCurveTallies, planned: PlannedScenario): MarginCurve[] {
    const maxRate = MAX_BUDGETS * resolvePlannedBudget([planned]);
    const { recording } = planned.scenario;
    const passes = recording?.counts === 'all passes' ? recording.passes : undefined;
    return this.#plans.map((plan, i): MarginCurve => {
      const rows = plan.rows.map(({ label }) => label);
      const tally = list[i] ?? new CurveTally();
      if (plan.kind === 'none') return { rows, kind: 'none', reason: plan.reason };
      if (tally.hasFailed) return { rows, kind: 'none', reason: 'failed' };
      return { rows, ...summarizeCurve(plan, tally, maxRate, passes, this.#request.linkGroups) };
    });
  }
}

interface TrialSample {
  readonly ranges: readonly HeartbeatRange[];
  readonly links: readonly Pick<HeartbeatRange, 'observed' | 'linkGroup'>[];
}

/**
 * Returns the part of a trial on which a curve is measured, which may be empty. To stay within
 * `maxHeartbeats`, a curve uses only the first trials of a scenario, or the first links of its first trial.
 */
function sampleTrial(
  trial: RecordedTrial,
  pairs: readonly ObserverPeerPair[],
  { views }: TrialScoringScope,
  { trials, heartbeatsPerTrial, assumesCrashes, linkGroups }: CurveRequest,
  maxHeartbeats: number,
): TrialSample {
  const { plan } = trial;
  const affordable = maxHeartbeats / heartbeatsPerTrial;
  const trialCount = Math.min(trials, Math.max(1, Math.floor(affordable)));
  const position = plan.repetition ?? plan.trialIndex;
  const sampled =
    position < trialCount ? pairs.slice(0, Math.ceil(pairs.length * Math.min(1, affordable))) : [];
  const links = sampled.map(({ observation }, i) => ({
    observed: splitSpansIntoTimeBlocks(views[i]!.time!.observedTime, plan, position, trialCount),
    linkGroup: indexLinkGroups(linkGroups).get(linkName(observation.link)),
  }));
  const crashTimes = assumesCrashes && sampled.length > 0 ? drawTrialCrashTimes(plan, views) : undefined;
  const ranges = sampled.flatMap((pair, i) =>
    listReplayableLives(trial, pair).flatMap((life): HeartbeatRange[] => {
      const range = {
        life,
        from: 0,
        to: life.heartbeats.count,
        scenario: 0,
        checkPhase: derivePeriodicCheckPhase(plan, life.link),
        exchange: plan.scenario.heartbeat,
        clockFaults: getTrialLookups(trial).clocks,
        ...links[i]!,
        crashes: crashTimes ? [] : listCrashesEndingIncarnation(life.heartbeats.columns!, views[i]!, false),
      };
      return crashTimes ? addCrashesToRange(range, placeCrashesInLife(life, crashTimes[i]!)) : [range];
    }),
  );
  return { ranges, links };
}
